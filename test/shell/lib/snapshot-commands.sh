# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Commands on snapshots of vg/data. Sourced first.
. "$RIG_SRC/test/shell/lib/aux.sh"

steps_failed=0

# step COMMAND...: a failure ends the step, and fails the test at steps_end.
step() {
	"$@" &
	if wait $!; then echo "part: ok $*"; else echo "part: FAILED $*"; steps_failed=1; fi
}
steps_end() { return $steps_failed; }

# stamp NODE TEXT: writes the first block of the origin.
stamp() { on "$1" "echo $2 | dd of=/dev/vg/data bs=4k conv=sync oflag=direct status=none"; }
# holds LV TEXT: on all nodes.
holds() { on_all "dd if=/dev/vg/$1 bs=4k count=1 iflag=direct status=none | grep -aqx $2"; }
# overwrite NODE KIB: from the start of the origin.
overwrite() { on "$1" dd if=/dev/zero of=/dev/vg/data bs="$2k" count=1 oflag=direct status=none; }

lvs_are() {
	local got
	got=$(on 1 lvs --noheadings -o lv_name vg | xargs)
	[ "$got" = "$*" ] || die "the LVs are: $got"
}
