# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Starts the server, unless its volume is empty and no playbook has permitted that.
#
# Kubernetes replaces a deleted PVC with an empty one. A broker on that volume would acknowledge messages that
# subscribers then skip. A member would vote without its data, or bootstrap a second cluster.
# The permit is a file with any content. A member's file is empty until a playbook has seen the new pod.
#
# A joining member's permit lists its peers as HOST/PORT. A network plugin may admit a new pod only after some
# seconds, and a server that reaches no peer at its first attempt bootstraps a second cluster.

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
