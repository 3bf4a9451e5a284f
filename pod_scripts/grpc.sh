# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Calls the server through gRPC-Web. A message is a list of decimal bytes, because a variable cannot contain NUL.

# Prints a length-prefixed protobuf field with the number 1. Arguments: its bytes, fewer than 16,384.
encode_field() {
  if (($# < 128)); then echo 10 $# "$@"; else echo 10 $(($# % 128 + 128)) $(($# / 128)) "$@"; fi
}

# Prints a gRPC-Web frame. Arguments: the message's bytes.
print_frame() {
  local frame
  printf -v frame '\\x%02x' 0 0 0 $(($# / 256)) $(($# % 256)) "$@"
  printf %b "$frame"
}

is_port_open() {
  true 2>/dev/null <"/dev/tcp/127.0.0.1/$1"
}

# Sends the frame on standard input, and prints the replies. Arguments: SERVICE/METHOD and the addresses.
# The caller's "timeout_seconds" applies to each address. The rate limit bounds the size of an endless reply.
post() {
  local addresses=("${@:2}")
  curl -q -gs -m "${timeout_seconds:-2}" --limit-rate 4M --noproxy '*' \
    -H content-type:application/grpc-web --data-binary @- "${addresses[@]/%//$1}"
}

# Prints the members' replies. Arguments: the method, the request message as one word, and the addresses.
call() {
  local message
  read -r -a message <<<"$2"
  print_frame "${message[@]}" | post "meta.service.common.MetaServiceService/$1" "${@:3}"
}

# Prints the reply that has a key's value. Arguments: the key and the address.
read_key() {
  local index=0 codes=()
  while [[ ${1:index} ]]; do
    printf -v "codes[index]" %d "'${1:index}"
    ((index++))
  done
  call Get "$(encode_field "${codes[@]}")" "$2"
}

# Prints the fields that matter from the raft status at these addresses, one on each line.
read_status() {
  call ClusterStatus "" "$@" | grep -aoE -e '"[a-z]+_[0-9]+"' -e '"(id|current_leader)":[0-9]+' \
    -e '"(last_applied|purged)":\{[^}]*\},"index":[0-9]+' -e '"running_state":\{"Err' \
    -e '"[0-9]+":\{[^{}]*"rpc_addr":"[[:alnum:][][][:alnum:].:-]*'
}
