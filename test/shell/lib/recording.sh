# shellcheck shell=bash disable=SC2154
# SPDX-License-Identifier: GPL-2.0-only
# Recordings of what the releases have stored, which test/releases/record makes. Sourced after
# outage.sh. A recording has:
#
#	disk-?, pool-?/LUN	the rig's disks, or the LUNs of its arrays, after a power cut
#	state-NODE/		/var/lib/cmirror of that node
#	lvs/LV			the model of vg/LV: its contents after every acknowledged write
#	torn			"LV BLOCK" for each write that was in flight
#
# Each block of 4 KiB repeats its LV, a word and its number. That compresses well, and still shows a
# block that is outdated or in the wrong place.

recordings=$RIG_SRC/test/releases/data
recording=$RIG_DIR/mem/recording

# --- contents --------------------------------------------------------------------------------

# shellcheck disable=SC2028 # the escape is for Perl
stamp_command() { # stamp_command LV WORD FIRST_BLOCK COUNT
	echo "perl -e 'print substr(qq($1 $2 \$_\\n) x 512, 0, 4096) for $3 .. $(($3 + $4 - 1))'"
}
write_command() { # write_command LV WORD FIRST_BLOCK COUNT
	echo "$(stamp_command "$@") | dd of=/dev/vg/$1 bs=$(($4 < 256 ? 4 * $4 : 1024))k \
		seek=$((4 * $3))k iflag=fullblock oflag=direct,seek_bytes conv=nocreat,fsync \
		status=none"
}

model_write() { # model_write LV WORD FIRST_BLOCK COUNT
	sh -c "$(stamp_command "$@")" |
		dd of="$recording/lvs/$1" bs=4k seek="$3" iflag=fullblock conv=notrunc status=none
}
model_copy() { cp "$recording/lvs/$1" "$recording/lvs/$2"; }

blocks_write() { # blocks_write NODE LV WORD FIRST_BLOCK COUNT
	on "$1" "$(write_command "${@:2}")"
	model_write "${@:2}"
}

# contents_check NODES LV [DEVICE]: it equals its model, byte for byte.
contents_check() {
	local sum
	sum=$(cksum < "$recording/lvs/$2")
	on_each "$1" "set -o pipefail
		dd if=${3:-/dev/vg/$2} bs=1M iflag=direct status=none | cksum | grep -qx '$sum'" ||
		check_say "${3:-vg/$2} does not have the data that was written"
}

torn_blocks() { sed -n "s/^$1 //p" "$recording/torn"; }

# torn_settle LV [DEVICE]: a write in flight may or may not have happened. The model gets what node
# 1 reads, if that is one of the two.
torn_settle() {
	local block word
	for block in $(torn_blocks "$1"); do
		word=$(on 1 "dd if=${2:-/dev/vg/$1} bs=4k skip=$block count=1 iflag=direct \
			status=none | awk 'NR == 1 { print \$2 }'")
		[[ $word == @(acknowledged|torn) ]] || die "block $block of vg/$1 has '$word'"
		model_write "$1" "$word" "$block" 1
	done
}

# legs_differ LV: each write in flight is on exactly one disk.
legs_differ() {
	local block blocks
	blocks=$(torn_blocks "$1")
	for block in ${blocks:?}; do
		[ "$(grep -lF "$1 torn $block" "$RIG_DIR"/mem/disk-? | wc -l)" = 1 ] ||
			check_say "the legs of vg/$1 do not differ in block $block" || return
	done
}

# mirror_check LV: it becomes whole, with equal legs and the right data on every node.
mirror_check() {
	local n
	for n in $(rig_live); do wait_sync "vg/$1" 60 "$n"; done
	contents_check "$(rig_live)" "$1"
	check_legs "vg/$1"
}

# arrays_return MIN_KIB MAX_KIB "ARRAY..." LV...: the mirrors heal by a copy of such a size. A full
# copy would hide a log that was not understood.
arrays_return() {
	local array lv kib=0
	resync_compare 0
	for array in $3; do kib=$((kib - $(array_written_kib "$array"))); done
	for array in $3; do array_restore "$array"; done
	for lv in "${@:4}"; do
		legs_wait 'current current' "vg/$lv"
		mirror_check "$lv"
	done
	wait_for 60 "clean metadata" metadata_is_clean
	for array in $3; do kib=$((kib + $(array_written_kib "$array"))); done
	((kib > $1 && kib < $2)) || die "$kib KiB were copied to the stale legs"
	resync_compare 1
}

# --- disks and nodes -------------------------------------------------------------------------

# The logs name the machines that have used them.
machine_ids_set() { on_all 'echo "recorded-$RIG_NODE" | md5sum | cut -c1-32 > /etc/machine-id'; }

# releases_with NAME: the commits that have this recording. CM_PARTS selects some of them.
releases_with() {
	echo "${CM_PARTS:-$(awk "!/^#/ && /[\t ]$1( |\$)/ { print \$1 }" "$recordings/../list")}"
}

# For cmirror, the nodes have then just booted, with an empty /var/lib/cmirror.
nodes_forget() {
	on_all 'for daemon in clvmd csnapd cmirrord; do
			pkill -o -x $daemon
			while pgrep -x $daemon > /dev/null; do sleep 0.1; done
		done
		rm -rf /run/cmirror && find /var/lib/cmirror -mindepth 1 -delete'
}

# recording_load COMMIT NAME: onto disks that no node uses. arrays_start continues from there.
recording_load() {
	local file n
	echo "== $1 $2"
	nodes_forget
	rm -rf "$recording"
	mkdir "$recording"
	tar -C "$recording" -xJmf "$recordings/$1-$2.tar.xz"
	# The nodes have these files open, so they are overwritten in place.
	for file in $(env -C "$recording" find . -name 'disk-?' -o -path './pool-?/?'); do
		cp --sparse=always "$recording/$file" "$RIG_DIR/mem/$file"
	done
	machine_ids_set
	on_all 'cp -rT /host/mem/recording/state-$RIG_NODE /var/lib/cmirror'
}

# recording_close ARRAY...: plain LVM can take the mirrors over, and the disks are unused again.
recording_close() {
	check_handover
	on_all "vgchange -qq -an vg && vgchange -qq --lock-stop vg && dmsetup remove --retry $*"
	nodes_forget
}
