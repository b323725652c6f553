#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Random and sequential reads leave a slow leg, health warns, and both end when the leg recovers.
# long
# subjects: arrays module
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"

leg() { on 1 cmirrorctl status --json vg/data | jq ".mirrors[0].legs[$1].$2"; }
# reads_of LEG PATTERN: how many of 1000 reads it serves.
reads_of() {
	local before
	before=$(leg "$1" reads)
	on 1 fio --name=r --filename=/dev/vg/data --rw="$2" --direct=1 --number_ios=1000 \
		> /dev/null || return
	echo $(($(leg "$1" reads) - before))
}
is_shared() { [ "$(reads_of "$1" randread)" -gt 250 ]; }
is_avoided() { [ "$(reads_of "$1" "$2")" -lt 20 ]; }
is_trusted() { is_shared "$1" && [ "$(leg "$1" slow)" = false ]; }
# verdict_is PATTERN: what the module says of leg 0 after further reads.
verdict_is() { reads_of 0 randread > /dev/null && on 1 cat /proc/cmirror | has " leg=0 .* $1"; }

outage_mirror 32M
names=(a b)
# The delay must be over four times what the other leg takes on a busy machine.
for pattern in read randread; do
	for nr in 0 1; do
		array=${names[nr]}
		array_target "$array" "delay /dev/ubd$array $array_offset 80" 1
		reads_of $nr $pattern
		is_avoided $nr $pattern || die "$pattern stays on the slow leg $nr"
		if [ $pattern = randread ]; then
			[ "$(leg $nr slow)" = true ]
			{ on 1 cmirrorctl health || :; } | has "WARNING.*leg $nr .* is slow"
		fi
		array_restore "$array" 1
		wait_for 30 "reads of the recovered leg" is_shared $nr
		on 1 cmirrorctl health
	done
done

echo "== only later reads confirm that a leg is slow"
wait_for 30 "a leg that is not slow" is_trusted 0
array_target a "delay /dev/ubda $array_offset 40" 1
on 1 'fio --name=r --filename=/dev/vg/data --rw=randread --direct=1 --number_ios=200 > /dev/null
	cat /proc/cmirror' | has ' leg=0 .* slow=1 newly_slow=1 '
wait_for 30 "the confirmation" verdict_is 'slow=1 writes='
array_restore a 1

echo "== reads that take less than the writes of both legs are no fault of their leg"
# A busy machine can make a leg slow by a margin too small for a warning.
wait_for 30 "a leg that is not slow" is_trusted 0
array_target a "delay /dev/ubda $array_offset 40 /dev/ubda $array_offset 2000" 1
array_target b "delay /dev/ubdb $array_offset 0 /dev/ubdb $array_offset 2000" 1
bg 1 writer 'dd if=/dev/zero of=/dev/vg/data bs=4k count=500 oflag=direct status=none &
	until [ -e /run/calm ]; do sleep 1; done
	kill $!; wait'
# udev reads the mirror after that, and a leg with a pending read would be passed over.
on 1 'dd if=/dev/zero of=/dev/vg/data bs=4k count=3 oflag=direct status=none && udevadm settle'
[ "$(reads_of 0 randread)" -gt 20 ] || die "leg 0 is avoided: $(on 1 cat /proc/cmirror)"
[ "$(leg 0 slow)" = false ]
on 1 touch /run/calm
bg_wait writer
wait_for 30 "the verdict without writes" is_avoided 0 randread
for array in a b; do array_restore $array 1; done
arrays_remove
