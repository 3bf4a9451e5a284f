# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Decodes a NodeList reply of RobustMQ 0.4.10 and 0.4.11.
#
# Each record is bincode: roles, 11 listener addresses, id, 4 addresses, 2 times and data folders. A 64-bit
# little-endian count precedes each string and list. The readers share the variables of list_nodes.

# Sets "number". Fails at the record's end, and for numbers that need more than 16 bits.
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

# Sets "text". Fails unless it is a plain name or address.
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

# Reads a reply, and prints a line for each record that has the known format: the id, the roles between commas,
# the storage engine's port and, for a member with the role "engine", the bytes that follow the roles.
# The optional argument is a pattern for the start of a record, as od prints it. Earlier records are skipped.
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
