# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Decodes a reply that streams one bincode record in each frame.
#
# Records stay in the form that od prints, " 0a" for each byte, so a client's text never reaches the shell.

to_hex() {
  od -An -v -tx1 -w256
}

# Makes "buffer" at least this many bytes long.
fill_buffer() {
  local line
  until [[ ${buffer:3*$1-1:1} ]]; do
    read -r -N 769 line # without -N, Bash reads a pipe one byte at a time
    [[ $line ]] || return
    buffer+=${line%$'\n'}
  done
}

# Drops this many bytes, without keeping them in memory.
discard_bytes() {
  local missing
  printf -v _ %s%n "$buffer" missing
  for ((missing = $1 - missing / 3; missing > 0; missing -= 256)); do
    read -r -N 769 buffer || [[ $buffer ]] || return
  done
  buffer=${buffer%$'\n'} && buffer=${buffer:768+3*missing}
}

# Reads what to_hex prints, and runs the command for each record. Its arguments are the record, and the record
# with its protobuf length in front. "size" is the length of the entire field.
# Fails unless the reply ends with the status OK. A record of 1 MiB or more is counted in "skipped" instead.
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
    # The record follows the field's number and a length of one to three bytes.
    field=${buffer:18:3*size-3} buffer=${buffer:3*size+15}
    "$1" "${field:3*(size < 130 ? 1 : size < 16387 ? 2 : 3)}" "$field"
  done
  return 1
}
