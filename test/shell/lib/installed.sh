# shellcheck shell=bash disable=SC2154
# SPDX-License-Identifier: GPL-2.0-only
# What the nodes get when Debian's packages are under test, not make install. Sourced by run, whose
# $work, $build and $top it takes.

# Are we the package cmirror-tests, which has no sources to build?
is_installed() { [ ! -e "$top/configure" ]; }

# The machine's own cmirror, laid out as the scripts expect: ours in /usr/local/sbin, stock lvm's
# commands in /usr/sbin, no configuration.
install_installed() {
	local ours=$work/dest/usr/local/sbin stock=$work/dest/usr/sbin path
	[ -x /usr/sbin/cmlvm ] || die "the package cmirror is not installed"
	mkdir -p "$ours" "$stock" "$work/dest/etc/cmirror"
	: > "$work/dest/etc/cmirror/cmirror.conf"
	cp /usr/sbin/{cmlvm,cmirrorctl,cmirror-logdump,cmirrord,clvmd,csnapd} "$ours/"
	cp -P /usr/sbin/{lvm,lvm.cmirror,lvm.plain} "$ours/"
	find /usr/lib/cmirror-diverted -name lvm -exec cp -t "$stock" {} +
	for path in /usr/sbin/{lv,vg}*; do
		[ "$(readlink "$path")" = cmlvm ] || continue
		cp -P "$path" "$ours/"
		ln -s lvm "$stock/${path##*/}"
	done
}

# packages_layer DEST LAYER: of DEST the tests' own programs and the module, and instead of the rest
# the packages, in /usr/local/share/debs, for the script to install.
packages_layer() {
	"$top/scripts/debs" "$build/debs" &&
		rm -rf "$2" && cp -al "$1" "$2" &&
		rm -rf "${2:?}"/{etc,usr/share,usr/lib/ocf,usr/local/{sbin,lib,share}} &&
		install -D -m 644 -t "$2/usr/local/share/debs" "$build"/debs/*.deb
}
