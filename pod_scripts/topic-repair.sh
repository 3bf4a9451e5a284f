# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Starts the broker, and creates the shards of topics that have had none for a while.
#
# The server stores a topic and its shards in separate writes. If two nodes create the same topic, as they do for a
# last will, or if the second write fails, the topic refuses every message. This script repeats that second write.
# It deletes nothing, and the members ignore the write for a shard that exists.

source broker-cache.sh
source call-batch.sh

mqtt_port=$3 wait_seconds=$4
shift 4
folder=/dev/shm/topic-repair.$HOSTNAME
declare -A due_at=() is_due=()
# What follows a topic's shards: two optional limits and the retention, "not being deleted", and the creation time.
layout='^(( 00| 01.{24}){2}.{24}) 00.{24}$'

# Prints everything in the replies that looks like a shard's name, and the status OK that ends a reply.
# Decoding thousands of records would take seconds. Arguments: SERVICE/METHOD, the request, and the addresses.
print_shard_names() {
  local message timeout_seconds=10
  read -r -a message <<<"$2"
  print_frame "${message[@]}" | post "meta.service.$1" "${@:3}" |
    grep -aoE '[[:alnum:]]{20}-[0-9]{1,4}|grpc-status: *0'
}

# A shard works only with a segment. Arguments: the members' addresses.
print_stored_shards() {
  print_shard_names journal.EngineService/ListSegment "32 255 255 255 255 255 255 255 255 255 1" "$@"
}

# Keeps a time in "due_at" for each shard that is missing, and sets "due" to those whose time has come.
# A client can put such a name into a topic's name, so only add_topic decides what is created.
find_due_shards() {
  local name topics missing
  local -A next=()
  find_leader data_0 && topics=$(print_shard_names mqtt.MqttService/ListTopic "" "$leader") &&
    find_leader metadata_0 && print_stored_shards "$leader" >"$folder/stored" &&
    grep -q grpc-status "$folder/stored" || return
  [[ $topics = *grpc-status:*0 ]] || return
  missing=$(grep -vxF -f "$folder/stored" <<<"$topics" | grep -v :)
  due=()
  for name in $missing; do
    next[$name]=${due_at[$name]:-$((SECONDS + wait_seconds))}
    ((SECONDS < next[$name])) || due+=("$name")
  done
  due_at=()
  for name in "${!next[@]}"; do due_at[$name]=${next[$name]}; done
}

# Queues the requests for the due shards of a topic, if all of its record has the known format.
add_topic() {
  local record=$1 topic numbers partition shards=() shard message is_system=" 00"
  skip_strings 3 && topic=${record:3*(position - number):3*number} || return
  # The storage type, the source, the partitions, the replicas, and the length of the list of shards.
  numbers=${record:3*position:48}
  read_record_number $((position + 16)) && record=${record:3*(position + 24)} || return
  for ((partition = number; partition; partition--)); do
    record=${record:12}
    skip_strings 1 && shard=${record:24:3*number} && [[ $shard ]] || return
    record=${record:3*position}
    [[ ${is_due[$shard]} ]] && shards+=("$shard")
  done
  [[ ${shards[0]} && $record =~ $layout ]] || return
  [[ ${numbers:12:12} = " 00 00 00 00" ]] && is_system=" 01"
  for shard in "${shards[@]}"; do
    message=
    append_bytes 1 "$shard"
    queries+=("$message")
    append_bytes 2 "${numbers:36}${numbers:0:12}${BASH_REMATCH[1]} 01 00 00 00$is_system" # one in-sync replica
    append_bytes 4 "$topic"
    creations+=("$message") names+=("${is_due[$shard]}")
  done
}

# Field 4 is set if the broker has the shard, which then may have messages.
add_unless_on_broker() {
  take_fields "$remaining" || return
  [[ ${fields[4]} = 1 ]] || unknown+=("$1")
}

skip_reply() {
  take_bytes "$remaining"
}

# A leader can have lost records, so every member that answers and the broker must lack a shard too.
create_shards() {
  local name text index length addresses queries=() creations=() names=() unknown=()
  read_addresses
  print_stored_shards "${addresses[@]}" >>"$folder/stored"
  is_due=()
  for name in $(printf '%s\n' "${due[@]}" | grep -vxF -f "$folder/stored"); do
    printf -v _ %s%n "$name" length
    text=
    for ((index = 0; index < length; index++)); do printf -v text '%s %02x' "$text" "'${name:index:1}"; done
    is_due[$text]=$name
  done
  find_leader data_0 && list_records mqtt.MqttService/ListTopic add_topic && requests=("${queries[@]}") &&
    call_each broker.BrokerService/QueryReplicaLeo "127.0.0.1:$port" add_unless_on_broker &&
    find_leader metadata_0 || return
  # The other names are no shards that this script may create, and would cost a long search in every round.
  for name in "${due[@]}"; do due_at[$name]=$((SECONDS + 60 * wait_seconds)); done
  for index in "${unknown[@]}"; do
    requests=("${creations[index]}") name=${names[index]}
    due_at[$name]=$((SECONDS + wait_seconds))
    if call_each meta.service.journal.EngineService/CreateShard "$leader" skip_reply; then
      echo "topic repair: created the missing shard $name"
    else
      echo "topic repair: the members did not create the missing shard $name"
    fi
  done
}

watch() {
  local due
  exec 3<> <(:) # a read from this pipe only waits
  until is_port_open "$mqtt_port"; do read -r -t 2 -u 3; done
  while :; do
    find_due_shards && [[ ${due[0]} ]] && create_shards
    read -r -t $((wait_seconds / 4)) -u 3
  done
}

mkdir -p "$folder" && watch </dev/null &
exec "$@"
