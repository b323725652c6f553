#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# What one lvcreate costs in a healthy VG, and what its shortcuts must not lose.
# long
# subjects: commands policy scale
# rig: single --disks 3 --size 64M
. "$RIG_SRC/test/shell/lib/aux.sh"

command -v strace || die "strace is missing (scripts/bootstrap --all)"

# In the node. LVM sets up asynchronous I/O once in each command that reads disks.
counts() {
	local before pids
	before=$(vgs --noheadings -o seqno vg)
	udevadm settle
	stdbuf -oL udevadm monitor -p -s block > /tmp/events &
	pids=$!
	strace -qq -f -e execve -o /tmp/clvmd -p "$(pgrep -ox clvmd)" &
	until [ -s /tmp/events ] && grep -q "TracerPid:.$!" "/proc/$(pgrep -ox clvmd)/status"; do
		sleep 0.2
	done
	strace -qq -f -e execve,io_setup -o /tmp/command lvcreate -qq -y -l2 -n data "$@" vg
	udevadm settle
	kill $pids $! && wait
	echo "lvm=$(grep -c 'io_setup(' /tmp/command)" \
		"commits=$(($(vgs --noheadings -o seqno vg) - before))" \
		"workers=$(cat /tmp/{clvmd,command} |
			grep -cE '"(activate|initlog|vg-commit)"')" \
		"devices=$(grep -c '^KERNEL.* add ' /tmp/events)" \
		"cookies=$(sed -n '/^UDEV  /,/^$/p' /tmp/events | grep -c ^DM_COOKIE=)"
	rm /tmp/events
}
costs() {
	local got
	got=$(on 1 "$(declare -f counts); counts ${*:2}")
	[ "$got" = "$1" ] || die "lvcreate ${*:2}: $got instead of $1"
}
remove() { on 1 lvremove -qq -y vg/data; }
is() { [ "$(get_lv 1 "vg/$1" "$2")" = "$3" ] || die "$2 of $1 is not '$3'"; }
# After a synthetic event, these come from udev's database.
leg_flags() {
	on 1 'udevadm trigger --settle /dev/mapper/vg-data_mimage_0
		udevadm info -q property /dev/mapper/vg-data_mimage_0 | grep ^DM_UDEV | sort'
}

mirror data 8M # fills the metadata cache
remove
costs 'lvm=2 commits=2 workers=2 devices=5 cookies=1' -m1

echo "== the backup has the finished mirror"
on 1 'lvchange -an vg/data && lvremove -qq -An vg/data && vgcfgrestore -qq vg'
is data lv_tags ''
is data_mlog segtype mirror
remove

echo "== udev treats the legs as those of plain LVM"
costs 'lvm=2 commits=3 workers=2 devices=5 cookies=3' -m1 --mirrorlog disk
ours=$(leg_flags)
on 1 'lvchange -an vg/data && lvm.plain lvchange -aey vg/data'
diff <(echo "$ours") <(leg_flags)
remove

echo "== legs that fill their PVs keep a single log"
on 1 lvcreate -y -m1 -l15 -n data vg 2> "$RIG_DIR/said"
has 'The log is not mirrored: no room' "$RIG_DIR/said" || die "no notice of the single log"
is data_mlog segtype linear
remove

echo "== a policy with failure domains"
on 1 'pvchange -qq --addtag a /dev/ubda && pvchange -qq --addtag b /dev/ubd[bc] &&
	vgchange -qq --addtag cmirror_domain=a --addtag cmirror_domain=b vg &&
	cmirrorctl policy vg --mirrors 1'
costs 'lvm=2 commits=2 workers=2 devices=5 cookies=1' -Wy --setautoactivation n
is data lv_autoactivation ''

echo "== a signature beyond the zeroed start"
on 1 'mkswap -q -p 65536 /dev/vg/data'
remove
fails on 1 'lvcreate -l2 -n data vg < /dev/null'
costs 'lvm=2 commits=2 workers=2 devices=5 cookies=1'
fails on 1 blkid -p /dev/vg/data
remove
on 1 'cmirrorctl policy vg --mirrors 0 &&
	vgchange -qq --deltag cmirror_domain=a --deltag cmirror_domain=b vg'
