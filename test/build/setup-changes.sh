#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# cmirrorctl setup for a cluster that runs: it applies or names each difference from the plan,
# removes nodes, works while an array is away, and takes the cluster down.
# shellcheck disable=SC2016 # the variables are jq's
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}" "${CM_TOP_BUILDDIR:=$CM_TOP_SRCDIR}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
. "$CM_TOP_SRCDIR/test/lib/setup.sh"

all='node-1 node-2 node-3'
kept="$all: keep the plan in /etc/cmirror/vg.plan"

# differs FILTER SED PATTERN
differs() {
	nodes "$1"
	setup agent "$2"
	like "named: $3" "$status $(tr '\n' ' ' <<< "$said")" "^1 .*$3.* to you \$"
	is 'neither ready nor kept' "$(grep -E 'ready|matches|keep the plan' <<< "$said")" ''
}

nodes
setup agent ''
like 'the nodes keep the plan without its password' "$(tr '\n' '|' < "$SETUP_NODES/input")" \
	'fence: fence_ipmilan lanplus=1 username=admin password=\*{8}.fence node-1'
changes 'member(3)' agent 's/s3cret/********/'
is 'which stands for the one in dlm.conf' "$said" 'Nothing to change: the cluster matches the plan.'
changes 'member(3)' agent s/s3cret/n3w/
is 'a new password changes only dlm.conf' "$steps" "$all: change /etc/dlm/dlm.conf"
echo '{"findings":[{"verdict":"warning","kind":"fencing-outdated","text":"old"}]}' \
	> "$SETUP_NODES/doctor"
said=$("$CM_TOP_BUILDDIR/tools/cmirrorctl" setup fence-test --yes "$data/agent.plan" 2>&1)
like 'no fencing test while dlm_controld has other arguments' "$(xargs <<< "$said")" \
	'old .*no node was reset'
nodes
echo '{"findings":[{"verdict":"warning","severity":"ok","text":"meant","cure":"or not"},
	{"verdict":"warning","text":"of 0.4.0"}, {"verdict":"ok","text":"well"}]}' |
	jq -c . > "$SETUP_NODES/doctor"
setup agent ''
is "setup keeps the doctor's severities" "$status $(grep 'the doctor on' <<< "$said")" \
	"0 Notice from the doctor on $all: meant -> or not
Warning from the doctor on $all: of 0.4.0"
nodes 'member(3)'
echo action=status > "$SETUP_NODES/fails"
said=$("$CM_TOP_BUILDDIR/tools/cmirrorctl" setup fence-test --yes "$data/agent.plan" 2>&1)
like 'or while the agent fails' "$(xargs <<< "$said")" 'power status .*no node was reset'

changes 'member(3)' agent '$a mail: a@example.com, root'
is 'mail needs no restart' "$steps" "$all: change /etc/cmirror/cmirror.conf"$'\n'"$kept"
like 'and has both addresses' "$said" 'notify_mail = "a@example.com, root"'

# had LINES: a filter for a cluster whose kept plan has these lines too.
had() { printf 'member(3) | .files["/etc/cmirror/vg.plan"] += "%s\\n"' "$1"; }
conf='.files["/etc/cmirror/cmirror.conf"]'
mails="$conf += \"notify_mail = \\\"root\\\"\\n\""
changes "$(had 'mail: root') | $mails" agent ''
like 'a removed line ends the mail' "$(xargs <<< "$said")" "conf - notify_mail = root $kept\$"
changes "member(3) | $mails" agent ''
like 'but an address that no plan has set stays' "$said" 'Nothing to change'
changes "$(had 'failover: 50') | $conf |= sub(\"= 20\"; \"= 50\")" agent ''
like 'the failover time returns to its default' "$said" '\+ no_path_timeout = 20'
changes "$(had 'mirrors: 0') | del(.vg.tags[\"cmirror_mirrors=1\"])" agent ''
like 'and so does the number of mirrors' "$steps" 'policy vg --mirrors 1'
refuses "$(had 'token: 30') | .files[\"/etc/corosync/corosync.conf\"] |=
	sub(\"token: [0-9]+\"; \"token: 30000\")" agent '' 'another token timeout'

links='$a link node-1: 10.0.1.1\nlink node-2: 10.0.1.2\nlink node-3: 10.0.1.3'
changes . agent "$links"
is 'a second link' "$(grep -oE 'ring1_addr.*|protocol.*' <<< "$said" | xargs)" \
	'protocol=sctp ring1_addr: 10.0.1.1 ring1_addr: 10.0.1.2 ring1_addr: 10.0.1.3'
refuses 'member(3)' agent "$links" 'node-1 has no second link in the cluster'
refuses "$(had "${links#* }") | .files[\"/etc/corosync/corosync.conf\"] |=
	gsub(\"nodeid\"; \"ring1_addr: 10.0.1.1\\nnodeid\")" agent '' 'node-1 has a second link'
refuses . agent "${links/1.2/1.9}" '10.0.1.9 is not another of its addresses'

grown=$'node-1: lvextend -L 600M vg/data\nnode-1: gfs2_grow -q /srv/data\n'$kept
changes 'member(3)' agent s/400M/600M/
is 'a larger size' "$steps" "$grown"
changes 'member(3) | .vg.lv_mib.data = 600 | .mounted_mib["/srv/data"] = 399' agent s/400M/600M/
is 'is completed after an interruption' "$steps" "${grown#*$'\n'}"
changes 'member(3)' agent s/400M/410M/
is 'a few extents are too little for GFS2' "$steps" $'node-1: lvextend -L 412M vg/data\n'"$kept"
refuses 'member(3)' agent s/400M/1100M/ 'the file systems need 700 MiB'
changes '.luns[1].size_mib = 2048' agent 's/400M/all/; $a gfs2 small: 100M /srv/small'
is 'all is what the smaller array has left' "$(grep -oE -- '-L [0-9]+M' <<< "$steps" | xargs)" \
	'-L 888M -L 100M'
changes 'member(3)' agent s/400M/all/
like 'also of a file system that exists' "$steps" 'lvextend -L 992M'
changes 'member(3) | .luns[0].free_mib = 8' agent s/400M/all/
is 'until nothing is left, which health then accepts' "$steps" \
	'node-1: vgchange --addtag cmirror_accept=vg-full:vg vg'
nodes 'member(3)'
setup agent s/400M/all/
like 'the kept plan has the size that it came to' "$(< "$SETUP_NODES/input")" '^gfs2 data: 992M '

differs 'member(3)' s/400M/300M/ 'data has 400M, and GFS2 cannot shrink'
differs 'member(3) | .vg.pvs += set(["/dev/mapper/hb1"])' '' 'has the PV /dev/mapper/hb1'
own='/dev/vg/data /srv/data gfs2 noatime,_netdev,nofail,x-systemd.device-timeout=0 0 0\n'
for change in /^gfs2/d 's,/srv/data,/srv/other,'; do
	differs "member(3) | .files[\"/etc/fstab\"] = \"$own\"" $change \
		'mounts /dev/vg/data at /srv/data'
done

away='.luns[1].content = "unreadable" | .vg.missing_pvs = 1 | del(.vg.pvs["/dev/mapper/b"])'
changes "member(3) | $away" agent s/s3cret/n3w/
is 'an array is away' "$steps" "Warning: /dev/mapper/b is away: repeat this command when it is back
$all: change /etc/dlm/dlm.conf"
changes "member(3) | if \$n == 1 then $away | del(.luns[1]) else . end" agent ''
like 'or one node has lost it' "$(xargs <<< "$said")" 'b is away on node-1 Nothing to change'
changes "member(3) | $away | del(.luns[1]) | .luns[0].multipaths = set([\"a\"]) |
	.files[\"/etc/multipath/conf.d/cmirror-vg.conf\"] = \"a and b\"" agent ''
like 'multipath keeps its entry' "$said" 'Nothing to change'
refuses "member(3) | $away" agent 's,^luns.*,& /dev/mapper/typo,' 'typo is no disk'

two='s/ node-3$//; /node-3:/d'
changes 'member(3)' agent "$two"
ok 'a node leaves' diff -u "$data/leave.changes" - <<< "$said"
dead='member(3) | del(.members["3"]) |
	.files["/etc/corosync/corosync.conf"] |= sub("node-3"; "gone")'
nodes "$dead"
setup agent "$two" --yes
like 'a dead one too' "$status $(xargs <<< "$said")" '^0 Warning: gone does not answer.* is ready'
refuses "$dead | .lock_holders = ids(3)" agent "$two" 'gone has failed, and is not fenced yet'
refuses "$dead | .members = ids(3)" agent "$two" 'gone, which runs in the cluster'
absent='s/node-3/gone/; s/s3cret/n3w/'
nodes "$dead"
setup agent "$absent"
like 'the survivors get a new password while a node is down' "$status $(xargs <<< "$said")" \
	'^1 node-1 node-2: change /etc/dlm/dlm.conf .*gone: cannot log in.* only the fence'
like 'also for that node' "$(xargs < "$SETUP_NODES/input")" 'password=n3w .*node=3 ip=bmc3'
nodes "$dead"
echo password=n3w > "$SETUP_NODES/fails"
setup agent "$absent"
like 'but no wrong one' "$(xargs <<< "$said")" 'power status of node-1 .* nothing was changed$'
is 'and the error does not repeat it' "$(grep -oE 'fail with [^;]*' <<< "$said" | uniq)" \
	'fail with ********'
refuses "$dead" agent 's/node-3/gone/; s/400M/600M/' 'while a node is absent, setup can only'
refuses 'member(3)' agent "$absent" 'gone: cannot log in'
refuses 'member(4)' agent "$two" 'would lose quorum: start the stopped ones, or remove fewer'
changes "if \$n < 3 then $dead else with_vg end" agent s/node-3/node-4/
like 'and another takes its place in the same run' "$(xargs <<< "$said")" \
	'- nodeid: 3 .*\+ nodeid: 4 .*reload corosync'
changes 'member(2) | .is_two_node = false |
	.files["/etc/corosync/corosync.conf"] |= sub("two_node: 1"; "")' agent "$two"
like 'two nodes that were left by hand get two_node' "$(xargs <<< "$said")" \
	'\+ two_node: 1 node-1: reload corosync'
changes site_member sites 's/prefer: west/prefer: east/'
like 'the tie-breaker follows the preferred site' "$(xargs <<< "$said")" \
	'\+ tie_breaker: 1 .*stop corosync-qdevice .*start corosync-qdevice'

# down FILTER PLAN OPTION...
down() {
	nodes "$1"
	said=$("$CM_TOP_BUILDDIR/tools/cmirrorctl" setup take-down "${@:3}" "$data/$2.plan" \
		2>&1 <<< n)
}
down 'member(3)' agent --erase
like 'a take-down asks' "$said" 'DESTROY all data of the VG vg.*nothing was changed'
is 'and obeys' "$(grep -c umount "$SETUP_NODES/log")" 0
down 'member(3)' agent --dry-run
is 'it keeps the data' "$(grep -oE 'addtag.*|vgremove|erase' <<< "$said")" \
	'addtag cmirror_setup_down vg'
like 'looks for open LVs before it unmounts, and ends the queueing' "$(xargs <<< "$said")" \
	'look for LVs .*unmount .* remove /etc/multipath/conf.d/cmirror-vg.conf'
down "member(3) | $away" agent --yes
like 'not while an array is away' "$(xargs <<< "$said")" 'b is away .* nothing was changed'
# down_without FILTER: takes down a cluster of two, one of which does not answer.
down_without() {
	nodes 'member(2) | .files["/etc/corosync/corosync.conf"] |=
		(sub("node-1"; "10.0.0.1") | sub("node-2"; "gone")) | '"$1"
	sed "$two; s/node-2/gone/" "$data/agent.plan" > "$SETUP_NODES/two.plan"
	said=$("$CM_TOP_BUILDDIR/tools/cmirrorctl" setup take-down --yes "$SETUP_NODES/two.plan" \
		2>&1 | xargs)
}
down_without '.members = ids(1)'
like 'the survivor of two goes down alone' "$said" 'gone does not answer.* Cluster .* is down'
down_without '.members = ids(1) | .lock_holders = ids(2)'
like 'not before the other is fenced' "$said" 'gone has failed, and is not fenced .*was changed$'
down_without .
like 'or while that runs' "$said" 'gone, which runs in the cluster.*nothing was changed$'
down_without '.cluster = "" | .lockspaces = {}'
like 'or if no cluster can tell' "$said" 'gone: cannot log in.*nothing was changed$'
down site_member sites --dry-run --erase
is 'unless told otherwise' "$(grep -oE 'vgremove|erase.*' <<< "$said" | xargs)" \
	"vgremove erase $(echo /dev/mapper/{a,b}) erase $(echo /dev/mapper/hb{1,2,3})"
down 'member(3) | .vg.pvs += set(["/dev/mapper/hb1"])' agent --erase --yes
like 'but no PV that the plan lacks' "$(xargs <<< "$said")" 'hb1, which .* nothing was changed'
nodes 'with_vg | .vg.tags += set(["cmirror_setup_down"]) | .files["/etc/dlm/dlm.conf"] =
	([3, 1, 2] | map("connect power node=\(. + 4) ip=bmc\(.) password=p\(.)\n") | add)'
setup agent 's/ password=s3cret//; s/ip=bmc./& password=********/'
like 'each node has its own password again, under its new ID' "$(xargs < "$SETUP_NODES/input")" \
	'node=1 ip=bmc1 password=p1 .*node=3 ip=bmc3 password=p3'
changes 'with_vg | .vg.tags += set(["cmirror_setup_down"])' agent ''
is 'setup takes the VG again' "$(grep -oE 'vgcreate|lvcreate|mkfs|deltag.*' <<< "$steps")" \
	'deltag cmirror_setup_down vg'

# fenced NODE_ID: what the agent gets, while dlm_controld still passes the old arguments.
fenced() {
	printf '%s\n' password=old "node=$1" ip=old fail_time=7 |
		"$CM_TOP_SRCDIR/scripts/units/fence" "$SETUP_NODES/dlm.conf" "$record" |
		paste -sd' '
}
# recorded TEXT: prints the record of the agent's error, which is written after the agent has ended.
recorded() {
	for _ in {1..300}; do
		! grep -sF "$1" "$record" || return 0
		sleep 0.1
	done
}
record=$SETUP_NODES/fence-error
printf '%s\n' 'device pdu false' 'connect pdu node=1 plug=1' '' \
	'device power /usr/libexec/cmirror/fence agent=cat password=$(x)\n*' \
	'connect power node=12 ip=twelve' 'connect power node=1 ip=one' > "$SETUP_NODES/dlm.conf"
is 'the fence helper reads the file' "$(fenced 1)" 'password=$(x)\n* ip=one node=1 fail_time=7'
like 'and fences no other node' "$(fenced 2)$(recorded node=2)" \
	'^node=2 fail_time=7 error=.*has no line "connect power node=2"$'
install /dev/stdin "$SETUP_NODES/agent" << 'END'
#!/bin/sh
printf '%s\n' debug '' '2027-01-02 03:04:05,678 ERROR: 1 login failed' "$(paste -sd,)" '' >&2
exit 3
END
printf '%s\n' "device power $SETUP_NODES/agent username=ad* password=ad*min lanplus=1" \
	'connect power node=1 ip=bmc' > "$SETUP_NODES/dlm.conf"
"$CM_TOP_SRCDIR/scripts/units/fence" "$SETUP_NODES/dlm.conf" "$record" <<< $'node=1\nfail_time=8'
is "the helper has the agent's status" $? 3
is "and keeps its error without the arguments' values" "$(recorded fail_time=8)" \
	"node=1 fail_time=8 error=ERROR: 1 login failed $(printf '%s,' {username,password}='***' \
		lanplus=1 'ip=***' node=1)fail_time=8"
"$CM_TOP_SRCDIR/scripts/units/fence" "$SETUP_NODES/dlm.conf" /nowhere/record \
	<<< $'node=1\nfail_time=9'
is 'the agent runs without a place for the record' $? 3
said=$("$CM_TOP_SRCDIR/scripts/units/fence" "$SETUP_NODES/dlm.conf" "$record" <<< node=1 2>&1)
like 'a question for the power status leaves the record alone' "$(< "$record") ${said//$'\n'/ }" \
	'^node=1 fail_time=8 .* debug '
tap_done
