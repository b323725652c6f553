#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# record-plans.sh RELEASE_DIR: the plans of cmirrorctl setup from that release's tests, and one that
# its questions have written. Its stand-in for ssh supplies the nodes.
set -eu -o pipefail
data=$1/source/test/build/data/setup
SETUP_NODES=$(mktemp -d)
trap 'rm -rf "$SETUP_NODES"' EXIT
export SETUP_NODES PATH=$data:$PATH

cp "$data"/{agent,sites}.plan "$RECORDING"
jq -ncf <(cat "$data/nodes.jq"; echo 'node(range(1; 6))') > "$SETUP_NODES/facts"
printf '%s\n' alpha '' 'node-1 node-2 node-3' '1 3' '' '' s3cret ip=bmc{1..3} '' 400M '' |
	env -C "$RECORDING" script -qeE never /dev/null \
		-c "$1/build/tools/cmirrorctl setup --dry-run" > /dev/null
