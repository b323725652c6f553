#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# cmirrord stands still (SIGSTOP) under load while more requests come than the socket's buffer
# holds: some are lost, the kernel asks again, and no write is wrong or fails.
# long
# subjects: cluster latency log
# rig: pair --module none
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"

# Messages to the group of the kernel's dirty logs (7), of which cmirrord is a member, more than
# fit, for SECS seconds. They are nobody's (connector 0:0): neither the kernel nor cmirrord makes
# anything of them.
flood() { # flood NODE SECS
	on "$1" perl -MSocket -e '
		socket(my $s, 16, SOCK_RAW, 11) or die "socket: $!";
		my $to = pack("S S L L", 16, 0, 0, 1 << 6);
		my $msg = pack("L S S L L", 2048, 3, 0, 0, 0) . "\0" x 2032;
		my ($end, $n) = (time + $ARGV[0], 0);
		$n += defined send($s, $msg, 0, $to) while time < $end;
		print "$n messages\n"' "$2"
}

fault_requests_lost() { # fault_requests_lost NODE
	daemon_stall "$1" 12
	on "$1" 'kill -STOP $(cat /run/cmirrord.pid)'
	sleep 1
	flood "$1" 3
	sleep 4
	on "$1" 'kill -CONT $(cat /run/cmirrord.pid)'
}

mirror data 48M -R 4k
wait_sync vg/data
episode requests_lost 2
episode requests_lost 1
