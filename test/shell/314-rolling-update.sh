#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Nodes are updated one after the other while all of them write, and one is taken back: no error,
# nothing lost; what the new protocol has rests until all speak it.
# long
# subjects: releases
. "$RIG_SRC/test/shell/lib/aux.sh"
log_format 1
older=/usr/local/lib/cmirror-older

# As by a package: a daemon ends and another one starts, with the mirror active.
replace() { # replace NODE DAEMON PATH
	on "$1" "kill \$(pgrep -x $2); until ! pgrep -x $2 > /dev/null; do sleep 0.1; done; $3"
}
update() { # update NODE: to the release under test
	replace "$1" cmirrord cmirrord
	on "$1" "[ ! -e $older/clvmd ]" || replace "$1" clvmd clvmd
}
take_back() {
	replace "$1" cmirrord $older/cmirrord
	on "$1" "[ ! -e $older/clvmd ]" || replace "$1" clvmd $older/clvmd
}
# The older release may not name its protocol.
speaks() { [ "$(get_status "$1" protocol)" = "$2" ]; }
all_speak() { # all_speak VERSION NODE...
	local n version=$1
	shift
	for n; do wait_for 20 "protocol $version on node $n" speaks "$n" "$version"; done
}

for n in 1 2 3; do take_back $n; done
wait_for 30 "activation on all nodes" eval 'on 1 lvs vg > /dev/null'
mirror data 48M -R 64k
check_active vg/data "1 2 3"
wait_sync vg/data
writers_start /dev/vg/data 70 2048 50 "1 2"
writers_start /dev/vg/data 25 2048 50 3
sleep 3
update 1
all_speak 1 1
sleep 5
update 2
all_speak 1 1 2
sleep 5
update 3
all_speak 6 1 2 3
sleep 5
take_back 2
all_speak 1 1 3
on 1 cmirrorctl status | has '^A node has an older release: protocol 1'
# a member of the new release lets a node in while one of the old is there
writers_wait 60 3
on 3 lvchange -aln vg/data
on 3 lvchange -aly vg/data
update 2
all_speak 6 1 2 3
writers_wait 60 "1 2"
for n in 1 2 3; do wait_sync vg/data 60 "$n"; done
for n in 1 2 3; do writers_check "$n" /dev/vg/data; done
# what the old release has activated can be changed, and has the legs of the new one then
on 2 lvextend -L+8M vg/data
wait_sync vg/data
check_active vg/data "1 2 3"
for n in 1 2 3; do
	[ "$(on "$n" dmsetup info -c --noheadings -o uuid | grep -c -e '-cm$')" = 2 ] ||
		die "node $n: the legs are not hidden from stock lvm"
done
check_legs vg/data
