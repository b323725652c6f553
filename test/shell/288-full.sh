#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# /run is full, and whoever takes the journal's lines takes none: what is active goes on, also when
# cmirrord is killed and started; what would need room is refused in words.
# long
# subjects: cluster latency log
# rig: pair
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"

# Another socket in the journal's place, full, which nobody reads.
journal_stuck() { # journal_stuck NODE
	on "$1" "mv /dev/log /dev/log.good; perl -MIO::Socket::UNIX -e '
		my \$in = IO::Socket::UNIX->new(Type => SOCK_DGRAM, Local => \"/dev/log\");
		my \$out = IO::Socket::UNIX->new(Type => SOCK_DGRAM, Peer => \"/dev/log\");
		\$out->blocking(0);
		1 while defined \$out->send(\"full\");
		sleep 1000' > /dev/null 2>&1 & echo \$! > /tmp/stuck"
}
journal_good() { on "$1" 'kill $(cat /tmp/stuck); mv -f /dev/log.good /dev/log'; }

run_full() { # run_full NODE
	on "$1" 'mount -o remount,size=$(($(du -sk /run | cut -f1) + 512))k /run
		head -c 1G /dev/zero > /run/fill
		! echo x > /run/more' 2> "$RIG_DIR/full"
}

fault_all_full() { # fault_all_full NODE
	daemon_stall "$1" 2
	run_full "$1"
	journal_stuck "$1"
	sleep 2
	daemon_kill "$1"
	daemon_start "$1"
	sleep 3
	journal_good "$1"
	check_refusal "$1" 'No space left' lvcreate -y -m1 -L 8M -n x vg
	on "$1" 'rm -f /run/fill /run/more; mount -o remount,size=50% /run'
	check_gone vg/x
}

mirror data 48M -R 4k
wait_sync vg/data
episode all_full 2
on 2 lvcreate -y -m1 -L 8M -n x vg
