# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generated from the folder ``pod_scripts`` by ``make reference``. Do not edit.

Ansible ships only Python files with a module.
"""

from __future__ import annotations

TEXT_BY_FILE = {
    "broker-alive.sh": r"""
source grpc.sh
read_ticks() {
local line fields
read -r line <"$1/stat" && read -r -a fields <<<"${line##*) }" && ticks=$((fields[11] + fields[12]))
}
is_full_and_running() {
local limit ticks before process=$1
read -r _ _ _ limit _ <<<"$(grep '^Max open files' "$process/limits")"
set -- "$process"/fd/*
((limit && $# + 100 > limit)) && read_ticks "$process" && before=$ticks &&
sleep 5 && read_ticks "$process" && ((ticks > before))
}
timeout_seconds=10
print_frame | post broker.BrokerService/UpdateCache "127.0.0.1:$1" >/dev/null && exit
for each in /proc/[0-9]*; do
is_full_and_running "$each" 2>/dev/null && exit
done
echo "no_answer: the broker has not answered within $timeout_seconds seconds"
exit 1
""",
    "broker-cache.sh": r"""
source grpc.sh
source leader.sh
source record-stream.sh
export LC_ALL=C
config=$1 port=$2
record='' count=0 batches=() batch_sizes=()
read_addresses() {
mapfile -t addresses <<<"$(grep -oE "[[:alnum:][][][:alnum:].:-]*:$port\>" "$config")"
}
find_leader() {
local address addresses
read_addresses
for address in $answering_address "${addresses[@]}"; do
read -r _ leader <<<"$(print_leader "$1" "$address")"
[[ $leader ]] && answering_address=$address && break
done
[[ $leader ]] && read_status "$leader" >/dev/null
}
list_records() {
local timeout_seconds=240
for_each_record "$2" < <(print_frame "${@:3}" | post "meta.service.$1" "$leader" | to_hex)
}
read_record_number() {
local bytes=${record:3*$1:24}
[[ ${bytes:23} ]] && number=$((16#${bytes:13:2}${bytes:10:2}${bytes:7:2}${bytes:4:2}${bytes:1:2}))
}
skip_strings() {
local index
for ((position = index = 0; index < $1; index++)); do
read_record_number "$position" && ((position += 8 + number)) || return
done
}
add_to_batch() {
local header length=$((size + 2))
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
""",
    "call-batch.sh": r"""
folder=/dev/shm/lost-writes.$HOSTNAME # curl reads the requests from files
append_bytes() {
local length header
printf -v _ %s%n "$2" length
((length /= 3))
printf -v header ' %02x' $(($1 * 8 + 2)) \
$((length % 128 + 128)) $((length / 128 % 128 + 128)) $((length >> 14))
message+=$header$2
}
append_number() {
local value=$2 codes=($(($1 * 8))) field
for (( ; value >= 128; value >>= 7)); do codes+=($((value % 128 + 128))); done
printf -v field ' %02x' "${codes[@]}" "$value"
message+=$field
}
take_bytes() {
(($1)) || { bytes= && return; }
(($1 > 0 && $1 < 1048576)) && fill_buffer "$1" || return
bytes=${buffer:0:3*$1} buffer=${buffer:3*$1}
((remaining -= $1, 1))
}
take_number() {
local bits bytes
for ((number = bits = 0; bits < 63; bits += 7)); do
take_bytes 1 || return
((number |= (16#${bytes:1} & 127) << bits, 16#${bytes:1} < 128)) && return
done
return 1
}
take_fields() {
local end=$((remaining - $1)) tag bytes
fields=()
while ((remaining > end)); do
take_number && tag=$number && take_number && [[ -z ${fields[tag >> 3]} ]] || return
case $((tag & 7)) in
0) fields[tag >> 3]=$number ;;
2) take_bytes "$number" && fields[tag >> 3]=$bytes || return ;;
*) return 1 ;;
esac
done
}
read_reply() {
local remaining bytes
take_bytes 5 && [[ $bytes = " 00"* ]] && remaining=$((16#${bytes// /})) && "$@" || return
take_bytes 5 && [[ $bytes = " 80"* ]] && take_bytes $((16#${bytes// /} & 65535)) &&
[[ $bytes = *" 73 74 61 74 75 73 3a 30"* ]] # "status:0"
}
call_each() {
local first index=0 length header arguments buffer
while [[ ${requests[index]} ]]; do
first=$index arguments=() buffer=
for (( ; index < first + 200; index++)); do
[[ ${requests[index]} ]] || break
printf -v _ %s%n "${requests[index]}" length
printf -v header ' %02x' 0 0 $((length / 3 >> 16)) $((length / 3 >> 8 & 255)) $((length / 3 & 255))
printf %b "${header// /\\x}${requests[index]// /\\x}" >"$folder/$((index - first))" || return
arguments+=(--next -gs -m 240 --connect-timeout 2 --noproxy '*' -H content-type:application/grpc-web)
arguments+=(--data-binary "@$folder/$((index - first))" "$2/$1")
done
for ((length = index, index = first; index < length; index++)); do
read_reply "$3" "$index" || return
done < <(curl -q --fail-early "${arguments[@]:1}" | to_hex)
done
}
""",
    "engine-role.sh": r"""
source grpc.sh
source leader.sh
source node-list.sh
port=$1
shift
only_meta=(1 0 0 0 0 0 0 0 4 0 0 0 0 0 0 0 109 101 116 97)
member_with_role='  10.{8}   2(   0){7}   4(   0){7} 109 101 116  97   6'
remove_role() {
local node own=()
while read -r -a node; do
[[ ${node[1]} = *,meta,* && -z ${own[0]} ]] && engine_port=${node[2]}
[[ ${node[0]} = "$own_id" ]] && own=("${node[@]}")
[[ ${node[1]} = *,broker,* && ${node[1]} = *,engine,* ]] && has_broker=1
done <<<"$(call NodeList "" "$leader" | list_nodes "$1")"
[[ ${own[0]} ]] || return
[[ ${own[1]} = ,meta,engine, || ${own[1]} = ,engine,meta, ]] || return 0
[[ $has_broker ]] || return
call RegisterNode "$(encode_field "${only_meta[@]}" "${own[@]:3}")" "$leader" | grep -aq 'grpc-status: *0' &&
echo "engine role: removed from this member's registration, so new topics go to the broker"
return 1
}
follow_start() {
local deadline=$((SECONDS + 2))
until [[ $is_registered ]] || ((SECONDS >= deadline)); do
is_port_open "$engine_port" && is_registered=1
remove_role "$member_with_role"
read -r -t 0.01 -u 3
done
}
check() {
read -r own_id leader <<<"$(print_leader metadata_0 "127.0.0.1:$port")"
[[ $leader ]] || return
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
""",
    "grpc.sh": r"""
encode_field() {
if (($# < 128)); then echo 10 $# "$@"; else echo 10 $(($# % 128 + 128)) $(($# / 128)) "$@"; fi
}
print_frame() {
local frame
printf -v frame '\\x%02x' 0 0 0 $(($# / 256)) $(($# % 256)) "$@"
printf %b "$frame"
}
is_port_open() {
true 2>/dev/null <"/dev/tcp/127.0.0.1/$1"
}
post() {
local addresses=("${@:2}")
curl -q -gs -m "${timeout_seconds:-2}" --limit-rate 4M --noproxy '*' \
-H content-type:application/grpc-web --data-binary @- "${addresses[@]/%//$1}"
}
call() {
local message
read -r -a message <<<"$2"
print_frame "${message[@]}" | post "meta.service.common.MetaServiceService/$1" "${@:3}"
}
read_key() {
local index=0 codes=()
while [[ ${1:index} ]]; do
printf -v "codes[index]" %d "'${1:index}"
((index++))
done
call Get "$(encode_field "${codes[@]}")" "$2"
}
read_status() {
call ClusterStatus "" "$@" | grep -aoE -e '"[a-z]+_[0-9]+"' -e '"(id|current_leader)":[0-9]+' \
-e '"(last_applied|purged)":\{[^}]*\},"index":[0-9]+' -e '"running_state":\{"Err' \
-e '"[0-9]+":\{[^{}]*"rpc_addr":"[[:alnum:][][][:alnum:].:-]*'
}
""",
    "leader.sh": r"""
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
""",
    "load-subscriptions.sh": r"""
source broker-cache.sh
mqtt_port=$3
declare -A session_times=()
fail() {
echo "$1"
exit 1
}
list_from_leader() {
if ! { find_leader "$1" && list_records "mqtt.MqttService/$2" "$3"; }; then
fail "no_leader: cannot read the stored subscriptions, because no leader of raft group $1 answers"
fi
}
read_client() {
skip_strings 2 && client=${record:0:3*position}
}
add_session() {
local record=$1
read_client && read_record_number "$position" && ((number)) || return
[[ ${record:3*position+28:2} = 01 ]] && ((position += 8))
read_record_number $((position + 10)) && session_times[$client]=$number
}
add_subscription() {
local record=$1
read_client && [[ ${session_times[$client]} ]] && read_record_number -8 || return
[[ $number -ge ${session_times[$client]} ]] || return
add_to_batch 2 "$2" # the resource type Subscribe
}
until is_port_open "$mqtt_port"; do
((SECONDS < 10)) || fail "starting: the MQTT port is not open. The broker needs a quorum of members to start."
sleep 0.1
done
list_from_leader data_0 ListSession add_session
list_from_leader metadata_0 ListSubscribe add_subscription
((skipped)) && echo "subscriptions: skipped $skipped record(s) of 1 MiB or more" 2>/dev/null >>/proc/1/fd/1
read -r -t 20 < <(exec 2>/dev/null && send_batches && echo)
(($? != 1)) || fail "no_answer: the broker has not accepted the stored subscriptions"
""",
    "log-hold.sh": r"""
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
prepare() {
rm -f "$shared".* && hash curl dd grep mv stat && mkdir -p "$snapshots" && mkfifo "$shared.timer" || return
for group in $groups; do
mkfifo "$shared.$group".{0,1} && ln -sfn "$shared.$group" "$snapshots/$group.last_snapshot_id" || return
[[ -z $(print_snapshot_id "$group") ]] || ln -s "$shared.$group.0" "$shared.$group" || return
done
}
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
finish_build() {
local id
exec 4<>"$1"
exec 5<"$1" 4>&-
read -r -u 5 id
exec 5<&-
[[ $id ]]
}
serve_fifo() {
local group=$1 fifo=$shared.$1.0
[[ $fifo -ef $shared.$group || ! -p $shared.$group && $2 = 1 ]] && fifo=$shared.$group.1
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
until is_port_open "$port"; do read -r -t 0.2 -u 3; done
SECONDS=0 # reading the write-ahead files can take minutes
until read_status "127.0.0.1:$port" >/dev/null || ((SECONDS > 120)); do read -r -t 1 -u 3; done
while :; do
(watch)
read -r -t 1 -u 3
done &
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
""",
    "lost-writes.sh": r"""
source offset-check.sh
mqtt_port=$3 data=$4
shift 4
token=start-$EPOCHREALTIME
exec 3<> <(:) # a read from this pipe only waits
pause() {
read -r -t "$1" -u 3
}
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
store_key() {
local message='' text
text=$(printf %s "$1" | to_hex) && append_bytes 1 "$text"
text=$(printf %s "$2" | to_hex) && append_bytes 2 "$text"
requests=("$message")
find_leader metadata_0 && call_each meta.service.common.MetaServiceService/Set "$leader" true
}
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
is_listening() {
local port_code
printf -v port_code %04X "$mqtt_port"
grep -qs ":$port_code 0*:0000 0A " /proc/net/tcp*
}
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
supervise() {
local syncer server status is_stopping=
report_stalls </dev/null 2>/dev/null &
keep_syncing </dev/null 2>/dev/null &
syncer=$!
"$@" 3<&- &
server=$!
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
""",
    "member-alive.sh": r"""
source grpc.sh
source volume-state.sh
export LC_ALL=C
data=$1 port=$2 timeout_seconds=8
{ call ClusterStatus "" "127.0.0.1:$port" || echo no-answer; } |
grep -aoE '"running_state":\{"Err|no-answer$' | {
read -r problem || exit 0
if [[ $problem = no-answer ]]; then
echo "no_answer: the server has not answered within $timeout_seconds seconds"
elif [[ $(explain_unwritable_volume "$data") ]]; then
exit 0 # the server would only stop again
else
echo "raft_stopped: raft has stopped in at least one group"
fi
exit 1
}
""",
    "member-ready.sh": r"""
source grpc.sh
source volume-state.sh
export LC_ALL=C
data=$1 own_address=127.0.0.1:$2
read -r -a process </proc/1/stat
marker=/dev/shm/member-ready.$HOSTNAME.${process[21]}
declare -A applied=() first_applied=() target=() peers=() answered=()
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
check_lag() {
local group lag
problem=
for group in "${!target[@]}"; do
((lag = target[$group] - applied[$group], lag > 0)) || continue
[[ -e $marker && ${applied[$group]} != "${first_applied[$group]}" ]] && continue
problem="lagging: raft group $group is $lag entries behind another member"
done
}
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
""",
    "message-retention.sh": r"""
source broker-cache.sh
mqtt_port=$3
shift 3
declare -A sent=()
layout='^(.{36} 00 00 00 00 01 00 00 00 02 00 00 00( 00| 01.{24}){2}) 80 3a 09 00 00 00 00 00(.{12} 00 .*)'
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
until is_port_open "$mqtt_port"; do read -r -t 2 -u 3; done
while :; do
check
read -r -t 60 -u 3
done
}
watch </dev/null &
exec "$@"
""",
    "node-list.sh": r"""
read_number() {
((position + 8 <= end && bytes[position + 2] + bytes[position + 3] + bytes[position + 4] == 0)) &&
((bytes[position + 5] + bytes[position + 6] + bytes[position + 7] == 0)) &&
((number = bytes[position] + 256 * bytes[position + 1], position += 8))
}
skip_strings() {
local count
for ((count = $1; count; count--)); do
read_number && ((position += number)) || return
done
}
read_string() {
skip_strings 1 || return
printf -v text '\\x%02x' "${bytes[@]:position-number:number}"
printf -v text %b "$text"
[[ $text =~ ^[][[:alnum:].:_-]+$ ]]
}
print_node() {
local count roles=, after_roles id rest=''
read_number || return
for ((count = number; count; count--)); do
read_string && roles+=$text, || return
done
after_roles=$position
skip_strings 11 && read_number && id=$number && skip_strings 3 && read_string || return
((position += 16))
read_number && skip_strings "$number" && ((position == end)) && [[ $text =~ :([0-9]+)$ ]] || return
[[ $roles = *,meta,* && $roles = *,engine,* ]] && rest=${bytes[*]:after_roles:end-after_roles}
echo "$id $roles ${BASH_REMATCH[1]} $rest"
}
list_nodes() {
local position=5 end number text
text=$(od -An -v -tu1 -N 65536 -w65536 | grep -oE ".{20}$1.*")
local -a bytes="($text)" # "read" would take the text one byte at a time
while ((bytes[position] == 10)); do
((number = bytes[position + 1], position += 2))
((number < 128)) || ((number += 128 * (bytes[position++] - 1)))
((end = position + number))
[[ ${bytes[end - 1]} ]] || return
print_node
position=$end
done
}
""",
    "offset-check.sh": r"""
source broker-cache.sh
source call-batch.sh
declare -A segments=() topics=() ends=() first_levels=() is_requested=()
requests=() tenants=() groups=() has_topic_suffix=() moves=()
private_port=$((port + 4000))
read_record_string() {
skip_strings $(($1 + 1)) && text=${record:3*(position - number):3*number}
}
add_segment() {
local record=$1 text layout='^( 00){4} 01( 00){7}.{24} 65( 00){7}'
read_record_string 0 && [[ $text && ${record:3*position:84} =~ $layout ]] && segments[$text]=$2
}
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
request_offsets() {
local message=
[[ $1 && $2 && -z ${is_requested[$1,$2,$3]} ]] || return
is_requested[$1,$2,$3]=1
append_bytes 1 "$1" && append_bytes 2 "$2"
requests+=("$message") tenants+=("$1") groups+=("${3:-$2}") has_topic_suffix+=("${3:+1}")
}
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
add_connector() {
local record=$1 text tenant
read_record_string 0 && tenant=$text && read_record_string 1 && request_offsets "$tenant" "$text"
}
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
""",
    "record-stream.sh": r"""
to_hex() {
od -An -v -tx1 -w256
}
fill_buffer() {
local line
until [[ ${buffer:3*$1-1:1} ]]; do
read -r -N 769 line # without -N, Bash reads a pipe one byte at a time
[[ $line ]] || return
buffer+=${line%$'\n'}
done
}
discard_bytes() {
local missing
printf -v _ %s%n "$buffer" missing
for ((missing = $1 - missing / 3; missing > 0; missing -= 256)); do
read -r -N 769 buffer || [[ $buffer ]] || return
done
buffer=${buffer%$'\n'} && buffer=${buffer:768+3*missing}
}
for_each_record() {
local buffer size field
while fill_buffer 5; do
size=$((16#${buffer:4:2}${buffer:7:2}${buffer:10:2}${buffer:13:2}))
if ((size >= 1048576)); then
[[ ${buffer:1:2} = 00 ]] && discard_bytes $((size + 5)) || return
((++skipped))
continue
fi
fill_buffer $((size + 5)) || return
if [[ ${buffer:1:2} = 80 ]]; then
[[ $buffer = *" 73 74 61 74 75 73 3a 30"* ]] # "status:0"
return
fi
field=${buffer:18:3*size-3} buffer=${buffer:3*size+15}
"$1" "${field:3*(size < 130 ? 1 : size < 16387 ? 2 : 3)}" "$field"
done
return 1
}
""",
    "topic-repair.sh": r"""
source broker-cache.sh
source call-batch.sh
mqtt_port=$3 http_port=$4 wait_seconds=$5
shift 5
folder=/dev/shm/topic-repair.$HOSTNAME
declare -A due_at=()
shard_form='[[:alnum:]]{20}-[0-9]{1,4}'
layout='^(( 00| 01.{24}){2}.{24}) 00.{24}$'
print_shard_names() {
local message timeout_seconds=10
read -r -a message <<<"$2"
print_frame "${message[@]}" | post "meta.service.$1" "${@:3}" | grep -aoE "$shard_form|grpc-status: *0"
}
print_stored_shards() {
print_shard_names journal.EngineService/ListSegment "32 255 255 255 255 255 255 255 255 255 1" "$@"
}
ask_broker() {
curl -q -gs -m 10 --noproxy '*' "http://127.0.0.1:$http_port/api/cluster/topic/$1"
}
print_missing() {
grep -hvxF -f "$@" | grep -xE "$shard_form"
}
find_due_shards() {
local name
local -A next=()
find_leader data_0 && print_shard_names mqtt.MqttService/ListTopic "" "$leader" >"$folder/named" &&
find_leader metadata_0 && print_stored_shards "$leader" >"$folder/stored" &&
grep -q grpc-status "$folder/named" && grep -q grpc-status "$folder/stored" || return
ask_broker 'list?limit=999999999' | grep -aoE "$shard_form" >"$folder/used"
due=()
for name in $(print_missing "$folder"/{stored,named,used}); do
next[$name]=${due_at[$name]:-$((SECONDS + wait_seconds))}
((SECONDS < next[$name])) || due+=("$name")
done
due_at=()
for name in "${!next[@]}"; do due_at[$name]=${next[$name]}; done
}
is_broker_record_unusable() {
local reply form='^\{"code":0,"data":\{"topic_info":\{"topic_id":"([[:alnum:]]+)".*"storage_list":\{\}'
reply=$(ask_broker "detail?$1") || status=1
[[ $reply =~ $form && ${is_due[shard ${BASH_REMATCH[1]}-0]} ]]
}
add_topic() {
local record=$1 tenant topic numbers partition shard name missing=() differs='' message is_system=" 00"
skip_strings 2 && tenant=${record:3*(position - number):3*number} &&
skip_strings 3 && topic=${record:3*(position - number):3*number} || return
numbers=${record:3*position:48} # the storage type, the source, the partitions and the replicas
read_record_number $((position + 16)) && record=${record:3*(position + 24)} || return
for ((partition = number; partition; partition--)); do
record=${record:12}
skip_strings 1 && shard=${record:24:3*number} record=${record:3*position} || return
printf -v name %b "${shard// /\\x}"
[[ ${is_due[shard $name]} ]] && missing+=("$shard")
[[ ${is_unused[shard $name]} ]] && differs=1
done
[[ ${missing[0]}$differs && $record =~ $layout ]] || return
[[ ${numbers:12:12} = " 00 00 00 00" ]] && is_system=" 01"
for shard in "${missing[@]}"; do
message=
append_bytes 1 "$shard"
queries+=("$message")
append_bytes 2 "${numbers:36}${numbers:0:12}${BASH_REMATCH[1]} 01 00 00 00$is_system" # one in-sync replica
append_bytes 4 "$topic"
creations+=("$message")
done
[[ $differs ]] && is_broker_record_unusable "tenant=${tenant// /%}&topic_name=${topic// /%}" &&
add_to_batch 3 "$2" # the resource type Topic
}
keep_unless_on_broker() {
take_fields "$remaining" || return
[[ ${fields[4]} = 1 ]] || kept+=("${creations[$1]}")
}
count_creation() {
take_bytes "$remaining" && ((++created))
}
repair_topics() {
local name addresses queries=() creations=() kept=() created=0 status=0
local -A is_due=() is_unused=()
read_addresses
print_stored_shards "${addresses[@]}" >>"$folder/stored"
for name in $(printf '%s\n' "${due[@]}" | print_missing "$folder/stored"); do is_due[shard $name]=1; done
if [[ -s $folder/used ]]; then
for name in $(print_missing "$folder"/{used,named}); do is_unused[shard $name]=1; done
fi
count=0 batches=() batch_sizes=()
find_leader data_0 && list_records mqtt.MqttService/ListTopic add_topic && send_batches &&
requests=("${queries[@]}") &&
call_each broker.BrokerService/QueryReplicaLeo "127.0.0.1:$port" keep_unless_on_broker &&
find_leader metadata_0 || return
for name in "${kept[@]}"; do # one by one, so that a rejected shard blocks no other
requests=("$name")
call_each meta.service.journal.EngineService/CreateShard "$leader" count_creation || status=1
done
((created + count)) && echo "topic repair: created $created shard(s), and corrected $count topic(s) in memory"
return "$status"
}
watch() {
local due name delay_seconds
exec 3<> <(:) # a read from this pipe only waits
until is_port_open "$mqtt_port"; do read -r -t 2 -u 3; done
while :; do
if find_due_shards && [[ ${due[0]} ]]; then
delay_seconds=$((10 * wait_seconds))
if ! repair_topics; then
echo "topic repair: a call has failed, and will be repeated"
delay_seconds=0
fi
for name in "${due[@]}"; do due_at[$name]=$((SECONDS + delay_seconds)); done
fi
read -r -t $((wait_seconds / 4)) -u 3
done
}
if [[ $ROBUST_MQ_SERVER_META_ADDRS != *127.0.0.1:1\"* ]] && mkdir -p "$folder"; then
watch </dev/null &
fi
exec "$@"
""",
    "volume-guard.sh": r"""
data=$1 permit=$2
shift 2
while :; do
for file in "$data"/*; do
[[ -e $file && $file != */lost+found ]] && exec "$@"
done
if [[ -s $permit ]]; then
read -ra peers <"$permit"
[[ ${peers[0]} == */* ]] || exec "$@"
for peer in "${peers[@]}"; do
{ : <>"/dev/tcp/$peer"; } 2>/dev/null && exec "$@"
done
((attempts++ % 50)) || echo "volume guard: waiting until one of these peers is reachable: ${peers[*]}"
elif [[ ! -e $permit ]] || ((SECONDS >= 15)); then
echo "volume guard: the server does not start, because its volume is empty. Run the status playbook."
exit 78
fi
sleep 0.2
done
""",
    "volume-state.sh": r"""
explain_unwritable_volume() {
local blocks block_size inodes all_inodes
read -r blocks block_size inodes all_inodes <<<"$(stat -f -c '%a %S %d %c' "$1" 2>/dev/null)"
[[ $blocks ]] || return 0
if [[ $(stat -c %h "$1") = 0 ]]; then
echo "the data folder has been deleted, so the member's data is lost when it stops"
elif [[ ! -w $1 ]]; then
echo "the volume is read-only"
elif ((blocks * block_size < 1048576 || (all_inodes && !inodes))); then
echo "the volume is full"
fi
}
""",
}
