# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# All packages together: what is in which, what is enabled, and that a purge leaves nothing.
. /mnt/src/test/packages/lib.sh
enabled() {
	find /etc/systemd/system -lname '*cmirror*' -o -lname '*clvmd*' | sed 's,.*/,,' | sort
}

ok 'cmirror is not configured without the module' fails dpkg -i "$(deb cmirror)"
module_source_install
ok 'cmirror is installed' dpkg -i "$(deb cmirror)"
is 'it has nothing of D-Bus' "$(dpkg -L cmirror | grep -i 'dbus\|polkit\|org\.cmirror')" ''
is 'nor needs its library' "$(dpkg-query -W -f '${Depends}' cmirror | grep dbus)" ''
is 'its daemons and the scrub are enabled, and no more' "$(enabled | xargs)" \
	'clvmd.service cmirror-scrub.timer cmirrord.service'
ok 'ReaR gets its script' \
	cmp /mnt/src/scripts/hooks/rear.sh /usr/share/rear/build/GNU/Linux/395_cmirror.sh
rm -rf /run/cmirror
ok 'tmpfiles' systemd-tmpfiles --create cmirror.conf
is 'makes its folder' "$(stat -c '%a %U' /run/cmirror)" '700 root'
ok 'bash finds the completion' bash -c '. /usr/share/bash-completion/bash_completion
	__load_completion cmirrorctl && complete -p cmirrorctl'

ok 'cmirror-dbus is installed' dpkg -i "$(deb cmirror-dbus)"
ok 'it has its user' getent passwd cmirror
for path in sbin/cmirror-dbusd dbus-1/system.d/ dbus-1/system-services/ polkit-1/actions/ man8/; do
	like "and $path" "$(dpkg -L cmirror-dbus)" "/$path"
done
for unit in $(dpkg -L cmirror cmirror-dbus | grep -E '/systemd/system/.*\.(service|timer)$'); do
	is "systemd takes ${unit##*/}" \
		"$(systemd-analyze verify "$unit" 2>&1 | grep -E 'cmirror|clvmd|cycle')" ''
done

ok 'cockpit-cmirror is installed' dpkg -i "$(deb cockpit-cmirror)"
like 'Cockpit finds the page' "$(cockpit-bridge --packages)" '^cmirror .*Clustered mirrors'
is 'no other package has a part of it' "$(dpkg -S /usr/share/cockpit/cmirror)" \
	'cockpit-cmirror: /usr/share/cockpit/cmirror'

state=/var/lib/cmirror
mkdir -p $state/scrub && touch $state/{witness-1,notified,pv-1,scrub/LVM-1,forked-vg-1}
ok 'all are purged' dpkg -P cockpit-cmirror cmirror-dbus cmirror cmirror-dkms
is 'nothing is left' \
	"$(find /etc /usr/{lib,sbin,share} /var/lib/systemd | grep -iE '\bcmirror')" ''
is 'except metadata that was saved for the administrator' "$(ls $state)" forked-vg-1
tap_done
