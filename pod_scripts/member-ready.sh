# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# A member's readiness probe: raft runs, the volume is writable, and the member has caught up with its peers.
#
# The probe waits for a lagging member, so a long probe period delays no restart.

source grpc.sh
source volume-state.sh

export LC_ALL=C
data=$1 own_address=127.0.0.1:$2
# This file exists once the running server has caught up. /dev/shm outlives the container.
read -r -a process </proc/1/stat
marker=/dev/shm/member-ready.$HOSTNAME.${process[21]}
declare -A applied=() first_applied=() target=() peers=() answered=()

# Sets "own_id", "peers", "applied" and "stopped_group".
read_own_state() {
  local field group=none timeout_seconds=9
  while read -r field; do
    case $field in
      *rpc_addr*) field=${field:1} && peers[${field%%\"*}]=${field##*\"} ;;
      '"id"'*) own_id=${field#*:} ;;
      '"last_applied"'*) applied[$group]=${field##*:} && : "${first_applied[$group]:=${field##*:}}" ;;
      '"running_state"'*) stopped_group=$group ;;
      *[0-9]'"') group=${field//\"/} ;;
    esac
  done <<<"$(read_status "$own_address")"
  unset 'peers[${own_id:-0}]'
}

# Sets "answered", and sets "target" to each group's highest index. A peer counts for a group only if it lists
# this member there, because no other peer sends entries.
read_peers() {
  local field group=none index
  [[ ${peers[*]} ]] && while read -r field; do
    case $field in
      "\"$own_id\":"*) ((10#${index:-0} > target[$group])) && target[$group]=$((10#$index)) ;;
      '"id"'*) answered[${field#*:}]=1 ;;
      '"last_applied"'*) index=${field##*:} ;;
      *[0-9]'"') group=${field//\"/} index= ;;
    esac
  done <<<"$(read_status "${peers[@]}")"
}

# Sets "problem". A member that has caught up once only has to make progress, because load alone causes lag.
check_lag() {
  local group lag
  problem=
  for group in "${!target[@]}"; do
    ((lag = target[$group] - applied[$group], lag > 0)) || continue
    [[ -e $marker && ${applied[$group]} != "${first_applied[$group]}" ]] && continue
    problem="lagging: raft group $group is $lag entries behind another member"
  done
}

# Fails the probe, unless the StatefulSet may be waiting for this pod before it creates a later one.
fail() {
  local id
  rm -f "$marker"
  for id in "${!peers[@]}"; do
    ((id > own_id)) && [[ -z ${answered[$id]} ]] && exit 0
  done
  echo "$1"
  exit 1
}

read_own_state
[[ $own_id ]] || fail "no_answer: the server reports no raft status"
read_peers
problem=$(explain_unwritable_volume "$data")
[[ $problem ]] && fail "storage_error: $problem"
[[ $stopped_group ]] && fail "raft_stopped: raft has stopped in group $stopped_group"

# A new pod's network can block its first calls.
deadline=$((SECONDS + 4))
until [[ ${answered[*]} || (-z ${peers[*]} && ${applied[*]}) ]]; do
  ((SECONDS < deadline)) || { rm -f "$marker"; exit 0; }
  sleep 0.5
  read_own_state
  read_peers
done

deadline=$((SECONDS + 15))
check_lag
while [[ $problem ]]; do
  ((SECONDS < deadline)) || fail "$problem"
  read_own_state
  check_lag
  [[ $problem ]] && sleep 0.3
done
true 2>/dev/null >"$marker"
exit 0
