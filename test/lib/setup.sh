# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Runs cmirrorctl setup against a stand-in for ssh, which gives made-up facts and runs nothing.
# shellcheck disable=SC2016,SC2034 # the variables are jq's, or the caller's
data=$CM_TOP_SRCDIR/test/build/data/setup
SETUP_NODES=$(mktemp -d)
trap 'rm -rf "$SETUP_NODES"' EXIT
SETUP_KEPT=$(< "$data/agent.kept")$'\n'
# The made-up names must not reach a name server.
export SETUP_NODES SETUP_KEPT PATH=$data:$PATH RES_OPTIONS=attempts:0

# nodes [FILTER]: fresh nodes, changed by this jq filter. $n is the node's number.
nodes() {
	rm -f "$SETUP_NODES"/*
	jq -ncf <(cat "$data/nodes.jq"; echo "range(1; 6) as \$n | node(\$n) | ${1:-.}") \
		> "$SETUP_NODES/facts" || echo "Bail out! $1"
}

# setup PLAN SED [OPTION]: with the plan changed by that script.
setup() {
	said=$(sed "$2" "$data/$1.plan" | "$CM_TOP_BUILDDIR/tools/cmirrorctl" setup "${@:3}" - 2>&1)
	status=$?
}

# refuses FILTER PLAN SED PATTERN
refuses() {
	nodes "$1"
	setup "$2" "$3"
	like "refused: $4" "$status $(tr '\n' ' ' <<< "$said")" "^1 .*$4.* nothing was changed \$"
	is 'before any change' "$(grep -sE 'systemctl -q (stop|start)|mv ' "$SETUP_NODES/log")" ''
}

# changes FILTER PLAN SED: $steps are the lines of a dry run, without those of files.
changes() {
	nodes "$1"
	setup "$2" "$3" --dry-run
	steps=$(grep -v '^ ' <<< "$said")
}
