# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Checks a volume without writing to it. A write could hang, and would show up in backups.

# Prints why the server cannot write to this folder; nothing if it can, or if that is unknown.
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
