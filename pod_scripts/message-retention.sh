# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Starts the broker, and shortens the retention of the clients' topics to the time in a raft key.
#
# The server stores 7 days in every shard's record, and deletes older messages every ten minutes. This script
# changes only the broker's copy of a record in memory. If the script fails, messages stay for 7 days.

source broker-cache.sh

mqtt_port=$3
shift 3
declare -A sent=()
# What follows a shard's topic: three segment numbers, the state "running", one replica, RocksDB, and two
# optional limits. Then come 7 days, a number of replicas, and "not a system topic".
layout='^(.{36} 00 00 00 00 01 00 00 00 02 00 00 00( 00| 01.{24}){2}) 80 3a 09 00 00 00 00 00(.{12} 00 .*)'

# A shard is sent in two rounds, because the members' own update for a new shard can arrive after the first.
# More rounds would risk returning a shard that was just deleted, on which the server's deletion would fail.
add_shard() {
  local record=$1
  skip_strings 1 || return
  local shard=${record:0:3*position}
  [[ ${sent[$shard]} != xx ]] && skip_strings 2 || return
  [[ ${record:3*position+25:2} != 24 ]] || return # the topic starts with a dollar sign
  skip_strings 3 && [[ ${record:3*position} =~ $layout ]] || return
  sent[$shard]+=x
  local start=${2:0:3*(position + (size < 130 ? 1 : size < 16387 ? 2 : 3))}
  add_to_batch 9 "$start${BASH_REMATCH[1]}$retention${BASH_REMATCH[3]}" # the resource type Shard
}

# Applies a new time at once, and looks for new topics every five minutes.
check() {
  local seconds retention
  find_leader metadata_0 || return
  seconds=$(read_key placement-center-retention "$leader" | grep -aoE 'seconds=[1-9][0-9]{2,5};')
  seconds=${seconds//[^0-9]/}
  ((seconds >= 600 && seconds <= 604800)) || seconds=604800
  ((seconds != applied_seconds || (seconds < 604800 && SECONDS >= 300))) || return
  ((seconds == applied_seconds)) || sent=()
  printf -v retention ' %02x' $((seconds & 255)) $((seconds >> 8 & 255)) $((seconds >> 16)) 0 0 0 0 0
  count=0 batches=() batch_sizes=()
  if list_records journal.EngineService/ListShard add_shard && send_batches; then
    ((count || seconds != applied_seconds)) && echo "message retention: set to $seconds s for $count shard(s)"
    applied_seconds=$seconds SECONDS=0
  else
    echo "message retention: cannot set $seconds s, because a call failed. The next attempt is in a minute."
    applied_seconds=0
  fi
}

watch() {
  local applied_seconds=604800
  exec 3<> <(:) # a read from this pipe only waits
  # The server has loaded the stored records when this port opens.
  until is_port_open "$mqtt_port"; do read -r -t 2 -u 3; done
  while :; do
    check
    read -r -t 60 -u 3
  done
}

watch </dev/null &
exec "$@"
