# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Finds a raft group's leader.

# Prints the id of the member that is asked, and the leader's address if there is one.
# Arguments: the raft group and a member's address.
print_leader() {
  local -A addresses=()
  local field group own_id=0 leader_id=none
  while read -r field; do
    case $group$field in
      *_[0-9]'"') group=${field//\"/} ;;
      "$1"'"id"'*) own_id=${field#*:} ;;
      "$1"'"current_leader"'*) leader_id=${field#*:} ;;
      "$1"*rpc_addr*) field=${field:1} && addresses[${field%%\"*}]=${field##*\"} ;;
    esac
  done <<<"$(read_status "$2")"
  addresses[$own_id]=$2 # its own Service may have no endpoint yet
  echo "$own_id ${addresses[$leader_id]}"
}
