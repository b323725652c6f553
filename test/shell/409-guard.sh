#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A guard maps and prints as linear and striped do. Beside a device that hangs it takes bounded
# memory, and without a mirror it abandons only reads. Runs in a node.
# subjects: module stalls
set -eu
# shellcheck source=test/shell/lib/kernel.sh
. /src/test/shell/lib/kernel.sh
die() { echo "$*"; exit 1; }
sum_of() { dd if="$1" bs=1M iflag=direct status=none | cksum; }
free_kib() { awk '/^MemAvailable/ { print $2 }' /proc/meminfo; }
guarded=/dev/mapper/guarded

modprobe dm-log-cmirror
for bad in '4 linear /dev/ubda 0' '9 linear /dev/ubda' '9 zero /dev/ubda 0' '9 linear /dev/none 0' \
	'9 striped 2 0 /dev/ubda 0 /dev/ubdb 0' '9 striped 2 8 /dev/ubda 0 /dev/ubdb x'; do
	! dmsetup create guarded --table "0 6144 cmirror-guard $bad" 2> /dev/null ||
		die "'$bad' is accepted"
done

for target in 'linear /dev/ubda 24' 'striped 3 64 /dev/ubda 8 /dev/ubdb 16 /dev/ubdc 0'; do
	dmsetup create plain --table "0 6144 $target"
	dmsetup create guarded --table "0 6144 cmirror-guard 9 $target"
	grep -q "^$(dmsetup info -c --noheadings -o major,minor guarded) " \
		/proc/cmirror-guard/tables || die "the guard does not know its device"
	for line in table status; do
		[ "$(dmsetup $line guarded)" = "$(dmsetup $line plain)" ] ||
			die "$line: $(dmsetup $line guarded)"
	done
	head -c 3M /dev/urandom > /tmp/wanted
	dd if=/tmp/wanted of=$guarded bs=$((777 * 512)) oflag=direct conv=fsync status=none
	for range in 70:9 200:1000; do
		blkdiscard -fz -o $((${range%:*} * 512)) -l $((${range#*:} * 512)) $guarded
		dd if=/dev/zero of=/tmp/wanted seek="${range%:*}" count="${range#*:}" \
			conv=notrunc status=none
	done
	for device in /dev/mapper/plain $guarded; do
		[ "$(sum_of "$device")" = "$(cksum < /tmp/wanted)" ] || die "$device differs"
	done
	dmsetup remove --retry plain guarded
done
rm /tmp/wanted

dmsetup create hanging --table '0 2097152 zero'
dmsetup create guarded --table '0 2097152 cmirror-guard 5 linear /dev/mapper/hanging 0'
udevadm settle
dmsetup suspend --nolockfs hanging
before_kib=$(free_kib)
blkdiscard -fz -l 200M $guarded 2> /dev/null &	# as writes of one page, all at once
until grep -qE 'age=([6-9]|[1-9][0-9])' /proc/cmirror-guard/devices; do sleep 1; done
number=$(cut -d' ' -f1 /proc/cmirror-guard/devices)
echo "$number held=1" > /proc/cmirror-guard/devices
said=$(< /proc/cmirror-guard/devices) taken_kib=$((before_kib - $(free_kib)))
dmsetup resume hanging
wait $!
[[ $said == *'held=1 abandoned=0' ]] || die "$said"
((taken_kib < 32768)) || die "the stall has taken $taken_kib KiB"
echo "$number held=0" > /proc/cmirror-guard/devices

read_outlasts_deadline() {	# [FUNCTION]: it runs in the stall, before the read
	until grep -q 'age=0' /proc/cmirror-guard/devices; do sleep 0.2; done
	dmsetup suspend --nolockfs hanging
	"${1:-true}"
	dd if=$guarded of=/dev/null bs=4k count=1 iflag=direct 2> /dev/null &
	until grep -qE 'age=([7-9]|[1-9][0-9])' /proc/cmirror-guard/devices; do sleep 0.2; done
	dmsetup resume hanging
	wait $!
}
! read_outlasts_deadline || die "a read of an unused guard has waited"

# Another guard takes all of the device's memory, so the write stays in the queue of this one.
write_queue() {
	blkdiscard -fz -l 200M /dev/mapper/busy 2> /dev/null &
	until grep -q 'age=[1-9]' /proc/cmirror-guard/devices; do sleep 0.2; done
	dd if=/dev/zero of=$guarded bs=4k count=1 oflag=direct conv=notrunc status=none &
	until grep -q '^State:.D' /proc/$!/status; do sleep 0.1; done
}
dmsetup create busy --table '0 2097152 cmirror-guard 5 linear /dev/mapper/hanging 0'
udevadm settle
! read_outlasts_deadline write_queue || die "a read has waited behind a queued write"
wait
dmsetup create above --table "0 8 linear $guarded 0"
read_outlasts_deadline || die "a read below another table has failed"
dmsetup remove --retry above busy guarded hanging
modprobe -r dm-log-cmirror
kernel_is_silent
