#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# cmirrord of every node under valgrind: a mirror is made, copied, written by all, loses a node, and
# is taken down. Nothing that valgrind knows of is wrong.
# subjects: log
# rig: trio --mem 900M --script-time 900
. "$RIG_SRC/test/shell/lib/aux.sh"

under_valgrind() { # under_valgrind NODE
	on "$1" 'kill $(cat /run/cmirrord.pid); while pgrep -x cmirrord > /dev/null; do
			sleep 0.1
		done
		valgrind --log-file=/host/log/valgrind-%p --leak-check=full \
			--suppressions=/src/test/shell/lib/valgrind.supp \
			--show-leak-kinds=definite --errors-for-leak-kinds=definite cmirrord'
}

for n in 1 2 3; do under_valgrind $n; done
mirror data 16M
wait_sync vg/data 240
writers_start /dev/vg/data 3600 1024 20
load_continues
crash_fenced 3
writers_finish "1 2"
wait_sync vg/data 120
for n in 1 2; do writers_check "$n" /dev/vg/data; done
check_legs vg/data
on 1 lvchange -an vg/data
for n in 1 2; do on $n 'kill $(cat /run/cmirrord.pid)'; done
ended() { ! on 1 test -e /run/cmirrord.pid && ! on 2 test -e /run/cmirrord.pid; }
wait_for 60 "the end of both" ended
sleep 2
grep -h 'ERROR SUMMARY' "$RIG_DIR"/log/valgrind-* | sort | uniq -c
bad=$(grep -L 'ERROR SUMMARY: 0 errors' "$RIG_DIR"/log/valgrind-*) || :
for f in $bad; do
	grep -q 'ERROR SUMMARY' "$f" || continue	# of the node that died, and helpers
	cat "$f"
	die "valgrind has found something"
done
