# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Starts the broker, unless its volume is empty although the broker has run before.
#
# Kubernetes replaces a deleted PVC with an empty one. A broker on that volume would acknowledge messages that
# subscribers then skip. The broker playbook supplies the permit file for a start that is meant to be empty.

data=$1 permit=$2
shift 2

for file in "$permit" "$data"/*; do
  [[ -e $file && $file != */lost+found ]] && exec "$@"
done
echo "volume guard: the broker does not start, because its volume is empty. Run the broker playbook."
exit 78
