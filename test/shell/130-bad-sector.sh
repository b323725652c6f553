#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A sector of the log that cannot be read until it is written (dm-dust). In one copy of the
# superblock it costs nothing where the rest says who is right; else the activation is refused.
# long
# subjects: log scrub
. "$(dirname "$(realpath "${BASH_SOURCE[0]}")")/lib/one.sh"
disk under 4M
disk leg0 16M
disk leg1 16M
dmsetup create cmt-log --table "0 8192 dust $(majmin $under) 0 4096"
log=/dev/mapper/cmt-log copy0=1008 copy1=992
dust() { dmsetup message cmt-log 0 "$@"; }
bad() { # bad BLOCK...: these and no others
	dust clearbadblocks > /dev/null
	for block; do dust addbadblock $block; done
}
pre="$(preflight_of cmt-130 "$(majmin $log)") len_sect=32768 region_size_sect=1024"
passes() { answers "$pre" ok; }
is_refused() { answers "$pre" "error -5 *cannot be read: Input/output error"; }
dust enable
daemon_start
t=$(table_ours cmt-130 $log 1024 $leg0 $leg1)

bad $copy0; is_refused	# no header: that copy may name a node that runs
bad
mirror_make cmt "$t"
wait_synced cmt
dd if=/dev/urandom of=/dev/mapper/cmt bs=4k count=1 oflag=direct status=none
dd if=$under of=$T/crash.img bs=1M iflag=direct status=none
mirror_remove cmt
bad $copy0; passes
bad $copy1; passes
bad $copy0 $copy1; is_refused
bad 0; is_refused

# The header of the crash, and behind it the superblocks of a later activation.
bad
mirror_make cmt "$t"
mirror_remove cmt
dd if=$T/crash.img of=$under bs=4k count=1 oflag=direct status=none
bad $copy0; is_refused
bad $copy1; is_refused

for block in $copy0 $copy1; do
	dd if=$T/crash.img of=$under bs=1M oflag=direct status=none
	dd if=/dev/urandom of=$leg1 bs=4k count=1 oflag=direct status=none
	echo planted | dd of=$leg1 bs=1 seek=$((9 << 20)) conv=notrunc,fsync status=none
	bad $block
	cmirror-logdump verify $log > $T/out || :
	grep -q 'the next activation rewrites it' $T/out || die "verify: $(cat $T/out)"
	as_after_reboot
	passes
	mirror_make cmt "$t"
	wait_synced cmt
	cmirror-logdump verify $log
	mirror_remove cmt
	cmp -n 4096 $leg0 $leg1 || die "the written region was not copied"
	[ "$(dd if=$leg1 bs=1 skip=$((9 << 20)) count=7 status=none)" = planted ] ||
		die "a clean region was copied"
done
