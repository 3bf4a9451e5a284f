# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# The broker's startup probe. It gives the server the subscriptions of persistent sessions, which the server
# stores in raft but does not load. Kubernetes repeats the probe until it passes, and only then admits clients.

source grpc.sh
source leader.sh
source record-stream.sh

export LC_ALL=C
config=$1 port=$2 mqtt_port=$3
declare -A session_times=()
count=0 batches=() batch_sizes=()

fail() {
  echo "$1"
  exit 1
}

# Runs a command for each stored record. Arguments: the method, the address and the command.
list_records() {
  local timeout_seconds=240
  for_each_record "$3" < <(print_frame | post "meta.service.mqtt.MqttService/$1" "$2" | to_hex)
}

# Runs a command for each record of a raft group's leader. Arguments: the group, the method and the command.
list_from_leader() {
  local leader address addresses
  mapfile -t addresses <<<"$(grep -oE "[[:alnum:][][][:alnum:].:-]*:$port\>" "$config")"
  for address in $answering_address "${addresses[@]}"; do
    read -r _ leader <<<"$(print_leader "$1" "$address")"
    [[ $leader ]] && answering_address=$address && break
  done
  # Followers keep naming a leader that hangs, and the list has a long timeout.
  if ! { [[ $leader ]] && read_status "$leader" >/dev/null && list_records "$2" "$leader" "$3"; }; then
    fail "no_leader: cannot read the stored subscriptions, because no leader of raft group $1 answers"
  fi
}

# Sets "number" to the low 40 bits of the 64-bit number at this byte of the record.
read_record_number() {
  local bytes=${record:3*$1:24}
  [[ ${bytes:23} ]] && number=$((16#${bytes:13:2}${bytes:10:2}${bytes:7:2}${bytes:4:2}${bytes:1:2}))
}

# Sets "client" to the record's tenant and client id, and "position" to the next byte.
read_client() {
  read_record_number 0 && ((position = 8 + number)) &&
    read_record_number "$position" && ((position += 8 + number)) && client=${record:0:3*position}
}

# The expiry, a flag, an optional number and the creation time follow the client id.
add_session() {
  local record=$1
  read_client && read_record_number "$position" && ((number)) || return
  [[ ${record:3*position+28:2} = 01 ]] && ((position += 8))
  read_record_number $((position + 10)) && session_times[$client]=$number
}

# An MQTT 5 clean start replaces the session, but leaves the earlier subscriptions stored.
add_subscription() {
  local record=$1 header length=$((size + 2))
  read_client && [[ ${session_times[$client]} ]] && read_record_number -8 || return
  [[ $number -ge ${session_times[$client]} ]] || return
  # An UpdateCacheRecord of the type Subscribe. Protobuf accepts a length that is padded to three bytes.
  printf -v header ' %02x' 10 $((length % 128 + 128)) $((length / 128 % 128 + 128)) $((length >> 14)) 24 2 34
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

# The server ignores subscriptions that arrive before this port opens.
until is_port_open "$mqtt_port"; do
  ((SECONDS < 10)) || fail "starting: the MQTT port is not open. The broker needs a quorum of members to start."
  sleep 0.1
done
list_from_leader data_0 ListSession add_session
list_from_leader metadata_0 ListSubscribe add_subscription

# The server matches each subscription against every topic. If that takes long, clients get in meanwhile.
read -r -t 20 < <(exec 2>/dev/null && send_batches && echo)
(($? != 1)) || fail "no_answer: the broker has not accepted the stored subscriptions"
