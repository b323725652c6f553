# shellcheck shell=bash disable=SC2034,SC2153
# SPDX-License-Identifier: GPL-2.0-only
# For the scripts record-*.sh, whose nodes run the release $RELEASE. They fill the directory
# $RECORDING, as test/shell/lib/recording.sh describes. Sourced last.
. "$RIG_SRC/test/shell/lib/recording.sh"

pv=/dev/mapper
recording=$RECORDING
mkdir "$recording/lvs"
: > "$recording/torn"
machine_ids_set

# What a recording dates is long past for every run of the tests, and so does not age any further.
on_all date -us 2020-01-01 > /dev/null

is_since() { git -C "$RIG_SRC" merge-base --is-ancestor "$1" "$RELEASE"; } # is_since COMMIT

# lv_create NAME MIB OPTION_OR_PV...: it is in sync, and full of the word "old".
lv_create() {
	on 1 lvcreate -y -L "$2M" -n "$1" vg "${@:3}"
	[ "$(get_lv 1 "vg/$1" segtype)" = linear ] || wait_sync "vg/$1"
	blocks_write 1 "$1" old 0 $(($2 * 256))
}

# snapshot_create NODE ORIGIN NAME OPTION_OR_PV...
snapshot_create() {
	on "$1" lvcreate -s -n "$3" "vg/$2" "${@:4}"
	model_copy "$2" "$3"
}

write_hangs() { on "$1" "pgrep -r D -f '^dd of=/dev/vg/$2 '"; } # write_hangs NODE LV

# writes_tear LV LEG LEG: each node writes to a region of its own. The last write of node 1 never
# reaches the first LEG, nor that of node 2 the second, so both are in flight at the power cut.
writes_tear() {
	local n legs=("$@")
	# These come first, because a copy to a snapshot would wait for a suspended leg.
	for n in 1 2; do blocks_write $n "$1" acknowledged $((n * 256)) 16; done
	for n in 1 2; do
		bg $n "tear-$1-$n" "dmsetup suspend --noflush --nolockfs vg-$1_mimage_${legs[n]} &&
			$(write_command "$1" torn $((n * 256)) 1)"
		echo "$1 $((n * 256))" >> "$recording/torn"
	done
	for n in 1 2; do wait_for 30 "the write of node $n" write_hangs $n "$1"; done
}

# legs_tear LV: each of two legs gets a write that the other lacks, from another node. Recovery
# therefore needs the dirty bits of both nodes.
legs_tear() {
	writes_tear "$1" 1 0
	wait_for 30 "different legs of $1" legs_differ "$1"
}

# Ends a recording.
power_cut() {
	local n
	trap - EXIT
	for n in $(rig_live); do pause "$n"; done
	for n in $(rig_live); do crash "$n"; done
	env -C "$RIG_DIR/mem" find . -maxdepth 2 \
		\( -name 'disk-?' -o -name 'state-?' -o -path './pool-?/[12]' \) \
		-exec cp -a --parents --sparse=always -t "$recording" {} +
}
