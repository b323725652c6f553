#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A finding is announced once for the cluster when it begins and ends: across restarts, while the
# sender's mail program hangs, in a partition, and after the sender's death.
# long
# subjects: health
# rig: trio-arrays --script-time 600
. "$RIG_SRC/test/shell/lib/domains.sh"
. "$RIG_SRC/test/shell/lib/cluster-view.sh"
. "$RIG_SRC/test/shell/lib/notify.sh"

monitor_start() {
	on "$1" "setsid cmirrorctl notify monitor < /dev/null >> /host/log/notify-$1 2>&1 &"
}
has_ended() { on "$1" "test ! -e /run/$2.pid"; }
problem_wait() { view_wait "$1" "any(.problems[]; .text | test(\"$2\"))" true; }
has_roles() { [ "$(on 1 cmirrorctl notify status | grep -cE ' (sender|standby) ')" = 6 ]; }
has_sender() {
	sender=$(on 1 cmirrorctl notify status | awk '$2 == "mail" && $3 == "sender" { print $1 }')
	[[ $sender == n[0-9] ]]
}

arrays_vg a b
domain east a
domain west b
on 1 lvcreate -qq -y -m1 --nosync -n data -L 4M vg

echo '== slips, and the test message'
{ fails on 1 cmirrorctl notify test; } 2>&1 | has 'set notify_mail or notify_program'
notify_prepare 'notify_delay = 8' 'notify_timeout = 10'
problem_wait 1 'n1, n2, n3: cmirror-notify is not running'
on 2 'echo "notify_mail_from = \"Ops <o@example.com>\"" >> /etc/cmirror/cmirror.conf'
problem_wait 1 'n2: notify_mail_from in cmirror.conf is ignored'
on 2 sed -i /notify_mail_from/d /etc/cmirror/cmirror.conf
for n in 1 2 3; do monitor_start "$n"; done
on 2 cmirrorctl notify test
[ "$(senders mail '^Subject: cmirror on n2: TEST')" = n2 ]
[ "$(senders program '^test ok test ')" = n2 ]

echo '== an array fails'
array_fail a
sent_wait mail '^CRITICAL: array east: down'
sent_wait program '^begin critical array-down '
cat "$RIG_DIR"/sent/*
on 3 cmirrorctl notify status

echo '== all services restart, and one clvmd'
for n in 1 2 3; do
	signal "$n" TERM cmirror-notify
	wait_for 20 'the end of the service' has_ended "$n" cmirror-notify
done
# Not earlier, or a node that has yet to read the sender's ledger would send the message again.
on_all rm /run/cmirror/notify
signal 1 KILL clvmd
on 1 clvmd
for n in 1 2 3; do monitor_start "$n"; done
wait_for 30 'a role for each node' has_roles

echo '== the array returns while the mail program of the sender hangs'
rig_until 30 has_sender
hung=${sender#n}
on "$hung" touch /tmp/hang
array_restore a
sent_wait program '^end critical array-down '
sent_wait mail '^ENDED: array-down of east'
on "$hung" "grep 'did not end within' /host/log/notify-$hung && rm /tmp/hang"
[ "$(senders mail '^ENDED: array-down')" != "n$hung" ]
view_wait 1 verdict ok 90

echo '== the sender is cut off, and then fenced'
rig_until 30 has_sender
lost=${sender#n}
fence_mode fail
cut "$lost"
sent_wait "mail-n$lost" '^CRITICAL: .*quorum'
sent_wait mail "^CRITICAL: n$lost: left the cluster"
fence_mode ok
wait_for 60 'fencing' fenced "$lost"
sent_wait mail "^WARNING: n$lost: not in the cluster"
sent_wait mail "^ENDED: node-lost of n$lost"

sent_once mail '^CRITICAL: array east: down'
sent_once mail '^ENDED: array-down'
sent_once program '^begin critical array-down '
sent_once program '^end critical array-down '
sent_once mail "^CRITICAL: n$lost: left the cluster"
sent_once mail "^WARNING: n$lost: not in the cluster"
grep -h '^Subject' "$RIG_DIR"/sent/mail-*
for n in $(rig_live); do signal "$n" TERM cmirror-notify; done
notify_remove
