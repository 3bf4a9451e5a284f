# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Reads records from the members, and puts records into the memory of the broker in this pod.
#
# The script's arguments are the broker's configuration file, its gRPC port and its MQTT port.

source grpc.sh
source leader.sh
source record-stream.sh

export LC_ALL=C
config=$1 port=$2
record='' count=0 batches=() batch_sizes=()

# Sets "addresses" to those of the members.
read_addresses() {
  mapfile -t addresses <<<"$(grep -oE "[[:alnum:][][][:alnum:].:-]*:$port\>" "$config")"
}

# Sets "leader" to the address of a raft group's leader, and fails unless that member answers.
find_leader() {
  local address addresses
  read_addresses
  for address in $answering_address "${addresses[@]}"; do
    read -r _ leader <<<"$(print_leader "$1" "$address")"
    [[ $leader ]] && answering_address=$address && break
  done
  # Followers keep naming a leader that hangs, and a list has a long timeout.
  [[ $leader ]] && read_status "$leader" >/dev/null
}

# Runs a command for each record that the leader lists. Arguments: SERVICE/METHOD, the command, and the
# request's bytes.
list_records() {
  local timeout_seconds=240
  for_each_record "$2" < <(print_frame "${@:3}" | post "meta.service.$1" "$leader" | to_hex)
}

# Sets "number" to the low 40 bits of the 64-bit number at this byte of the record.
read_record_number() {
  local bytes=${record:3*$1:24}
  [[ ${bytes:23} ]] && number=$((16#${bytes:13:2}${bytes:10:2}${bytes:7:2}${bytes:4:2}${bytes:1:2}))
}

# Sets "position" to the byte after this many strings at the start of the record.
skip_strings() {
  local index
  for ((position = index = 0; index < $1; index++)); do
    read_record_number "$position" && ((position += 8 + number)) || return
  done
}

# Queues an UpdateCacheRecord. Arguments: its resource type, and a record with its protobuf length in front.
add_to_batch() {
  local header length=$((size + 2))
  # Protobuf accepts a length that is padded to three bytes.
  printf -v header ' %02x' 10 $((length % 128 + 128)) $((length / 128 % 128 + 128)) $((length >> 14)) 24 "$1" 34
  batches[count / 200]+=${header// /\\x}${2// /\\x}
  ((batch_sizes[count / 200] += length + 4, count++))
}

send_batches() {
  local index size header timeout_seconds=3600
  for index in "${!batches[@]}"; do
    size=${batch_sizes[index]}
    printf -v header '\\x%02x' 0 $((size >> 24)) $((size >> 16 & 255)) $((size >> 8 & 255)) $((size & 255))
    printf %b "$header" "${batches[index]}" | post broker.BrokerService/UpdateCache "127.0.0.1:$port" |
      grep -aq 'grpc-status: *0' || return
  done
}
