# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# A member's liveness probe. It fails only if a restart helps, and never asks a peer.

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
