# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Starts the broker, and repairs topics that have had no shard for a while. It deletes nothing.
#
# The server stores a topic and its shards in separate writes. Every node that sends a last will creates the topic,
# each with other shard names, and the last record wins. A topic then refuses every message in two cases:
#
# - The stored record names a shard that no node has created. This script creates that shard.
# - The broker has kept a loser's record, whose shard no node has created. This script gives it the stored record.

source broker-cache.sh
source call-batch.sh

mqtt_port=$3 http_port=$4 wait_seconds=$5
shift 5
folder=/dev/shm/topic-repair.$HOSTNAME
declare -A due_at=()
# Decoding thousands of records takes seconds, so each round only searches the lists for this form. A client can
# put such text into a topic's name, which costs one needless decoding.
shard_form='[[:alnum:]]{20}-[0-9]{1,4}'
# What follows a topic's shards: two optional limits and the retention, "not being deleted", and the creation time.
layout='^(( 00| 01.{24}){2}.{24}) 00.{24}$'

# Prints the shard names in the replies, and the status OK that ends a complete reply.
# Arguments: SERVICE/METHOD, the request message as one word, and the addresses.
print_shard_names() {
  local message timeout_seconds=10
  read -r -a message <<<"$2"
  print_frame "${message[@]}" | post "meta.service.$1" "${@:3}" | grep -aoE "$shard_form|grpc-status: *0"
}

# A shard works only with a segment. Arguments: the members' addresses.
print_stored_shards() {
  print_shard_names journal.EngineService/ListSegment "32 255 255 255 255 255 255 255 255 255 1" "$@"
}

# Prints what the broker has in its memory. Argument: the rest of the URL.
ask_broker() {
  curl -q -gs -m 10 --noproxy '*' "http://127.0.0.1:$http_port/api/cluster/topic/$1"
}

# Prints the shard names in files that another file lacks. Arguments: that other file, and the files.
print_missing() {
  grep -hvxF -f "$@" | grep -xE "$shard_form"
}

# Keeps a time in "due_at" for each shard that is missing, and sets "due" to those whose time has come.
find_due_shards() {
  local name
  local -A next=()
  find_leader data_0 && print_shard_names mqtt.MqttService/ListTopic "" "$leader" >"$folder/named" &&
    find_leader metadata_0 && print_stored_shards "$leader" >"$folder/stored" &&
    grep -q grpc-status "$folder/named" && grep -q grpc-status "$folder/stored" || return
  ask_broker 'list?limit=999999999' | grep -aoE "$shard_form" >"$folder/used"
  due=()
  for name in $(print_missing "$folder"/{stored,named,used}); do
    next[$name]=${due_at[$name]:-$((SECONDS + wait_seconds))}
    ((SECONDS < next[$name])) || due+=("$name")
  done
  due_at=()
  for name in "${!next[@]}"; do due_at[$name]=${next[$name]}; done
}

# Succeeds if the broker has no shard for the topic, and the one that it expects is due. Argument: the query.
is_broker_record_unusable() {
  local reply form='^\{"code":0,"data":\{"topic_info":\{"topic_id":"([[:alnum:]]+)".*"storage_list":\{\}'
  reply=$(ask_broker "detail?$1") || status=1
  [[ $reply =~ $form && ${is_due[shard ${BASH_REMATCH[1]}-0]} ]]
}

# Queues the repairs of a topic, if all of its record has the known format.
add_topic() {
  local record=$1 tenant topic numbers partition shard name missing=() differs='' message is_system=" 00"
  skip_strings 2 && tenant=${record:3*(position - number):3*number} &&
    skip_strings 3 && topic=${record:3*(position - number):3*number} || return
  numbers=${record:3*position:48} # the storage type, the source, the partitions and the replicas
  read_record_number $((position + 16)) && record=${record:3*(position + 24)} || return
  for ((partition = number; partition; partition--)); do
    record=${record:12}
    skip_strings 1 && shard=${record:24:3*number} record=${record:3*position} || return
    printf -v name %b "${shard// /\\x}"
    [[ ${is_due[shard $name]} ]] && missing+=("$shard")
    [[ ${is_unused[shard $name]} ]] && differs=1
  done
  [[ ${missing[0]}$differs && $record =~ $layout ]] || return
  [[ ${numbers:12:12} = " 00 00 00 00" ]] && is_system=" 01"
  for shard in "${missing[@]}"; do
    message=
    append_bytes 1 "$shard"
    queries+=("$message")
    append_bytes 2 "${numbers:36}${numbers:0:12}${BASH_REMATCH[1]} 01 00 00 00$is_system" # one in-sync replica
    append_bytes 4 "$topic"
    creations+=("$message")
  done
  [[ $differs ]] && is_broker_record_unusable "tenant=${tenant// /%}&topic_name=${topic// /%}" &&
    add_to_batch 3 "$2" # the resource type Topic
}

# Field 4 is set if the broker has the shard, which then may have messages.
keep_unless_on_broker() {
  take_fields "$remaining" || return
  [[ ${fields[4]} = 1 ]] || kept+=("${creations[$1]}")
}

count_creation() {
  take_bytes "$remaining" && ((++created))
}

# A leader can have lost records, so the broker and every member that answers must lack a shard too.
repair_topics() {
  local name addresses queries=() creations=() kept=() created=0 status=0
  local -A is_due=() is_unused=()
  read_addresses
  print_stored_shards "${addresses[@]}" >>"$folder/stored"
  for name in $(printf '%s\n' "${due[@]}" | print_missing "$folder/stored"); do is_due[shard $name]=1; done
  if [[ -s $folder/used ]]; then
    for name in $(print_missing "$folder"/{used,named}); do is_unused[shard $name]=1; done
  fi
  count=0 batches=() batch_sizes=()
  find_leader data_0 && list_records mqtt.MqttService/ListTopic add_topic && send_batches &&
    requests=("${queries[@]}") &&
    call_each broker.BrokerService/QueryReplicaLeo "127.0.0.1:$port" keep_unless_on_broker &&
    find_leader metadata_0 || return
  for name in "${kept[@]}"; do # one by one, so that a rejected shard blocks no other
    requests=("$name")
    call_each meta.service.journal.EngineService/CreateShard "$leader" count_creation || status=1
  done
  ((created + count)) && echo "topic repair: created $created shard(s), and corrected $count topic(s) in memory"
  return "$status"
}

watch() {
  local due name delay_seconds
  exec 3<> <(:) # a read from this pipe only waits
  until is_port_open "$mqtt_port"; do read -r -t 2 -u 3; done
  while :; do
    if find_due_shards && [[ ${due[0]} ]]; then
      # After a success, a name that is still missing is not a shard that this script may create.
      delay_seconds=$((10 * wait_seconds))
      if ! repair_topics; then
        echo "topic repair: a call has failed, and will be repeated"
        delay_seconds=0
      fi
      for name in "${due[@]}"; do due_at[$name]=$((SECONDS + delay_seconds)); done
    fi
    read -r -t $((wait_seconds / 4)) -u 3
  done
}

# offset-check.sh runs this command too, for a server that reaches no member and is then killed.
if [[ $ROBUST_MQ_SERVER_META_ADDRS != *127.0.0.1:1\"* ]] && mkdir -p "$folder"; then
  watch </dev/null &
fi
exec "$@"
