# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Moves each stored consumer offset that is past the end of its shard back to that end.
#
# The offsets are in raft, and survive when the broker's volume loses writes. A subscriber would then skip new
# messages until its shard has reached the offset again. This covers the shards that only the broker stores.

source broker-cache.sh
source call-batch.sh

declare -A segments=() topics=() ends=() first_levels=() is_requested=()
requests=() tenants=() groups=() has_topic_suffix=() moves=()
private_port=$((port + 4000))

# Sets "text" to a string of the record. Argument: the number of strings before it.
read_record_string() {
  skip_strings $(($1 + 1)) && text=${record:3*(position - number):3*number}
}

# The segment's number 0 and a list with one replica follow the name. That replica's node is the broker, 101.
add_segment() {
  local record=$1 text layout='^( 00){4} 01( 00){7}.{24} 65( 00){7}'
  read_record_string 0 && [[ $text && ${record:3*position:84} =~ $layout ]] && segments[$text]=$2
}

# The storage type, 2 for RocksDB, is the sixth 32-bit number after the topic.
add_shard() {
  local record=$1 text name
  read_record_string 1 && name=$text && [[ $name && ${segments[$name]} ]] && read_record_string 2 || return
  [[ ${record:3*position+60:12} = " 02 00 00 00" ]] || return
  topics[$name]=$text
  first_levels[level${text%% 2f*}]=
  add_to_batch 9 "$2" # the resource type Shard
}

read_shards() {
  segments=() topics=() count=0 batches=() batch_sizes=()
  find_leader metadata_0 &&
    list_records journal.EngineService/ListSegment add_segment 32 255 255 255 255 255 255 255 255 255 1 &&
    list_records journal.EngineService/ListShard add_shard
}

# Field 4 is missing if the server does not know the shard. Its end then reads as 0, but is unknown.
store_end() {
  take_fields "$remaining" || return
  [[ ${fields[4]} != 1 || ${fields[1]} = *[^0-9]* ]] || ends[${names[$1]}]=${fields[1]:-0}
}

read_ends() {
  local names=("$@") name message
  requests=()
  for name; do message= && append_bytes 1 "$name" && requests+=("$message"); done
  call_each broker.BrokerService/QueryReplicaLeo "127.0.0.1:$private_port" store_end
}

# A shard that was created just before the loss has no offsets on the volume, and the server would empty it at
# every start. The server stores them when it gets the shard's segment, which must never reach another shard.
prepare_empty_shards() {
  local name empty=() size count=0 batches=() batch_sizes=()
  for name in "${!topics[@]}"; do
    [[ ${ends[$name]:-0} = 0 ]] || continue
    empty+=("$name")
    printf -v _ %s%n "${segments[$name]}" size
    size=$((size / 3 + 1)) add_to_batch 10 "${segments[$name]}" # the resource type Segment
  done
  port=$private_port send_batches && read_ends "${empty[@]}"
}

# Sets "ends" from a server that reaches no member, so that no client, connector or last will uses the volume.
# Arguments: the server's command. If that server exits, so does this script.
read_volume() {
  ROBUST_MQ_SERVER_META_ADDRS='{1="127.0.0.1:1"}' ROBUST_MQ_SERVER_GRPC_PORT=$private_port "$@" &
  local server=$!
  until is_port_open "$private_port" && port=$private_port send_batches && ends=() &&
    read_ends "${!topics[@]}" && prepare_empty_shards; do
    if ! kill -0 "$server" 2>/dev/null; then
      wait "$server"
      exit
    fi
    pause 0.1
  done
  { kill -KILL "$server" && wait "$server"; } 2>/dev/null
}

# Queues a request for the offsets of the groups named PREFIX or PREFIX/... Arguments: the tenant, the prefix,
# and the start of the groups' names if they end with their topic.
request_offsets() {
  local message=
  [[ $1 && $2 && -z ${is_requested[$1,$2,$3]} ]] || return
  is_requested[$1,$2,$3]=1
  append_bytes 1 "$1" && append_bytes 2 "$2"
  requests+=("$message") tenants+=("$1") groups+=("${3:-$2}") has_topic_suffix+=("${3:+1}")
}

# No call lists all offsets. The group of $share/NAME is NAME. Any other subscription has the group
# directly_sub_CLIENT_FILTER_TOPIC for each topic.
add_subscription() {
  local record=$1 text tenant client level start
  read_record_string 0 && tenant=$text && read_record_string 1 && client=$text && read_record_string 2 || return
  start=" 64 69 72 65 63 74 6c 79 5f 73 75 62 5f$client 5f$text 5f"
  case $text in
    " 24 73 68 61 72 65 2f"*) request_offsets "$tenant" "${text:21}" ;;
    " 23" | " 2b") # "#" or "+"
      for level in "${!first_levels[@]}"; do request_offsets "$tenant" "$start${level#level}" "$start"; done
      ;;
    *" 2f 23" | *" 2b"* | " 24"*" 2f"*) request_offsets "$tenant" "${start% 2f*}" "$start" ;;
    *) request_offsets "$tenant" "$start$text" ;;
  esac
}

# A connector's group has the connector's name.
add_connector() {
  local record=$1 text tenant
  read_record_string 0 && tenant=$text && read_record_string 1 && request_offsets "$tenant" "$text"
}

# Queues a write that has an effect only if the group has this offset. A reply can include other groups.
plan_move() {
  local shard=${fields[2]} message='' offset
  append_bytes 2 "$shard" && append_number 3 "${ends[$shard]}" && append_bytes 4 "${topics[$shard]}"
  [[ ${fields[5]} =~ ^[0-9]+$ ]] && append_number 5 "${fields[5]}"
  append_number 6 "${fields[3]}" && offset=$message message=
  append_bytes 1 "${groups[$1]}${has_topic_suffix[$1]:+${topics[$shard]}}"
  append_bytes 2 "$offset" && append_bytes 3 "${tenants[$1]}" && offset=$message message=
  append_bytes 2 "$offset" && moves+=("$message")
}

compare_offsets() {
  local end
  while ((remaining > 0)); do
    take_number && take_number && take_fields "$number" || return
    end=${ends[${fields[2]:-none}]}
    [[ $end && ${fields[3]} =~ ^[0-9]+$ ]] && ((fields[3] > end)) && plan_move "$1"
  done
  return 0
}

count_move() {
  take_fields "$remaining" || return
  [[ ${fields[1]} != 1 ]] || ((++moved))
}

move_offsets() {
  requests=() tenants=() groups=() has_topic_suffix=() moves=() is_requested=()
  find_leader metadata_0 && list_records mqtt.MqttService/ListSubscribe add_subscription &&
    list_records mqtt.MqttService/ListConnectors add_connector && find_leader offset_0 &&
    call_each meta.service.common.MetaServiceService/GetOffsetData "$leader" compare_offsets &&
    requests=("${moves[@]}") &&
    call_each meta.service.common.MetaServiceService/SaveOffsetData "$leader" count_move
}

# Arguments: the server's command.
check_offsets() {
  local moved=0
  wait_for_members read_shards
  ((count)) || return
  if read_status "$leader" | grep -q offset_1; then
    echo "lost writes: the consumer offsets are not checked, because they are in several raft groups"
    return
  fi
  echo "lost writes: the last stop was not clean, so the consumer offsets are compared with the volume"
  read_volume "$@"
  wait_for_members move_offsets
  echo "lost writes: moved $moved consumer offset(s) back to the last stored message"
}
