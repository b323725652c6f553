#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The Cockpit page in Chromium, on the Cockpit of node 1. CM_SCREENSHOTS=DIR keeps the pictures.
# long
# subjects: dbus snapshots
# rig: trio-arrays --systemd --disks 2 --size 512M --mem 768M --script-time 1200
. "$RIG_SRC/test/shell/lib/domains.sh"
. "$RIG_SRC/test/shell/lib/browser.sh"
. "$RIG_SRC/test/shell/lib/many-mirrors.sh"
frame='iframe[name$="/cmirror"]'
east='#arrays [data-key="@east"]' west='#arrays [data-key="@west"]'
data='#mirrors [data-key="vg/data"]' guest='#mirrors [data-key="vg/guest"]'
password=secret-$SRANDOM

storage_up() {
	arrays_vg a b
	domain east a
	domain west b
	mirror data 128M
	mirror home 32M
	mirror guest 16M
	for lv in data home guest; do wait_sync vg/$lv; done
	on 1 lvchange -aln vg/guest
	on 1 lvcreate -s -m0 -L 16M -n nightly vg/home /dev/mapper/b
	on 2 dd if=/dev/urandom of=/dev/vg/home bs=1M count=4 oflag=direct status=none
}

cockpit_up() {
	on 1 "useradd -m -G sudo alice && useradd -m bob &&
		printf '%s:$password\n' alice bob | chpasswd && systemd-sysusers &&
		systemctl start dbus systemd-user-sessions cockpit.socket && systemctl reload dbus"
	browser_start
}

log_in() {
	browser_call DELETE /cookie
	browser_call POST /url '{url: "https://10.78.1.2:9090/cmirror"}'
	browser_wait '#login-button' 'Log in'
	browser_type '#login-user-input' "$1"
	browser_type '#login-password-input' "$password"
	# Where Cockpit remembers that the user has turned on administrative access.
	browser_js 'localStorage.setItem("superuser:alice", "any")'
	browser_click '#login-button'
	browser_frame "$frame"
	browser_wait "$east" 'east OK .*current reachable reachable reachable'
	browser_js 'window.sameDocument = true'
}

# act ROW METHOD RESULT
act() {
	browser_click "$1 [data-method=$2]"
	browser_click '#confirm'
	result_is "$3"
}
result_is() {
	browser_wait '#results' "$1.*Dismiss"
	browser_screenshot result
	browser_click '#results button'
}
reload() {
	browser_call POST /refresh '{}'
	browser_frame "$frame"
	browser_wait "$east" east
	browser_js 'window.sameDocument = true'
}
count_is() { [ "$(browser_count "$1")" = "$2" ] || die "$(browser_count "$1") times $1, not $2"; }

unprivileged_user() {
	log_in bob
	browser_shows "$guest" 'in sync.* n2, n3 never'
	browser_shows '#snapshots' 'vg/nightly OK vg/home 2[0-9.]+% of 16 MiB'
	act "$east" SetArrayOffline 'Take east offline: failed You are not authorized'
	act "$data" StartScrub 'not authorized'
	legs_are 'current current'
	browser_shows "$data" 'never Scrub'
}

polkit_rule() {
	on 1 sh -c 'echo "$0" > /etc/polkit-1/rules.d/50-test.rules && systemctl restart polkit' \
		'polkit.addRule(function(action, subject) {
			if (action.id == "org.cmirror.scrub" && subject.user == "bob")
				return "yes";
		});'
	act "$guest" StartScrub 'A scrub of vg/guest was requested'
	browser_wait "$guest" clean
	act "$east" SetArrayOffline 'not authorized'
}

array_fails() {
	log_in alice
	act "$data" StartScrub requested
	browser_wait "$data" clean
	array_fail a
	on 2 'for at in 8 40 48 80 112; do
		dd if=/dev/urandom of=/dev/vg/data bs=1M seek=$at count=8 oflag=direct status=none
	done'
	browser_wait "$east" 'east down .* unreachable unreachable unreachable'
	browser_wait "$data" 'east: failed west: current'
	browser_wait '#problems' east
	browser_wait '#events' 'vg/data.*failed'
	browser_shows '#health' critical
	browser_screenshot failed
}

array_heals() {
	on 1 cmirrorctl resync rate 256K vg/data
	array_restore a
	browser_wait "$data" 'east: rebuilding .*% in sync, [0-9]+ (s|min) left'
	[ "$(browser_count "$data .map .synced")" -gt 2 ] || die "the map shows no gaps"
	browser_screenshot rebuilding
	on 1 cmirrorctl resync rate unlimited vg/data
	browser_wait "$east" 'east OK'
	browser_wait '#health' OK
	count_is "$data .map rect" 1
}

offline_by_keyboard() {
	browser_click '#filter'
	browser_press shift-tab shift-tab enter
	browser_shows '#dialog' 'Take east offline\?'
	browser_shows '#prediction' 'Without east, [0-9]+ of [1-9][0-9]* LVs continue'
	browser_screenshot dialog
	browser_press escape
	count_is '#results *' 0
	browser_press enter shift-tab enter
	browser_wait "$east" 'east offline'
	browser_shows "$east :focus" 'Bring online'
	result_is 'The legs on east were taken offline'
	legs_are 'offline current'
	outage_nodes='2 3' legs_are 'offline current' vg/guest
	browser_click "$west [data-method=SetArrayOffline]"
	browser_shows '#prediction' 'will be refused vg/data: no current leg would remain'
	browser_click '#confirm'
	browser_wait '#results' Dismiss
	reload
	result_is 'Take west offline: failed vg/.*leg'
	array_fail a
	browser_wait "$east" unreachable
	browser_click "$east [data-method=SetArrayOnline]"
	browser_shows '#prediction' 'east is unreachable from n1'
	browser_click '#confirm'
	browser_wait '#results' 'its legs stay out of use It is unreachable from n1'
	array_restore a
	result_is 'brought online'
	browser_wait '#health' OK
	legs_wait 'current current'
}

# The snapshot's store is on this array, so the administrator must not switch it off.
offline_with_warning() {
	browser_shows '#summary' '1 LV unmirrored or with an accepted risk'
	# The command cannot end before the page that has started it is gone.
	on 1 pkill -STOP -x cmirrord
	browser_click "$west [data-method=SetArrayOffline]"
	browser_click '#confirm'
	wait_for 30 'the command' on 1 pgrep -f 'cmirrorctl le[g]'
	browser_call POST /url '{url: "about:blank"}'
	on 1 pkill -CONT -x cmirrord
	browser_call POST /back '{}'
	reload
	result_is 'with warnings WARNING: snapshot.* WARNING: other devices'
	browser_wait "$west" 'Bring online'
	act "$west" SetArrayOnline 'brought online'
	browser_wait '#health' OK
}

legs_differ() {
	browser_click "$east [data-method=SetArrayOffline]"
	browser_wait '#prediction' '^Without east, [0-9]+ of [0-9]+ LVs continue'
	on 2 'dd if=/dev/urandom of=/dev/mapper/vg-guest_mimage_1 bs=4k seek=9 count=1 \
		oflag=direct status=none && cmirrorctl scrub start vg/guest'
	browser_wait '#prediction' 'UNCERTAIN vg/guest.* may continue'
	browser_click '#cancel'
	count_is "$guest td:first-of-type .good" 0
}

phone() {
	browser_call POST /window/rect '{width: 390, height: 844}'
	browser_js 'document.documentElement.style.width = "390px"'
	browser_screenshot phone
	[ "$(browser_js 'return [...document.querySelectorAll(".state, .banner")]
		.filter(item => item.getBoundingClientRect().right > 390).length')" = 0 ] ||
		die "a state is off the screen"
	browser_shows "$guest" differs
	browser_js 'document.documentElement.style.width = ""'
	browser_call POST /window/rect '{width: 1440, height: 1200}'
	on 2 cmirrorctl check --repair --from /dev/mapper/a vg/guest
	on 2 cmirrorctl scrub start --wait vg/guest
	browser_wait '#health' OK
}

invalid_snapshot() {
	local store='#mirrors [data-key="vg/small"]'
	on 1 lvcreate -qq -s -L 4M -n small vg/data
	browser_wait "$store" 'in sync'
	on 1 dd if=/dev/urandom of=/dev/vg/data bs=1M count=8 oflag=direct status=none
	browser_wait "$store" 'vg/small [^ ]+ MiB invalid'
	fails browser_shows "$store" 'in sync'
	on 1 lvremove -qq -y vg/small
	browser_wait '#health' OK
}

dark_style() {
	local background='return getComputedStyle(document.body).backgroundColor'
	[[ $(browser_js "$background") == rgb?2??,* ]] || die "the page is not light"
	browser_frame
	browser_click '#toggle-menu'
	browser_click '#dark'
	browser_frame "$frame"
	browser_click h1
	[[ $(browser_js "$background") == rgb???,* ]] || die "the page is not dark"
	browser_screenshot dark
}

is_outdated() {
	browser_wait '#connection' "out of date.*$1"
	browser_shows '#health' unknown
	count_is '[aria-disabled=false]' 0
}

service_fails() {
	on 1 systemctl kill -s STOP cmirror-dbusd
	is_outdated answer
	on 1 systemctl kill -s CONT cmirror-dbusd
	browser_wait '#health' OK
	on 1 systemctl mask --now cmirror-dbusd
	is_outdated 'cmirror-dbusd'
	browser_screenshot outdated
	on 1 systemctl unmask cmirror-dbusd
	browser_wait '#health' OK
	count_is '#connection *' 0
	on 3 systemctl stop clvmd
	browser_wait "$east" 'reachable reachable unknown'
	browser_shows "$guest" 'n3( unknown)? clean'
	browser_screenshot unknown
}

# LVM allows no markup in names, so this adds some to every string that the page receives.
text_stays_text() {
	local id
	browser_js 'window.parse = JSON.parse;
		const mark = (key, item) => typeof item === "string" ? item + arguments[0] : item;
		JSON.parse = text => parse(text, parse(text).mirrors && mark)' '"><b>&amp;'
	for id in health problems arrays mirrors snapshots events; do
		browser_wait "#$id" '"><b>&amp;'
	done
	browser_click '#arrays button'
	browser_shows '#dialog' '"><b>&amp;'
	browser_click '#confirm'
	browser_wait '#results' Dismiss
	count_is b 0
	result_is '"><b>&amp; offline: failed expected one @tag'
	browser_js 'JSON.parse = parse'
}

many_mirrors() {
	on 3 systemctl start clvmd
	browser_wait '#health' OK
	on 1 lvremove -qy vg/nightly
	on 1 vgchange -an vg
	mirrors_in_sync=1 mirrors_generate 200
	on 1 lvchange -ay vg/m150
	# The others have never been active, so no node has recorded their legs.
	browser_wait '#problems' 'no node has a record of its current legs'
	browser_wait '#mirrors' 'Show all 200 mirrors ?189 more with a problem'
	count_is '#mirrors tbody tr' 10
	browser_screenshot many
	browser_click '#mirrors [data-expand]'
	count_is '#mirrors tbody tr' 200
	browser_shows '#mirrors tbody tr:last-child' '^vg/m150 '
	browser_type '#filter' 'm15 inactive'
	count_is '#mirrors tbody tr' 10
}

thirty_mirrors() {
	browser_type '#filter' "$(printf '\ue009a\ue000\ue003')"
	browser_click '#mirrors [data-expand]'
	count_is '#mirrors tbody tr' 10
	on 1 vgchange -an vg
	mirrors_in_sync=1 mirrors_generate 30
	on 1 vgchange -ay vg
	on 1 lvconvert -qq -y --mirrorlog disk vg/m29
	browser_wait '#mirrors' 'Actions vg/m29 512 KiB log at risk in sync'
	on 1 lvconvert -qq -y --mirrorlog mirrored vg/m29
	browser_wait '#health' OK
	act "$east" SetArrayOffline 'were taken offline'
	browser_wait "$east" 'east offline 30 offline'
	browser_wait '#mirrors' '20 more with a problem'
	act "$east" SetArrayOnline 'brought online'
	browser_wait "$east" 'east OK 30 current'
}

storage_up
cockpit_up
for step in unprivileged_user polkit_rule array_fails array_heals offline_by_keyboard \
	offline_with_warning legs_differ phone invalid_snapshot dark_style service_fails \
	text_stays_text many_mirrors thirty_mirrors; do
	$step
	[ "$(browser_js 'return window.sameDocument')" = true ] || die "the page was reloaded"
	errors=$(browser_errors)
	! grep -E '/cmirror/[a-z]+\.|static/fonts/.* 404 ' <<< "$errors" || die "browser errors"
	echo "part: ok ${step//_/ }"
done
browser_stop
on 1 vgchange -an vg
mirrors_generate 1	# removing each would take minutes
aux_vgs_remove
arrays_unmap
