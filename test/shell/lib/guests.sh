# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# For the tests of doc/virtual-machines.md. Sourced first.
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/typed.sh"

# guide_line TITLE: where that section starts.
guide_line() { sed -n "/^## $1\$/=" "$RIG_SRC/doc/virtual-machines.md"; }

# sbin_link PROGRAM: the Debian package puts cmlvm in /usr/sbin, where Incus and libvirt look.
sbin_link() {
	on_all "for name in lv{change,create,remove,rename,resize} vg{change,remove}; do
		ln -sf $1 /usr/sbin/\$name; done"
}

# The arrays have different old contents, so that a write which misses a leg shows.
guests_vg() {
	local array
	for array in a b; do
		on 1 "yes $array | head -c 4M > /tmp/old && for i in {0..15}; do
			dd if=/tmp/old of=/dev/ubd$array bs=4M seek=\$i oflag=direct status=none
			done"
	done
	arrays_vg a b
	sbin_link "$(on 1 'command -v cmlvm')"
}

guests_end() {
	[ -z "$(on 1 lvs -a --noheadings vg)" ] || die "LVs are left: $(on 1 lvs -a vg)"
	! on_all dmsetup ls | grep -e vg- || die "devices are left"
	sbin_link lvm
	arrays_remove
}

# sum_of NODE LV
sum_of() {
	on "$1" "set -o pipefail; dd if=/dev/vg/$2 bs=4M iflag=direct status=none | cksum"
}
check_sum() { [ "$(sum_of "$1" "$2")" = "$3" ] || die "vg/$2 has wrong data on node $1"; }
scribble() {
	on "$1" dd if=/dev/urandom "of=/dev/vg/$2" bs=1M seek=1 count=1 oflag=direct status=none
}

nothing_is_stale() {
	local tags
	tags=$(on 1 lvs --noheadings -o lv_tags,vg_tags vg 2>&1) || return
	[[ $tags =~ cmirror_(stale|missing|skip) ]] || return 0
	sleep 5 # lvs would keep the node busy
	check_say "$tags"
}
