#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A core log: no device, everything is copied at each activation.
# long
# subjects: log
. "$(dirname "$(realpath "${BASH_SOURCE[0]}")")/lib/one.sh"
disk leg0 16M
disk leg1 16M
fill $leg0
daemon_start

is_asked() { question=$(cmirrorctl dump | grep -oP '^marks_ask=\K[1-9].*'); }
# The resume waits until clvmd says that no leg has a stale mark.
activate() {
	mirror_make cmt "$(table_ours cmt-115 core 1024 $leg0 $leg1)" &
	until_true 20 "the question for the stale marks" is_asked
	answers "legs-marked uuid=cmt-115 ask=$question legs=0 offline=0" ok
	wait $!
}
activate
wait_synced cmt
legs_equal $leg0 $leg1
mirror_remove cmt
fill $leg1
activate
wait_synced cmt
legs_equal $leg0 $leg1
