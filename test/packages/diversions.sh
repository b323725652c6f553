# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Whose lvcreate and its siblings are, after everything that dpkg can do to cmirror and to lvm2.
. /mnt/src/test/packages/lib.sh
commands='lvchange lvconvert lvcreate lvextend lvreduce lvremove lvrename lvresize vgcfgrestore
	vgchange vgreduce pvchange pvck pvcreate pvmove pvremove vgcreate vgimportclone vgremove
	vgsplit vgck vgextend vgimport'

links() {
	for c in $commands; do readlink "/sbin/$c" || echo "no $c"; done | sort | uniq -c | xargs
}
are_ours() { is "$1: the commands are ours" "$(links)" '20 cmlvm'; }
are_stock() {
	is "$1: the commands are lvm2's" "$(links)" '20 lvm'
	is "$1: no diversion is left" "$(dpkg-divert --list cmirror; ls -d /usr/lib/cmirror*)" ''
	is "$1: lvm2 misses nothing" "$(dpkg --verify lvm2 | grep sbin/)" ''
} 2> /dev/null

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

# broken NAME COMMAND...: cmirror, changed by COMMAND in its unpacked folder.
broken() {
	dpkg-deb -R "$(deb cmirror)" "/tmp/$1" && (cd "/tmp/$1" && "${@:2}") &&
		dpkg-deb -Znone -b "/tmp/$1" "/tmp/$1.deb" > /dev/null && echo "/tmp/$1.deb"
}

lvm2_sbin=$(lvm2_deb /sbin) lvm2_usr=$(lvm2_deb /usr/sbin)
# It fails when half of its files are unpacked: one of them is another package's.
clash=$(broken clash touch usr/sbin/corosync)
help_of() { timeout 20 "$@" --help 2> /dev/null | sed -n 1p; }
stock_help='  lvcreate - Create a logical volume'

ok 'an installation that cannot be unpacked' fails dpkg -i "$clash"
are_stock 'after it'
dpkg-divert --quiet --local --no-rename --divert /sbin/vgchange.mine --add /sbin/vgchange
ok 'one beside a diversion of somebody else' fails dpkg -i "$(deb cmirror)"
dpkg-divert --quiet --local --no-rename --remove /sbin/vgchange
are_stock 'after it'

ok 'installed' dpkg -i "$(deb cmirror)"
are_ours installed
is 'ours finds the stock command, and ends' "$(help_of /sbin/lvcreate)" "$stock_help"
is 'lvm lvcreate is the stock command' "$(help_of lvm lvcreate)" "$stock_help"
ok 'upgraded' dpkg -i "$(deb cmirror)"
ok 'an upgrade that cannot be unpacked' fails dpkg -i "$clash"
is 'leaves it installed' "$(state cmirror)" installed
are_ours 'after both'
ok 'replaced by a version without the added commands' \
	dpkg -i "$(broken older sed -i "s/^added_commands=.*/added_commands=''/" \
		DEBIAN/{preinst,postinst,prerm,postrm})"
is "which are lvm2's again" "$(links)" '11 cmlvm 9 lvm'
ok 'upgraded from that version' dpkg -i "$(deb cmirror)"
ok 'lvm2 is upgraded' dpkg -i "$lvm2_sbin"
are_ours 'after it'
ok 'removed' dpkg -r cmirror
are_stock removed

ok 'installed over what the removal has left' dpkg -i "$(deb cmirror)"
ok 'lvm2 moves to /usr/sbin, as after Debian 12' dpkg -i "$lvm2_usr"
are_ours 'after it'
ok 'purged' dpkg -P cmirror
are_stock purged
is 'nothing of it is left' \
	"$(find /etc /usr/lib /usr/sbin /var/lib/systemd -name '*cmirror*' -o -name 'clvmd*')" ''

ok 'installed beside that lvm2' dpkg -i "$(deb cmirror)"
are_ours installed
ok 'purged' dpkg -P cmirror
are_stock purged

ok 'lvm2 is removed' dpkg -r --force-depends lvm2
ok 'unpacked before lvm2, as apt may' dpkg --unpack "$(deb cmirror)"
ok 'which follows' dpkg -i "$lvm2_sbin"
ok 'configured' dpkg --configure cmirror
are_ours 'after it'
ok 'purged' dpkg -P cmirror
are_stock purged
tap_done
