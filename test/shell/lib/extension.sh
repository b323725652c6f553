# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Automatic extension of the snapshots of vg/data, which holds the word "old". Sourced first.
. "$RIG_SRC/test/shell/lib/stores.sh"
. "$RIG_SRC/test/shell/lib/release.sh"

extension_set() { # extension_set THRESHOLD
	on_all "cp /tmp/lvmlocal.conf /etc/lvm
		echo activation/snapshot_autoextend_threshold=$1 >> /etc/lvm/lvmlocal.conf"
}

extension_begin() {
	arrays_vg a b
	on_all cp /etc/lvm/lvmlocal.conf /tmp
	extension_set 70
}

extension_end() {
	on_all cp /tmp/lvmlocal.conf /etc/lvm
	lvs_remove
	arrays_remove
}

lost() { on 1 lvs --noheadings -o lv_name -S 'lv_attr=~^....I' vg 2> /dev/null | xargs; }
logged() { wait_for 10 "the message '$1'" grep -q "$1" "$RIG_DIR"/log/syslog-?; }

overwrite_command() { # overwrite_command FIRST_MIB COUNT
	echo "dd if=/dev/zero of=/dev/vg/data bs=1M seek=$1 count=$2 oflag=direct status=none"
}

# snapshots_end MIB NAME...: they are intact. Afterwards the origin is as at first.
snapshots_end() {
	local name
	same "$(lost)" '' "the lost snapshots"
	for name in "${@:2}"; do word_check "vg/$name" old "$1"; done
	on 1 lvremove -qq -y -S origin=data vg
	word_fill data old "$1"
}
