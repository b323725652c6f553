#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# scripts/units/pacemaker.in with fake programs: when the daemons may start, and how they stop.
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
dir=$(mktemp -d) || exit 1
trap 'rm -rf "$dir"' EXIT
root=$dir/root
link=$root/run/dlm_controld/cmirror-startup-fenced

mkdir "$dir/bin"
sed -E "s|@CM_RUN_DIR@|/run/cmirror|; s|@sbindir@|$dir/bin|; s|\[ -S |[ -e |
	s#([ =\"])/(run|var|sys|proc)/#\1$root/\2/#g
	s|@helperdir@|$(realpath "${CM_TOP_BUILDDIR:-.}")/tools|" \
	"$CM_TOP_SRCDIR/scripts/units/pacemaker.in" > "$dir/pacemaker"
fake() { printf '#!/bin/sh\n%s\n' "$2" > "$dir/bin/$1" && chmod +x "$dir/bin/$1"; }
note="echo \${0##*/} \"\$@\" >> $root/calls"
for program in systemctl clvmd killall; do fake $program "$note"; done
fake lvmlockctl "$note; [ -e $root/busy ] || rm -rf $root/sys/kernel/dlm/lvm_*"
fake pidof "[ -e $root/run/lvm/lvmlockd.socket ]"
# The agent ends by itself when it has been seen.
fake pgrep "if [ \$1 = -x ]; then [ -e $root/has-signaled ]
	else rm $root/controld-stops 2> /dev/null; fi"

# node WORD...: the resources, the properties that are off, and what exists.
node() {
	local word cib=$root/var/lib/pacemaker/cib/cib.xml
	rm -rf "$root"
	mkdir -p "$root"/{run/{lvm,dlm_controld},proc/7,sys/kernel/dlm} "${cib%/*}"
	touch "$root/calls"
	echo '<cib>' > "$cib"
	echo 7 > "$root/run/dlm_controld/dlm_controld.pid"
	for word; do
		case $word in
		controld | lvmlockd) echo "<primitive class=\"ocf\" type=\"$word\"/>" >> "$cib" ;;
		no-*)
			echo "<cluster_property_set><nvpair name='${word#no-}' value='false'/>" \
				'</cluster_property_set>' >> "$cib"
			;;
		online) touch "$root/run/lvm/lvmlockd.socket" ;;
		by-agent) printf 'A=1\0OCF_RESOURCE_TYPE=controld\0' > "$root/proc/7/environ" ;;
		lvm_*) mkdir "$root/sys/kernel/dlm/$word" ;;
		*) touch "$root/$word" ;;
		esac
	done
	echo '</cib>' >> "$cib"
}
helper() { sh "$dir/pacemaker" "$@"; }
# decision WORD...: what may-start says, and leaves.
decision() {
	node "$@"
	helper may-start && echo -n start
	[ ! -e "$root/run/cmirror/standby" ] || echo -n standby
	[ ! -e "$link" ] || echo -n ' fenced'
}
calls() { sed 's/ --job-mode=[a-z-]*//' "$root/calls" | paste -sd '|'; }

is 'without the resources' "$(decision)" start
is 'before lvmlockd' "$(decision controld lvmlockd)" standby
is 'with it' "$(decision controld lvmlockd online)" start
is 'with one that Pacemaker does not stop' "$(decision controld online)" standby
is 'after its crash' "$(decision controld lvmlockd lvm_vg)" start

running=(controld lvmlockd online by-agent)
is 'Pacemaker has fenced the absent nodes' "$(decision "${running[@]}")" 'start fenced'
for property in startup-fencing stonith-enabled; do
	is "not without $property" "$(decision "${running[@]}" no-$property)" start
done

stops='systemctl stop cmirror-active|systemctl stop clvmd|systemctl stop csnapd'
stops+='|systemctl stop cmirrord'
node "${running[@]}" lvm_vg
helper lvmlockctl -S
is "the agent's stop" "$(calls)" \
	"clvmd --deactivate-all|lvmlockctl --stop-lockspaces --wait 1|$stops|lvmlockctl -S"
node "${running[@]}" lvm_vg busy
helper lvmlockctl -S
is 'an LV that is in use keeps the daemons' "$(calls | grep -o systemctl)" ''

followed() { node "$@"; helper follow; calls; }
is 'they follow a start' "$(followed "${running[@]}")" \
	'systemctl --no-block start cmirrord csnapd clvmd'
is 'and an end' "$(followed controld lvmlockd)" "$stops"
is 'after which dlm_controld needs its signal again' \
	"$(followed controld lvmlockd controld-stops has-signaled)" \
	"$stops|killall -q -TERM dlm_controld"
is 'never before its agent has sent one' "$(followed controld lvmlockd controld-stops)" "$stops"
is "but not systemd's lvmlockd" "$(followed)" ''
tap_done
