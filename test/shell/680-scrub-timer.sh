#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# The timer's command, on all nodes at once, starts one scrub. Under writes from three nodes and
# after fstrim, it finds exactly a planted difference, and rewrites a bad sector on either leg.
# subjects: scrub snapshots
# rig: trio-arrays
. "$RIG_SRC/test/shell/lib/scrub.sh"

timer=$(sed -n 's/^Environment=//p; s,^ExecStart=@sbindir@/,,p' \
	"$RIG_SRC/scripts/units/cmirror-scrub.service.in")
has_alarm() { on "$1" cmirrorctl stats --openmetrics | has '^cmirror_alarm{.*kind="scrub"'; }
refreshes() { grep -c 'refresh vg/data: ready' "$RIG_DIR/log/syslog-3"; }
has_refreshed() { (($(refreshes) > before)); }
seqno() { on 1 vgs --noheadings -o seqno vg; }

arrays_vg a b
on 1 'mkdir -p /etc/cmirror && echo scrub_percent = 30 >> /etc/cmirror/cmirror.conf'
mirror data 64M
wait_sync vg/data
writers_start /dev/vg/data 900 64 50
on 2 "dmsetup create fs --table '0 65536 linear /dev/vg/data 65536' &&
	mkfs.ext4 -q /dev/mapper/fs && mount /dev/mapper/fs /mnt &&
	head -c 12M /dev/urandom | split -b 100k - /mnt/x && sync && rm /mnt/x?[a-m] && sync &&
	fstrim -v /mnt && umount /mnt && dmsetup remove --retry fs" | has 'MiB .* trimmed'
on 1 dd if=/dev/urandom of=/dev/vg/data bs=1M seek=8 count=8 oflag=direct status=none
sum=$(on 1 'dd if=/dev/vg/data bs=1M skip=8 count=8 iflag=direct status=none | md5sum')
leg_spoil data_mimage_1 1		# in the writers' region
leg_spoil data_mimage_1 9 /dev/zero	# as a discard would leave it
bad_sector 1 data_mimage_0 8
bad_sector 1 data_mimage_1 12
before=$(seqno)

on_all "$timer"
for n in 1 2 3; do
	scrub_ends $n data '.result == "differs" and .differing_bytes == 8192 and
		.repaired_bytes == 8192 and .unreadable_bytes == 0 and .finished > 0'
	bg_runs write$n
done
for n in 1 2 3; do wait_for 10 "the alarm on node $n" has_alarm $n; done
[ -z "$(on_all "$timer")" ] || die "a scrub is due again"
[ "$(cat "$RIG_DIR"/log/syslog-* | grep -c 'vg/data: scrub finished')" = 1 ]
[ "$(seqno)" = "$before" ] || die "the scrub has changed the metadata"
ctl_says 2 0 'scrub: differs on 2' status
ctl_says 2 0 '^cmirror_scrub_differing_bytes.mirror="vg/data". 8192$' stats --openmetrics
ctl_says 3 3 ' 2 of 32 regions differ' check vg/data

syncaction 3 repair data '.result == "repaired" and .repaired_bytes == 8192'
ctl_says 2 0 '^vg/data: clean on' scrub start --wait vg/data
for n in 1 2 3; do wait_for 10 "the end of the alarm" on $n cmirrorctl health; done
on_all pkill -x verify
writers_wait 60
writers_check 3 /dev/vg/data
[ "$(on 1 'dd if=/dev/vg/data bs=1M skip=8 count=8 iflag=direct status=none | md5sum')" = "$sum" ]

# A write that hangs on one leg is no difference.
leg_target data_mimage_1 20 1 'delay @ 0 @ 600000' 3
bg 3 late dd if=/dev/urandom of=/dev/vg/data bs=4k seek=5120 count=1 oflag=direct
before=$(refreshes)
on 1 lvchange --syncaction check vg/data
wait_for 60 'the refresh that waits for the write' has_refreshed
sleep 5
array_restore "$leg_array" 3
bg_wait late
scrub_ends 1 data '.result == "clean"'

on 1 lvcreate -s -L8M -n snap vg/data
bad_sector 1 data_mimage_0 10
leg_spoil data_mimage_1 14
syncaction 2 check data '.differing_bytes == 4096 and .repaired_bytes == 4096'
syncaction 2 repair data '.result == "repaired"'
on 1 lvremove -y vg/snap
check_legs vg/data
on 1 sed -i /^scrub_percent/d /etc/cmirror/cmirror.conf
arrays_remove
