#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The copied buffers of many mirrors on a hung array leave memory for the node, and a mirror on
# other arrays still writes.
# long
# subjects: module scale
# rig: single-arrays
. "$RIG_SRC/test/shell/lib/aux.sh"

hung=12 size_sect=8192

mirror_add() { # mirror_add NUMBER SECOND_LEG
	local at=$((($1 + 1) * size_sect)) log
	on 1 dmsetup create "log$1" --table "0 2048 linear /dev/ubdc $((2 * size_sect + $1 * 2048))"
	on 1 dd if=/dev/zero "of=/dev/mapper/log$1" bs=1M count=1 oflag=direct status=none
	log=$(on 1 dmsetup info -c --noheadings -o devno "log$1")
	on 1 "dmsetup create m$1 --table '0 $size_sect cmirror cmirror-disk 8 log-$1 $log 2048 \
		nosync gen=2 images=2 ids=a,b,c logs=-,-,$log \
		2 /dev/ubda $at $2 $at 1 handle_errors'"
}
memory_kib() { on 1 cat /proc/meminfo | awk -v key="$1:" '$1 == key { print $2 }'; }
writers_block() { [ "$(on 1 ps -LC python3 -o stat= | grep -c D)" = $((4 * hung)) ]; }

cat > "$RIG_DIR/write.py" <<'END'
import concurrent.futures, mmap, os, sys
data = mmap.mmap(-1, 4 << 20)
data.write(open('/host/data', 'rb').read())
fds = [os.open(f'/dev/mapper/m{nr + 1}', os.O_WRONLY | os.O_DIRECT)
       for nr in range(int(sys.argv[1]))] * 4
with concurrent.futures.ThreadPoolExecutor(len(fds)) as pool:
    assert set(pool.map(lambda fd: os.pwrite(fd, data, 0), fds)) == {len(data)}
END
head -c 4M /dev/urandom > "$RIG_DIR/data"
on 1 dmsetup create array --table "0 $(((hung + 2) * size_sect)) linear /dev/ubdb 0"
mirror_add 0 /dev/ubdc
for nr in $(seq $hung); do mirror_add "$nr" /dev/mapper/array; done

before=$(memory_kib MemAvailable)
on 1 dmsetup suspend --noflush array
bg 1 writers python3 /host/write.py $hung
wait_for 30 "blocked writers" writers_block
used=$((before - $(memory_kib MemAvailable)))
echo "192 MiB of writes hold $((used / 1024)) MiB"
bg 1 other dd if=/host/data of=/dev/mapper/m0 bs=4M oflag=direct status=none
bg_wait other 30
on 1 dmsetup resume array
bg_wait writers 60
# A 16th for the copies, and the writers' own memory.
((used < $(memory_kib MemTotal) / 16 + 32768)) || die "the copies take too much memory"
for nr in $(seq 0 $hung); do
	on 1 "dd if=/dev/mapper/m$nr bs=4M iflag=direct status=none | cmp - /host/data &&
		dmsetup remove --retry m$nr"
	wait_for 20 "a closed log" on 1 dmsetup remove "log$nr"
done
on 1 dmsetup remove --retry array
