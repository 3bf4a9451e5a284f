# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generated from the folder ``pod_scripts`` by ``make reference``. Do not edit.

Ansible ships only Python files with a module.
"""

from __future__ import annotations

TEXT_BY_FILE = {
    "engine-role.sh": r"""
source grpc.sh
source node-list.sh
port=$1
shift
only_meta=(1 0 0 0 0 0 0 0 4 0 0 0 0 0 0 0 109 101 116 97)
find_leader() {
local -A addresses=()
local field group leader_id=none
while read -r field; do
case $group$field in
*_[0-9]'"') group=${field//\"/} ;;
'metadata_0"id"'*) own_id=${field#*:} ;;
'metadata_0"current_leader"'*) leader_id=${field#*:} ;;
metadata_0*rpc_addr*) field=${field:1} && addresses[${field%%\"*}]=${field##*\"} ;;
esac
done <<<"$(read_status "127.0.0.1:$port")"
addresses[${own_id:-0}]=127.0.0.1:$port # its own Service may have no endpoint yet
leader=${addresses[$leader_id]}
[[ $leader ]]
}
remove_role() {
local node own=() has_broker
while read -r -a node; do
[[ ${node[1]} = *,meta,* && -z ${own[0]} ]] && engine_port=${node[2]}
[[ ${node[0]} = "$own_id" ]] && own=("${node[@]}")
[[ ${node[1]} = *,broker,* && ${node[1]} = *,engine,* ]] && has_broker=1
done <<<"$(call NodeList "" "$leader" | list_nodes)"
[[ ${own[0]} ]] || return
[[ $has_broker && (${own[1]} = ,meta,engine, || ${own[1]} = ,engine,meta,) ]] || return 0
call RegisterNode "$(encode_field "${only_meta[@]}" "${own[@]:3}")" "$leader" | grep -aq 'grpc-status: *0' &&
echo "engine role: removed from this member's registration, so new topics go to the broker"
return 1
}
is_port_open() {
true 2>/dev/null <"/dev/tcp/127.0.0.1/$1"
}
follow_start() {
local deadline=$((SECONDS + 2))
until [[ $is_registered ]] || ((SECONDS >= deadline)); do
is_port_open "$engine_port" && is_registered=1
remove_role
read -r -t 0.01 -u 3
done
}
check() {
find_leader || return
case $({ read_key placement-center-messages "$leader" || echo failed; } | grep -aoE 'on-broker|failed') in
"") return 0 ;;
*failed) return 1 ;;
esac
remove_role && [[ $is_registered ]] && return
[[ $engine_port ]] && follow_start
return 1
}
watch() {
local own_id leader engine_port is_registered seconds
export LC_ALL=C
exec 3<> <(:) # a read from this pipe only waits
until is_port_open "$port"; do read -r -t 0.05 -u 3; done
SECONDS=0
while :; do
if check; then seconds=10; elif ((SECONDS < 60)); then seconds=0.1; else seconds=2; fi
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
call() {
local message addresses=("${@:3}")
read -r -a message <<<"$2"
print_frame "${message[@]}" |
curl -q -gs -m 2 --noproxy '*' -H content-type:application/grpc-web --data-binary @- \
"${addresses[@]/%//meta.service.common.MetaServiceService/$1}"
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
-e '"(last_applied|purged)":\{[^}]*\},"index":[0-9]+' \
-e '"[0-9]+":\{[^{}]*"rpc_addr":"[[:alnum:][][][:alnum:].:-]*'
}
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
"\"$own_id\":"* | '"current_leader"'*) ;;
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
for group in $groups; do serve_fifo "$group" $((tick % 2)); done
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
    "node-list.sh": r"""
read_number() {
((position + 8 <= end)) && [[ ${bytes[*]:position+2:6} = "0 0 0 0 0 0" ]] &&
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
local count roles=, after_roles id
read_number || return
for ((count = number; count; count--)); do
read_string && roles+=$text, || return
done
after_roles=$position
skip_strings 11 && read_number && id=$number && skip_strings 3 && read_string || return
((position += 16))
read_number && skip_strings "$number" && ((position == end)) && [[ $text =~ :([0-9]+)$ ]] &&
echo "$id $roles ${BASH_REMATCH[1]} ${bytes[*]:after_roles:end-after_roles}"
}
list_nodes() {
local bytes position=5 end number text
read -r -d '' -a bytes <<<"$(od -An -v -tu1 -N 65536)"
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
    "volume-guard.sh": r"""
data=$1 permit=$2
shift 2
for file in "$permit" "$data"/*; do
[[ -e $file && $file != */lost+found ]] && exec "$@"
done
echo "volume guard: the broker does not start, because its volume is empty. Run the broker playbook."
exit 78
""",
}
