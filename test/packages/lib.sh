# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# For the scripts here, which in-root runs. Sourced first.
set -u
[ -d /mnt/debs ] || { echo "Bail out! only for test/packages/in-root"; exit 1; }
. /mnt/src/test/lib/tap.sh

deb() { echo /mnt/debs/"$1"_*.deb; }
state() { dpkg-query -W -f '${db:Status-Status}' "$1" 2> /dev/null; }
fails() { ! "$@"; }

# cmirror depends on it. Without headers, DKMS builds nothing.
module_source_install() {
	rm -f /lib/modules/*/build
	ok 'cmirror-dkms is installed' dpkg -i "$(deb cmirror-dkms)"
}

# lvm2_deb FOLDER: lvm2 as it is installed, as a package that has its commands in FOLDER.
lvm2_deb() {
	local dir=/tmp/lvm2-${1//\//-}
	mkdir -p "$dir/DEBIAN" "$dir$1"
	dpkg -L lvm2 | sed -n 's,^/,,p' | grep -vxE '\.|s?bin|lib' | grep -v '^\(usr/\)\?sbin/' |
		tar -C / --no-recursion --ignore-failed-read -T - -c 2> /dev/null | tar -C "$dir" -x
	dpkg -L lvm2 | grep 'sbin/' | xargs cp -P -t "$dir$1"
	dpkg -s lvm2 | sed '/^Status:/d; /^Conffiles:/d; /^ \//d' > "$dir/DEBIAN/control"
	dpkg-deb -Znone -b "$dir" "$dir.deb" > /dev/null && echo "$dir.deb"
}
