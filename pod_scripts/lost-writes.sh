# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Starts the broker, limits what a power loss takes, and keeps subscribers from skipping messages after a loss.
#
# The server acknowledges a message before it is on disk, and never syncs. This script syncs every second.
#
# Each start stores a new token in raft. The volume has all writes if the next start finds that token in the pod's
# memory (only the container has restarted), or on the volume (the server has stopped, and the files were synced).
# Otherwise the offsets are checked first. That includes a volume that was restored from a snapshot.
#
# A start that never opens the MQTT port leaves no token. Such a server may have missed the creation of the shard
# for retained messages, which the check then prepares.

source offset-check.sh

mqtt_port=$3 data=$4
shift 4
token=start-$EPOCHREALTIME
exec 3<> <(:) # a read from this pipe only waits

pause() {
  read -r -t "$1" -u 3
}

# Repeats a command until it succeeds. The server could not start without a quorum either.
wait_for_members() {
  local attempts=0
  until "$@"; do
    ((++attempts % 100 == 5)) && echo "lost writes: no_leader: the broker starts when a quorum of members answers"
    pause 0.2
  done
}

has_all_writes() {
  local file previous
  for file in "$folder/token" "$data/.clean-stop"; do
    read -r -n 64 previous 2>/dev/null <"$file" && [[ $previous = start-?* ]] &&
      read_key placement-center-broker-start "$leader" | grep -aqF -e "$previous" && return
  done
}

# Arguments: a raft key and its value.
store_key() {
  local message='' text
  text=$(printf %s "$1" | to_hex) && append_bytes 1 "$text"
  text=$(printf %s "$2" | to_hex) && append_bytes 2 "$text"
  requests=("$message")
  find_leader metadata_0 && call_each meta.service.common.MetaServiceService/Set "$leader" true
}

# Syncs the write-ahead files that have changed. An old server has up to a hundred others.
sync_volume() {
  local file changed=() files=("$data"/_rocksdb/*.log)
  if [[ ! -e ${files[0]} ]]; then # a release with other files
    sync -f "$data"
    return
  fi
  : >"$folder/stamp$((1 - turn))"
  for file in "${files[@]}"; do [[ $folder/stamp$turn -nt $file ]] || changed+=("$file"); done
  [[ -z ${changed[0]} ]] || sync -d "${changed[@]}" || return
  turn=$((1 - turn))
}

# Asks the kernel, because a connection would wait or fail while the server's accept queue is full.
# Returns 0 if the MQTT port listens, 1 if it does not, and 2 if that is unknown.
is_listening() {
  local port_code
  printf -v port_code %04X "$mqtt_port"
  grep -qs ":$port_code 0*:0000 0A " /proc/net/tcp*
}

# After SIGUSR1, this also marks the stop of a server that is killed before it has exited: the server closes its
# MQTT port and stops delivering as soon as it gets SIGTERM.
keep_syncing() {
  local turn=0 is_stopping='' has_listened='' is_closed
  trap is_stopping=1 USR1
  rm -f "$folder"/stamp?
  while :; do
    pause 1
    [[ $has_listened ]] || { is_listening && echo "$token" >"$folder/token" && has_listened=1; }
    is_closed=
    [[ $is_stopping ]] && { is_listening || (($? != 1)) || is_closed=1; }
    sync_volume || continue
    : >"$folder/synced"
    [[ $is_closed ]] && echo "$token" >"$data/.clean-stop" && is_stopping=
  done
}

# Tells the status playbook whether a sync has succeeded in five seconds, or the data folder has been deleted. This
# is a process of its own, because a sync can hang, and must not wait for the members.
report_stalls() {
  local state logged=working stored=working
  while :; do
    : >"$folder/checked"
    pause 5
    if [[ $folder/synced -nt $folder/checked ]]; then state=working; else state=stalled; fi
    [[ $(stat -c %h "$data") = 0 ]] && state=deleted
    [[ $state = "$logged" ]] || echo "lost writes: the volume is $state"
    logged=$state
    [[ $state = "$stored" ]] && continue
    stored= # a write that fails may still take effect
    store_key placement-center-broker-start-sync "$state $token" && stored=$state
  done
}

# A container ends with its first process, and the server often exits before the next sync. So this script stays
# the first process, passes SIGTERM on, and exits with the server's status. Arguments: the server's command.
supervise() {
  local syncer server status is_stopping=
  report_stalls </dev/null 2>/dev/null &
  keep_syncing </dev/null 2>/dev/null &
  syncer=$!
  "$@" 3<&- &
  server=$!
  # The port of a server that is still starting is closed too, but may open later.
  trap 'is_stopping=1; is_listening && kill -USR1 "$syncer"; kill -TERM "$server"' TERM
  while wait "$server"; status=$?; kill -0 "$server" 2>/dev/null; do :; done
  [[ $is_stopping ]] && sync -f "$data" && grep -qsxF "$token" "$folder/token" &&
    echo "$token" >"$data/.clean-stop"
  exit "$status"
}

if mkdir -p "$folder"; then
  wait_for_members find_leader metadata_0
  has_all_writes || check_offsets "$@"
  wait_for_members store_key placement-center-broker-start "$token"
  supervise "$@"
fi
exec "$@" 3<&-
