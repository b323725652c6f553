#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Every mirror copies buffers without a policy. The setting and the tags that end this reach new and
# running mirrors.
# long
# subjects: module policy
# rig: pair-arrays --size 64M
. "$RIG_SRC/test/shell/lib/policy.sh"

# copies 0|1 [NODES]: that is the setting of every mirror target there.
copies() {
	on_each "${2:-$(rig_live)}" \
		"[ \"\$(grep -o 'copy_buffers=.' /proc/cmirror | sort -u)\" = copy_buffers=$1 ]"
}
follows() {
	on 1 "${@:2}" > /dev/null
	wait_for 30 "copy_buffers=$1 after ${*:2}" copies "$1"
}

arrays_vg a b
on 1 lvcreate -qq -y -m1 -L8M -n data vg
wait_sync vg/data
copies 1
policy_is .copy_buffers true
on 1 'lvchange -aey vg/data && lvcreate -qq -y -s -m1 -L4M -n snap vg/data'
copies 1 1
on 1 'lvremove -qq -f vg/snap && lvchange -an vg/data && lvchange -asy vg/data'
fill 1 data copied
holds 2 data copied
follows 0 cmirrorctl policy vg --copy-buffers no
policy_is .copy_buffers false
on 2 'lvchange -an vg/data && lvchange -asy vg/data'
copies 0
follows 1 lvchange --addtag cmirror_copy_buffers=yes vg/data
follows 0 lvchange --deltag cmirror_copy_buffers=yes vg/data
follows 1 cmirrorctl policy vg --copy-buffers default
follows 0 lvchange --addtag cmirror_copy_buffers=no vg/data
fails on 1 cmirrorctl policy vg --copy-buffers maybe
check_legs vg/data
arrays_remove
