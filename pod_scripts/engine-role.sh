# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Starts a member, and removes the role "engine" from its registration, so that new topics go to the broker.
#
# A member needs that role to start, and registers it at every start, before its storage engine opens a port.
# The member still serves the shards that it has.

source grpc.sh
source leader.sh
source node-list.sh

port=$1
shift
only_meta=(1 0 0 0 0 0 0 0 4 0 0 0 0 0 0 0 109 101 116 97)
# The start of a record with the role "meta" and a second role of six letters.
member_with_role='  10.{8}   2(   0){7}   4(   0){7} 109 101 116  97   6'

# Fails unless the registration was seen to need no change. Also sets "engine_port" and "has_broker".
# The optional argument is that of list_nodes.
remove_role() {
  local node own=()
  while read -r -a node; do
    [[ ${node[1]} = *,meta,* && -z ${own[0]} ]] && engine_port=${node[2]}
    [[ ${node[0]} = "$own_id" ]] && own=("${node[@]}")
    [[ ${node[1]} = *,broker,* && ${node[1]} = *,engine,* ]] && has_broker=1
  done <<<"$(call NodeList "" "$leader" | list_nodes "$1")"
  [[ ${own[0]} ]] || return
  [[ ${own[1]} = ,meta,engine, || ${own[1]} = ,engine,meta, ]] || return 0
  # Without another engine, a member that must create a system topic would exit.
  [[ $has_broker ]] || return
  call RegisterNode "$(encode_field "${only_meta[@]}" "${own[@]:3}")" "$leader" | grep -aq 'grpc-status: *0' &&
    echo "engine role: removed from this member's registration, so new topics go to the broker"
  return 1
}

# Keeps removing the role for up to two seconds, or until the server has certainly registered. The engine's port
# is too late as a signal: it opens only after the engine has checked all shards (2 s for 500 topics).
# The starting server leaves little processor time, so nothing is decoded until a member has the role.
follow_start() {
  local deadline=$((SECONDS + 2))
  until [[ $is_registered ]] || ((SECONDS >= deadline)); do
    is_port_open "$engine_port" && is_registered=1
    remove_role "$member_with_role"
    read -r -t 0.01 -u 3
  done
}

# Fails if the next check should follow soon.
check() {
  read -r own_id leader <<<"$(print_leader metadata_0 "127.0.0.1:$port")"
  [[ $leader ]] || return
  # The playbooks set this key, so a cluster without the managed broker stays as it is.
  case $({ read_key placement-center-messages "$leader" || echo failed; } | grep -aoE 'on-broker|failed') in
    "") return 0 ;;
    *failed) return 1 ;;
  esac
  has_broker=
  remove_role "" && [[ $is_registered ]] && return
  [[ $engine_port ]] && follow_start
  return 1
}

watch() {
  local own_id leader engine_port has_broker is_registered seconds
  export LC_ALL=C
  exec 3<> <(:) # a read from this pipe only waits
  until is_port_open "$port"; do read -r -t 0.05 -u 3; done
  SECONDS=0
  while :; do
    if check; then seconds=60; elif ((SECONDS < 60)); then seconds=0.1; else seconds=2; fi
    read -r -t "$seconds" -u 3
  done
}

watch </dev/null &
exec "$@"
