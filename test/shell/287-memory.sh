#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# No memory is left on a node while dirty pages wait to be written through the mirror: a hog is
# killed, cmirrord is not, and everything gets written. Then the same within the limit of a
# cgroup that cmirrord shares with the writer.
# long
# packaged kernel
# subjects: cluster latency log
# rig: pair
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
kills() { on "$1" 'grep -w oom_kill /proc/vmstat' | awk '{ print $2 }'; }

# It maps nothing. UML needs a mapping on the host for each page, and can reach the host's limit
# before the node's memory is full.
cat > "$RIG_DIR/hog.py" << 'END'
import os
fd = os.memfd_create('hog')
while True:
    os.write(fd, bytes(1 << 20))
END

# Behind the writers' areas: 96 MiB through the page cache, and a hog that takes what there is.
fault_memory_short() { # fault_memory_short NODE
	local pid kills
	fencing_ms=30000 # the node itself is slow for so long
	pid=$(on "$1" cat /run/cmirrord.pid)
	kills=$(kills "$1")
	bg "$1" pages "for i in 1 2; do
		head -c 96M /dev/urandom | dd of=/dev/vg/data bs=1M seek=32 conv=notrunc,fsync \
			status=none || exit; done"
	sleep 1
	on "$1" 'for i in 1 2 3 4; do
		bash -c "echo 1000 > /proc/self/oom_score_adj;
			exec python3 /host/hog.py"
		sleep 1
	done' > "$RIG_DIR/hog" 2>&1 || :
	bg_wait pages 120
	[ "$(kills "$1")" -gt "$kills" ] || die "there was memory enough"
	[ "$(on "$1" cat /run/cmirrord.pid)" = "$pid" ] && on "$1" kill -0 "$pid" ||
		die "cmirrord was killed"
}

# From now on, whatever the kernel takes for cmirrord's sake competes with the dirty pages that only
# cmirrord can get written.
fault_cgroup_full() { # fault_cgroup_full NODE
	local pid root=/run/cgroup
	local group=$root/short
	fencing_ms=30000
	pid=$(on "$1" cat /run/cmirrord.pid)
	on "$1" "mkdir -p $root && mount -t cgroup2 none $root &&
		echo +memory +io > $root/cgroup.subtree_control && mkdir $group &&
		echo 16M > $group/memory.max && echo $pid > $group/cgroup.procs"
	bg "$1" pages "echo \$BASHPID > $group/cgroup.procs &&
		head -c 96M /dev/urandom | dd of=/dev/vg/data bs=1M seek=32 conv=notrunc,fsync"
	bg_wait pages 120
	on "$1" "grep '^max [1-9]' $group/memory.events" || die "the limit was never reached"
	on "$1" "echo $pid > $root/cgroup.procs" || die "cmirrord was killed"
	on "$1" "rmdir $group && umount $root"
}

mirror data 128M
wait_sync vg/data
episode_table 'memory_short '{2,1}
episode_table 'cgroup_full '{2,1}
