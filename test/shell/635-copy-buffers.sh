#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The policy and the tags that have the module copy buffers reach new and running mirrors.
# long
# subjects: module policy
# rig: pair-arrays --size 64M --module all
. "$RIG_SRC/test/shell/lib/policy.sh"

copies() { on_all "grep -q copy_buffers=$1 /proc/cmirror"; }
follows() {
	on 1 "${@:2}" > /dev/null
	wait_for 30 "copy_buffers=$1 after ${*:2}" copies "$1"
}

arrays_vg a b
on 1 lvcreate -qq -y -m1 -L8M -n data vg
wait_sync vg/data
copies 0
policy_is .copy_buffers false
follows 1 cmirrorctl policy vg --mirrors 1
policy_is .copy_buffers true
on 2 'lvchange -an vg/data && lvchange -asy vg/data'
copies 1
fill 1 data copied
holds 2 data copied
follows 0 cmirrorctl policy vg --copy-buffers no
follows 1 lvchange --addtag cmirror_copy_buffers=yes vg/data
follows 0 lvchange --deltag cmirror_copy_buffers=yes vg/data
follows 1 cmirrorctl policy vg --copy-buffers default
fails on 1 cmirrorctl policy vg --copy-buffers maybe
check_legs vg/data
arrays_remove
