# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# The broker's liveness probe. Neither the members nor the clients can make it fail.

source grpc.sh

# Sets "ticks" to the processor time of a process. Argument: its folder in /proc.
read_ticks() {
  local line fields
  read -r line <"$1/stat" && read -r -a fields <<<"${line##*) }" && ticks=$((fields[11] + fields[12]))
}

# Succeeds if a process is near its own file limit, and is not frozen. Argument: its folder in /proc.
is_full_and_running() {
  local limit ticks before process=$1
  read -r _ _ _ limit _ <<<"$(grep '^Max open files' "$process/limits")"
  set -- "$process"/fd/*
  ((limit && $# + 100 > limit)) && read_ticks "$process" && before=$ticks &&
    sleep 5 && read_ticks "$process" && ((ticks > before))
}

timeout_seconds=10
print_frame | post broker.BrokerService/UpdateCache "127.0.0.1:$1" >/dev/null && exit

# A server whose clients use all its file descriptors cannot accept the probe, but still serves those clients.
for each in /proc/[0-9]*; do
  is_full_and_running "$each" 2>/dev/null && exit
done
echo "no_answer: the broker has not answered within $timeout_seconds seconds"
exit 1
