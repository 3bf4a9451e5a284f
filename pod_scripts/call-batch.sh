# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Sends many small gRPC requests over one connection, and decodes the protobuf replies.
#
# Messages are in the form of record-stream.sh.

folder=/dev/shm/lost-writes.$HOSTNAME # curl reads the requests from files

# Appends a protobuf field to "message". Arguments: the field's number and its bytes, fewer than 2 MiB.
append_bytes() {
  local length header
  printf -v _ %s%n "$2" length
  ((length /= 3))
  printf -v header ' %02x' $(($1 * 8 + 2)) \
    $((length % 128 + 128)) $((length / 128 % 128 + 128)) $((length >> 14))
  message+=$header$2
}

# Appends a protobuf field to "message". Arguments: the field's number and its value.
append_number() {
  local value=$2 codes=($(($1 * 8))) field
  for (( ; value >= 128; value >>= 7)); do codes+=($((value % 128 + 128))); done
  printf -v field ' %02x' "${codes[@]}" "$value"
  message+=$field
}

# Moves this many bytes from the reply to "bytes".
take_bytes() {
  (($1)) || { bytes= && return; }
  (($1 > 0 && $1 < 1048576)) && fill_buffer "$1" || return
  bytes=${buffer:0:3*$1} buffer=${buffer:3*$1}
  ((remaining -= $1, 1))
}

# Moves a protobuf number from the reply to "number".
take_number() {
  local bits bytes
  for ((number = bits = 0; bits < 63; bits += 7)); do
    take_bytes 1 || return
    ((number |= (16#${bytes:1} & 127) << bits, 16#${bytes:1} < 128)) && return
  done
  return 1
}

# Moves this many bytes from the reply to the array "fields", by field number. No field may repeat.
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

# Reads one reply, and runs a command that must take its "remaining" bytes. Fails unless the status is OK.
read_reply() {
  local remaining bytes
  take_bytes 5 && [[ $bytes = " 00"* ]] && remaining=$((16#${bytes// /})) && "$@" || return
  take_bytes 5 && [[ $bytes = " 80"* ]] && take_bytes $((16#${bytes// /} & 65535)) &&
    [[ $bytes = *" 73 74 61 74 75 73 3a 30"* ]] # "status:0"
}

# Sends each message of the array "requests", and runs a command for its reply, with the request's index.
# Arguments: SERVICE/METHOD, the address and the command. A failed call has no reply and shifts the later
# ones, so the caller must discard all results if this function fails.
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
