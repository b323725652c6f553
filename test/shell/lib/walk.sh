# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Prepares the random walk (doc/internals/walk.md). Sourced first.
. "$RIG_SRC/test/shell/lib/arrays.sh"

"${CC:-cc}" -O2 -D_GNU_SOURCE -o "$RIG_DIR/blockio" "$RIG_SRC/test/walk/blockio.c"
if [ "$RIG_SAN" = 0 ]; then
	arrays_vg a b c d
else
	for array in a b c; do san_luns_add $array 2; done
	arrays_vg {a,b,c}{,2}
fi
on 1 vgchange -qq -s 1M vg

walk() { python3 -B "$RIG_SRC/test/walk/walk.py" "$@"; }

# walk_random STEPS [OPTION...]: a whole test, which the environment can override.
walk_random() {
	local script
	read -ra script <<< "${CM_SCRIPT-}"
	walk --seed "${CM_SEED:-$SRANDOM}" --steps "${CM_STEPS:-$1}" "${@:2}" \
		--script "${script[@]}" || {
		on_all timeout 10 cmirrorctl status || :
		exit 1
	}
	walk_finish
}

walk_finish() {
	local n
	for n in $(rig_live); do on "$n" vgchange -qq -an vg; done
	# A PV that was removed while it was missing keeps its metadata, of which LVM warns.
	on "$(first_node)" "vgs vg 2>&1 | grep -oP 'outdated PV \K/\S+' | sort -u |
		xargs -r wipefs -qa"
	arrays_remove
}
