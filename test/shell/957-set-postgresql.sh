#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# PostgreSQL runs pgbench with its data on a mirror and its WAL on a linear LV. A second server
# recovers from each of 20 snapshot sets (CM_SETS), has every earlier commit, and passes pg_amcheck.
# long
# subjects: clients snapshots
# rig: pair --size 1G --script-time 1800
. "$RIG_SRC/test/shell/lib/modes.sh"
. "$RIG_SRC/test/shell/lib/postgresql.sh"

copy_ctl() { on 1 "cd /; runuser -u postgres -- $pg_bin/pg_ctl -D /srv/db -s -t 600 $*"; }

mirror data 128M --nosync -aey
on 1 lvcreate -qq -L 64M -n wal vg
pg_create 1
pg_tool pg_ctl stop -s -t 600
on 1 'mkfs.ext4 -q /dev/vg/wal && mkdir /mnt/wal && mount /dev/vg/wal /mnt/wal &&
	mv /mnt/db/pg_wal /mnt/wal && ln -s ../wal/pg_wal /mnt/db'
pg_tool pg_ctl start -s -t 600 -l /mnt/db/log
pg_load_start only

count=0
for ((nr = 1; nr <= ${CM_SETS:-20}; nr++)); do
	wait_for 90 'transactions' pg_has_reached $((count + 20))
	committed=$(pg_ledger)
	on $((1 + nr % 2)) lvcreate -qq -s -L 64M -n copy vg/data vg/wal
	((nr > 1)) || on 2 cmirrorctl snapshot-sets vg | has 'complete  *data_copy wal_copy$'
	on 1 'mount /dev/vg/data_copy /srv && mount /dev/vg/wal_copy /srv/wal &&
		rm /srv/db/postmaster.pid /srv/db/log'
	copy_ctl start -o -p5433 -l /srv/db/log
	on 1 grep -q 'redo starts' /srv/db/log
	echo -n "set $nr: "
	PGPORT=5433 pg_check "$committed"
	copy_ctl stop -m immediate
	on 1 'umount /srv/wal /srv && lvremove -qq -y @cmirror_set=vg/copy'
	count=$(pg_count)
done
fails grep -i error "$RIG_DIR/log/pgbench"
pg_tool pg_ctl stop -s -t 600
pg_load_end
on 1 'umount /mnt/wal /mnt && vgchange -qq -an vg'
