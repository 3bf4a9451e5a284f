# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# The broker's startup probe. It gives the server the subscriptions of persistent sessions, which the server
# stores in raft but does not load. Kubernetes repeats the probe until it passes, and only then admits clients.
# The subscriptions go straight to the broker's cache, which needs no raft write for each of them.

source broker-cache.sh

mqtt_port=$3
declare -A session_times=()

fail() {
  echo "$1"
  exit 1
}

# Runs a command for each record of a raft group's leader. Arguments: the group, the method and the command.
list_from_leader() {
  if ! { find_leader "$1" && list_records "mqtt.MqttService/$2" "$3"; }; then
    fail "no_leader: cannot read the stored subscriptions, because no leader of raft group $1 answers"
  fi
}

# Sets "client" to the record's tenant and client id, and "position" to the next byte.
read_client() {
  skip_strings 2 && client=${record:0:3*position}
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
  local record=$1
  read_client && [[ ${session_times[$client]} ]] && read_record_number -8 || return
  [[ $number -ge ${session_times[$client]} ]] || return
  add_to_batch 2 "$2" # the resource type Subscribe
}

# The server ignores subscriptions that arrive before this port opens.
until is_port_open "$mqtt_port"; do
  ((SECONDS < 10)) || fail "starting: the MQTT port is not open. The broker needs a quorum of members to start."
  sleep 0.1
done
list_from_leader data_0 ListSession add_session
list_from_leader metadata_0 ListSubscribe add_subscription
# Kubernetes shows a probe's output only if the probe fails, so this goes to the server's log.
((skipped)) && echo "subscriptions: skipped $skipped record(s) of 1 MiB or more" 2>/dev/null >>/proc/1/fd/1

# The server matches each subscription against every topic. If that takes long, clients get in meanwhile.
read -r -t 20 < <(exec 2>/dev/null && send_batches && echo)
(($? != 1)) || fail "no_answer: the broker has not accepted the stored subscriptions"
