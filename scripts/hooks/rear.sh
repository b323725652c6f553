# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# ReaR sources this after it has copied its programs. Its lvm is then cmirror's, and the rescue
# system needs plain LVM there.
cmirror_install_plain_lvm() {
	local plain library
	[ -e "${ROOTFS_DIR:?}/bin/lvm" ] || return 0
	for plain in /usr/lib/cmirror-diverted/{usr/,}sbin/lvm /sbin/lvm; do
		[ ! -x "$plain" ] || break
	done
	cp --remove-destination "$plain" "$ROOTFS_DIR/bin/lvm" || return
	for library in $(RequiredSharedObjects "$plain"); do
		[ -e "$ROOTFS_DIR$library" ] || install -D "$library" "$ROOTFS_DIR$library" ||
			return
	done

	# No lvmlockd runs there, and pvcreate would fail for want of its global lock.
	find "$ROOTFS_DIR/etc" -maxdepth 2 -path '*/etc/lvm/lvm*.conf' -xtype f -exec \
		sed -i -E 's/\b(use_lvmlockd\s*=\s*)1/\10/' {} +
}

cmirror_install_plain_lvm || Error "Cannot put plain LVM into the rescue system"
