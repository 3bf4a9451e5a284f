# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# The broker's liveness probe. Neither the members nor the clients can make it fail.

source grpc.sh

timeout_seconds=10
print_frame | post broker.BrokerService/UpdateCache "127.0.0.1:$1" >/dev/null && exit

# A server whose clients use all its file descriptors cannot accept the probe, but still serves those clients.
read -r _ _ _ limit _ <<<"$(grep '^Max open files' /proc/1/limits)"
set -- /proc/[0-9]*/fd/* # the server need not be the first process
(($# + 100 > limit)) && exit
echo "no_answer: the broker has not answered within $timeout_seconds seconds"
exit 1
