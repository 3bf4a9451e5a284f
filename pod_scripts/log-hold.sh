# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Starts RobustMQ 0.4, and keeps it from purging raft log entries that a member needs.
#
# The server purges a group's log only at the end of a snapshot build, after it has written the snapshot's ID
# to a pointer file. This script makes that file a FIFO. Each build thus waits until the script reads the ID,
# which it does once all members have caught up. docs/design.md has the reasons for the details.

source grpc.sh

snapshots=$1/_snapshot port=$2 max_entries=$3 max_seconds=$4 min_free_percent=$5
shift 5
groups="metadata offset data"
shared=/dev/shm/log-hold.$HOSTNAME

print_snapshot_id() {
  local file id=""
  for file in "$snapshots/$1"-*.meta; do
    [[ -s $file && -e ${file%.meta}.bin ]] && id=${file##*/}
  done
  printf %s "${id%.meta}"
}

# The volume gets only a link. Where its target is missing, the server builds a snapshot and creates the file.
prepare() {
  rm -f "$shared".* && hash curl dd grep mv stat && mkdir -p "$snapshots" && mkfifo "$shared.timer" || return
  for group in $groups; do
    mkfifo "$shared.$group".{0,1} && ln -sfn "$shared.$group" "$snapshots/$group.last_snapshot_id" || return
    # Without a snapshot, the server may build one while it starts. That build must not wait.
    [[ -z $(print_snapshot_id "$group") ]] || ln -s "$shared.$group.0" "$shared.$group" || return
  done
}

# A new member is not in raft yet while its volume is cloned. The key holds the log for that member.
is_hold_requested() {
  local reply
  reply=$({ read_key placement-center-log-hold "127.0.0.1:$port" ||
    echo until=9999999999; } | grep -aoE -m1 'until=[1-9][0-9]{9}')
  [[ $reply > until=$EPOCHSECONDS ]]
}

end_hold() {
  [[ ${ended[$1]} ]] && return
  echo "log hold: ended for raft group $1_0, because $2"
  print_snapshot_id "$1" >"$shared.new" && mv -f "$shared.new" "$shared.$1" && ended[$1]=1
}

# Decides for each group whether the waiting build may finish.
check_members() {
  local -A applied=() purged=() peers=() caught_up=()
  local field group own_id due="" peer_count=0 free total
  while read -r field; do
    case $field in
      *'_0"') group=${field:1:-3} ;;
      '"id"'*) own_id=${field#*:} ;;
      '"last_applied"'*) applied[$group]=${field##*:} ;;
      '"purged"'*) purged[$group]=${field##*:} ;;
      "\"$own_id\":"* | '"current_leader"'* | '"running_state"'*) ;;
      *rpc_addr*) peers[${field##*\"}]=1 ;;
      *) for group in $groups; do end_hold "$group" "the server has extra raft groups"; done; return ;;
    esac
  done <<<"$(read_status "127.0.0.1:$port" || echo '"id":0')"

  read -r free total <<<"$(stat -f -c '%a %b' "$snapshots")"
  for group in $groups; do
    if [[ -z ${applied[$group]} ]]; then
      ((SECONDS - answered_at[$group] < 120)) || end_hold "$group" "the server reports no raft status"
      continue
    fi
    answered_at[$group]=$SECONDS
    : "${checked_index[$group]:=${applied[$group]}}"
    if ((100 * free < min_free_percent * total)); then
      end_hold "$group" "less than $min_free_percent% of the volume is free"
    elif [[ ${ended[$group]} ]] || ((applied[$group] - checked_index[$group] >= 500)); then
      due+=" $group"
    fi
  done
  [[ $due ]] || return

  for field in "${!peers[@]}"; do ((peer_count++)); done
  is_hold_requested && ((peer_count++))
  [[ ${peers[*]} ]] && while read -r field; do
    case $field in
      *'_0"') group=${field:1:-3} ;;
      '"last_applied"'*) ((${field##*:} + 500 >= applied[$group])) && ((caught_up[$group]++)) ;;
    esac
  done <<<"$(read_status "${!peers[@]}")"

  for group in $due; do
    if ((caught_up[$group] >= peer_count)); then
      [[ ${held_since[$group]} ]] && echo "log hold: all members have caught up in raft group ${group}_0"
      [[ ${ended[$group]} ]] || may_finish[$group]=1
      checked_index[$group]=${applied[$group]} held_since[$group]="" ended[$group]=""
    elif ((applied[$group] - purged[$group] >= max_entries)); then
      end_hold "$group" "the log has $max_entries entries"
    elif [[ -z ${held_since[$group]} ]]; then
      [[ ${ended[$group]} ]] || echo "log hold: keeping the log of raft group ${group}_0 for another member"
      held_since[$group]=$SECONDS may_finish[$group]=""
    elif ((SECONDS - held_since[$group] >= max_seconds)); then
      end_hold "$group" "it has lasted $max_seconds seconds"
    fi
  done
}

# Lets the build that waits at this FIFO finish, and fails if there is none.
finish_build() {
  local id
  # Descriptor 4 keeps the open from blocking. The read then ends at once unless a build is waiting.
  exec 4<>"$1"
  exec 5<"$1" 4>&-
  read -r -u 5 id
  exec 5<&-
  [[ $id ]]
}

# Serves the FIFO to which the pointer has not led for a second, so the server cannot open it meanwhile.
serve_fifo() {
  local group=$1 fifo=$shared.$1.0
  [[ $fifo -ef $shared.$group || ! -p $shared.$group && $2 = 1 ]] && fifo=$shared.$group.1
  # This write succeeds only if a leader waits to read the pointer, because it must send a snapshot.
  print_snapshot_id "$group" >"$shared.id"
  dd if="$shared.id" of="$fifo" oflag=nonblock conv=nocreat 2>/dev/null &&
    { end_hold "$group" "a member needs entries that were already purged"; return; }
  if [[ ${may_finish[$group]}${ended[$group]} ]] && finish_build "$fifo"; then
    may_finish[$group]="" checked_index[$group]=""
  fi
  [[ ${ended[$group]} ]] || ln -sfn "$fifo" "$shared.$group"
}

watch() {
  local -A ended=() may_finish=() checked_index=() held_since=() answered_at=()
  local tick group
  for ((tick = 1; ; tick++)); do
    read -r -t 1 -u 3
    for group in $groups; do
      # Serving starts two processes, so an idle group gets only every third turn.
      [[ ${may_finish[$group]}${ended[$group]} || $((tick % 3)) = 1 ]] && serve_fifo "$group" $((tick % 2))
    done
    ((tick % 4)) || check_members
  done
}

supervise() {
  export LC_ALL=C
  exec 3<>"$shared.timer"
  for group in $groups; do
    [[ -p $shared.$group ]] && print_snapshot_id "$group" >"$shared.$group.0" &
  done
  wait
  # The server has now read its pointers. If it had none, it must answer before a build may wait.
  until is_port_open "$port"; do read -r -t 0.2 -u 3; done
  SECONDS=0 # reading the write-ahead files can take minutes
  until read_status "127.0.0.1:$port" >/dev/null || ((SECONDS > 120)); do read -r -t 1 -u 3; done
  while :; do
    (watch)
    read -r -t 1 -u 3
  done &
  # A waiting build would delay the server's exit by 20 seconds. Raft stops when the gRPC port closes.
  while :; do
    { read -r || :; } 2>/dev/null <"/dev/tcp/127.0.0.1/$port" ||
      for fifo in "$shared".*.[01]; do finish_build "$fifo"; done
    read -r -t 0.05 -u 3
  done
}

if prepare; then
  supervise </dev/null &
else
  echo "log hold: off, because its files could not be created"
  rm -f "$shared".*
  for group in $groups; do
    [[ -L $snapshots/$group.last_snapshot_id ]] && rm -f "$snapshots/$group.last_snapshot_id"
  done
fi
exec "$@"
