#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# scripts/units/iscsi-login and nvme-connect, with a fake sysfs and with tools that print no
# messages: they reach an array that comes up late, and undo nothing that an administrator has done.
# shellcheck disable=SC2317 # ok and soon call these functions
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
. "$CM_TOP_SRCDIR/test/rig/limits.sh"
dir=$(mktemp -d) || exit 1
unit=''
trap 'unit_stop; rm -rf "$dir"' EXIT
cd "$dir" && mkdir bin || exit 1
PATH=$dir/bin:$PATH

fake() { { echo '#!/bin/bash'; cat; } > "bin/$1" && chmod +x "bin/$1"; }
fake modprobe < /dev/null
fake sleep <<< 'echo >> pauses; exec /bin/sleep 0.05'

world_new() {
	unit_stop
	rm -rf sys etc up && mkdir -p sys/{iscsi_session,iscsi_connection,nvme} etc up
	: > attempts
	: > pauses
}
unit_start() { # unit_start NAME
	sed "s#/sys/class#$dir/sys#; s#/etc/nvme#$dir/etc#" "$CM_TOP_SRCDIR/scripts/units/$1" > unit
	setsid bash unit > unit.log 2>&1 &
	unit=$!
}
unit_stop() {
	[ -z "$unit" ] || { kill -- -"$unit"; wait "$unit"; } 2> /dev/null
	unit=''
}
unit_has_ended() { ! kill -0 "$unit" 2> /dev/null; }
soon() {
	local end=$((SECONDS + 10 * RIG_SLOW))
	until "$@"; do
		[ $SECONDS -lt $end ] || return 1
		/bin/sleep 0.05
	done
}
has_lines() { [ "$(grep -c "$1" "$2")" -ge "$3" ]; } # has_lines PATTERN FILE COUNT
is_tried_again() { soon has_lines "$1" attempts $(($(grep -c "$1" attempts) + 2)); }
pauses_pass() { soon has_lines '' pauses $(($(wc -l < pauses) + $1)); }

# ---- iSCSI. The file up/ADDRESS makes a portal answer, and a session is named for its address.

fake iscsiadm << 'END'
[ "$3" != -o ] || exec cat etc/*
echo "$4 $6" >> attempts
address=${6%:*} address=${address#[} address=${address%]}
[ -e "up/$address" ] || exit 8
mkdir -p "sys/iscsi_session/session$address" "sys/iscsi_connection/connection$address:0"
cd "sys/iscsi_connection/connection$address:0"
echo "$address" > persistent_address
echo "${6##*:}" > persistent_port
cd "../../iscsi_session/session$address"
echo "$4" > targetname
echo "$8" > ifacename
echo LOGGED_IN > state
END
record() { # record TARGET ADDRESS [STARTUP [LEADING_LOGIN]]
	printf '%s\n' '# BEGIN RECORD' "node.name = $1" "node.startup = ${3-automatic}" \
		"node.leading_login = ${4-No}" 'iface.iscsi_ifacename = default' \
		"node.conn[0].address = $2" 'node.conn[0].port = 3260' '# END RECORD' > "etc/$2"
}
login() { : > "up/$2" && iscsiadm -m node -T "$1" -p "$2:3260" -I default --login; }
logout() { rm -r "sys/iscsi_session/session$1"; }
is_logged_in() { [ -e "sys/iscsi_session/session$1/state" ]; }

world_new
record a a1 && record b b1 && record b fd00::2 && record c c1 manual && login a a1
unit_start iscsi-login
ok 'iSCSI: a late array is tried again' is_tried_again 'b b1:3260'
logout a1
: > up/b1
ok 'and gets its session' soon is_logged_in b1
ok 'its second path is still tried' is_tried_again 'b \[fd00::2\]:3260'
: > up/fd00::2
ok 'the unit ends when each path has had a session' soon unit_has_ended
is 'a logout stands, and a manual record gets no login' "$(grep -c '^[ac] ' attempts)" 1

world_new
record a a1 && record a a2 && login a a1
unit_start iscsi-login
ok 'a portal that is out of reach is tried again' is_tried_again a2
echo FREE > sys/iscsi_session/sessiona1/state
is_tried_again a2
ok 'also while the other path has an outage' is_tried_again a2
logout a1
ok 'but not after a logout from its target' soon unit_has_ended
like 'which is logged' "$(< unit.log)" '^a was logged out'

world_new
record a a1 && login a a1 && echo FREE > sys/iscsi_session/sessiona1/state && rm up/a1
unit_start iscsi-login
ok 'a session that has not logged in does not count' is_tried_again a1
rm etc/a1
ok 'a deleted record is given up' soon unit_has_ended

world_new
record a a1 automatic Yes && record a a2 automatic Yes && login a a1 && : > up/a2
unit_start iscsi-login
soon unit_has_ended
is 'a leading login gets no second session' "$(< attempts)" 'a a1:3260'

# ---- NVMe. The file up/ADDRESS makes an address answer, and lists what it offers: NQN ADDRESS.

fake nvme << 'END'
echo "$*" >> attempts
[[ $* =~ (-a\ |--traddr=)([^ ]*) && -e up/${BASH_REMATCH[2]} ]] || exit 1
[ "$1" = connect-all ] || exec jq -Rn '{records: [{subtype: "current discovery subsystem"},
	(inputs / " " | {subtype: "nvme subsystem", subnqn: .[0], traddr: .[1]})]}' \
	"up/${BASH_REMATCH[2]}"
while read -r nqn address; do
	[ -e "up/$address" ] && mkdir "sys/nvme/$address" || continue
	echo "$nqn" > "sys/nvme/$address/subsysnqn"
	echo "traddr=$address,trsvcid=4420" > "sys/nvme/$address/address"
	echo live > "sys/nvme/$address/state"
done < "up/${BASH_REMATCH[2]}"
END
is_connected() { [ -s "sys/nvme/$1/state" ]; }

world_new
printf '%s\n' '# -t tcp -a old' '' '-t tcp -a a1 ' '-t tcp -a unreachable' > etc/discovery.conf
echo '[{"hostnqn": "me", "subsystems": [{"nqn": "b", "ports": [{"transport": "tcp",
	"traddr": "b1", "host_iface": "eth1"}]}]}]' > etc/config.json
printf '%s\n' 'a a1' 'a unreachable' > up/a1
unit_start nvme-connect
ok 'NVMe: an array that is up is connected' soon is_connected a1
ok 'a late array of config.json is tried again' is_tried_again \
	'^discover --hostnqn=me --transport=tcp --traddr=b1 --host-iface=eth1 '
: > up/b1
ok 'also while it offers no subsystem' is_tried_again traddr=b1
echo 'b b1' > up/b1
ok 'and is then connected' soon is_connected b1
pauses_pass 10
rm -r sys/nvme/a1
is_tried_again unreachable && pauses_pass 10
ok 'a disconnection stands, although one address is out of reach' test ! -e sys/nvme/a1

mv up/b1 offer
echo connecting > sys/nvme/b1/state
pauses_pass 10
rm -r sys/nvme/b1
ok 'a controller that the kernel gives up is tried again' is_tried_again traddr=b1
echo 'b-other b1' > up/b1
is_tried_again traddr=b1
ok 'also while the array offers only another subsystem' is_tried_again traddr=b1
mv offer up/b1
ok 'until it is back' soon is_connected b1
ok 'which connects no other array' test ! -e sys/nvme/a1
is 'a comment is no address' "$(grep -c old attempts)" 0

# Each command takes a moment, and one for the address "hung" takes until the file "hung" is gone.
fake nvme << 'END'
echo "$*" >> attempts
if [[ $* == *hung* ]]; then
	while [ -e hung ]; do /bin/sleep 0.1; done
else
	mkdir running || : > overlap
	/bin/sleep 0.1
	rmdir running
fi
exit 1
END
world_new
: > hung
printf -- '-t tcp -a %s\n' hung a1 a2 b1 > etc/discovery.conf
unit_start nvme-connect
ok 'an address that hangs does not stop the others' is_tried_again b1
ok 'whose commands do not overlap' test ! -e overlap
rm hung
tap_done
