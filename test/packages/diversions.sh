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
stock_sum=$(cksum < /sbin/lvm)
lvm_is_ours() {
	ok "$1: lvm is ours" cmp /sbin/lvm "${2:-/sbin/lvm.cmirror}"
	like "$1: lvs finds plain LVM" "$(help_of lvs)" 'lvs - Display'
}
are_ours() {
	is "$1: the commands are ours" "$(links)" '23 cmlvm'
	lvm_is_ours "$1"
	is "$1: so is lvmlockctl" "$(readlink /sbin/lvmlockctl)" lvm.cmirror
	like "$1: it finds LVM's" "$(help_of lvmlockctl)" 'lvmlockctl options'
}
are_stock() {
	is "$1: the commands are lvm2's" "$(links)" '23 lvm'
	is "$1: and so is lvm" "$(cksum < /sbin/lvm)" "$stock_sum"
	is "$1: and lvmlockctl" "$(dpkg --verify lvm2-lockd | grep sbin/)" ''
	is "$1: no diversion is left" "$(dpkg-divert --list cmirror; ls -d /usr/lib/cmirror*)" ''
	is "$1: lvm2 misses nothing" "$(dpkg --verify lvm2 | grep sbin/)" ''
} 2> /dev/null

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

module_source_install
ok 'an installation that cannot be unpacked' fails dpkg -i "$clash"
are_stock 'after it'
dpkg-divert --quiet --local --no-rename --divert /sbin/vgchange.mine --add /sbin/vgchange
ok 'one beside a diversion of somebody else' fails dpkg -i "$(deb cmirror)"
dpkg-divert --quiet --local --no-rename --remove /sbin/vgchange
are_stock 'after it'

ok 'installed' dpkg -i "$(deb cmirror)"
are_ours installed
is 'ours finds the stock command, and ends' "$(help_of /sbin/lvcreate)" "$stock_help"
is 'so does lvm' "$(help_of lvm lvcreate)" "$stock_help"
is 'and lvm.plain' "$(help_of lvm.plain lvcreate)" "$stock_help"
like 'and the shell' "$(lvm <<< 'lvcreate --help' 2>&1)" "$stock_help"
ok 'configured again' dpkg-reconfigure cmirror
cp /sbin/lvm.cmirror /tmp
mv "$(find /usr/lib/cmirror-diverted -name lvm)" /sbin/lvm
ok 'and after a removal that was interrupted' \
	env DPKG_MAINTSCRIPT_PACKAGE=cmirror /var/lib/dpkg/info/cmirror.postinst configure
are_ours 'after both'
ok 'upgraded' dpkg -i "$(deb cmirror)"
ok 'an upgrade that cannot be unpacked' fails dpkg -i "$clash"
is 'leaves it installed' "$(state cmirror)" installed
are_ours 'after both'
ok 'replaced by a version without the added commands' \
	dpkg -i "$(broken older sed -i "/^\tlvm_install /d; s/^folders=/added_commands=\n&/" \
		DEBIAN/{preinst,postinst,prerm,postrm})"
is "which are lvm2's again" "$(links)" '11 cmlvm 12 lvm'
is 'like lvm' "$(cksum < /sbin/lvm)" "$stock_sum"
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
	"$(find /etc /usr/lib /usr/sbin /var/lib/systemd | grep -E '\b(cmirror|clvmd)')" ''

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

for round in first second; do
	ok "the $round make install" /mnt/src/scripts/hooks/divert-lvm add /tmp/lvm.cmirror
done
ok 'lvm2 is upgraded' dpkg -i "$lvm2_usr"
lvm_is_ours 'from source' /tmp/lvm.cmirror
ok 'make uninstall' /mnt/src/scripts/hooks/divert-lvm remove
are_stock 'after it'
tap_done
