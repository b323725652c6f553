#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# cmirrorctl setup against a stand-in for ssh, which answers with made-up facts and runs nothing:
# what it would change in each state of the nodes, and what it refuses before any change.
# shellcheck disable=SC2016 # the variables are jq's
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}" "${CM_TOP_BUILDDIR:=$CM_TOP_SRCDIR}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
. "$CM_TOP_SRCDIR/test/lib/setup.sh"

for plan in agent sites; do
	changes . $plan ''
	ok "$plan: all changes for new nodes" diff -u "$data/$plan.changes" - <<< "$said"
done

nodes
setup agent ''
like 'a real run' "$status $(tail -n 1 <<< "$said")" '^0 Cluster alpha is ready: 3 nodes, VG vg'
is 'has the password in no command and no output' \
	"$(grep s3cret - "$SETUP_NODES/log" <<< "$said")" ''
like 'but in the input' "$(cat "$SETUP_NODES/input")" '^device power .* password=s3cret$'

nodes
echo 'start dlm' > "$SETUP_NODES/fails"
setup agent ''
like 'a step that fails' "$said" '^cmirrorctl: node-1: cannot start dlm: made to fail; journalctl'
is 'is the last' "$status $(grep -c vgcreate "$SETUP_NODES/log")" '1 0'

for text in action=status /dev/tcp/10.0.0.2/21064 'modprobe dm-log-cmirror'; do
	nodes 'del(.has_loaded_module)'
	echo "$text" > "$SETUP_NODES/fails"
	setup agent ''
	like "a check with $text fails" "$said" \
		'cannot (get the power|reach TCP port 21064|load the k)'
	is 'and nothing changes' "$status $(grep -c systemctl "$SETUP_NODES/log")" '1 0'
done

changes 'member(3)' agent ''
is 'a second run' "$steps" 'Nothing to change: the cluster matches the plan.'
changes 'member(3) | .vg.tags = set(["cmirror_io_deadline=45", "cmirror_fence_after=90"])' agent ''
is 'keeps changed limits' "$steps" 'Nothing to change: the cluster matches the plan.'
second='member(3) | .files["/etc/dlm/dlm.conf"] += "\ndevice pdu apc\nconnect pdu node=1 plug=1\n"'
changes "$second" agent ''
is 'and a second fence device' "$steps" 'Nothing to change: the cluster matches the plan.'
changes "$second" agent s/bmc2/bmc9/
is 'also when the first one changes' "$(grep '^ ' <<< "$said" | xargs)" \
	'- connect power node=2 ip=bmc2 + connect power node=2 ip=bmc9'
changes 'member(3)' agent '$a failover: 40'
like 'unless the plan has one' "$steps" 'policy vg --io-deadline 50 --fence-after 100$'
like 'which restarts one node at a time' "$steps" '^node-2: restart cmirrord, csnapd and clvmd'
changes 'member(3) | .needs_restart = ($n == 2)' agent ''
like 'also after an interruption' "$steps" '^node-2: restart'
changes 'member(3) | .vg.lvs.data = "cmirror_setup_mkfs" | del(.mounts)' agent ''
is 'an interrupted mkfs is repeated' "$(grep -oE 'lvcreate|mkfs.gfs2' <<< "$steps")" mkfs.gfs2
like 'unless the LV has been formatted by hand' "$(xargs <<< "$steps")" 'find no data .* mkfs.gfs2'
changes 'member(3) | del(.mounts)' agent ''
is 'and a finished one never' \
	"$(grep -oE 'lvcreate|mkfs.gfs2|mount /' <<< "$steps" | uniq)" 'mount /'

nvme='member(3) | .luns[0].ids = "nvme:nqn.a_1 address:10.0.1.1 " | .luns[1].ids = "nvme:pcie "'
changes "$nvme" agent ''
is 'NVMe over Fabrics gets a limit, and late connections' "$steps" \
	"node-1 node-2 node-3: create /etc/udev/rules.d/90-cmirror-nvme.rules
node-1 node-2 node-3: enable --now cmirror-nvme"
like 'for the subsystems of the plan' "$(grep '^ ' <<< "$said" | tr -d '\n')" \
	'^[^?]*=="nqn.a.1", [^?]*fast_io_fail_tmo."?="20", ATTR.ctrl_loss_tmo.="-1"$'

changes '.luns[1].command_timeout = if $n == 3 then 60 else 30 end' agent ''
like 'the deadline outlasts the command timeout' "$steps" ' --io-deadline 70 --fence-after 140$'
changes '.luns[4].command_timeout = 60' agent ''
like 'but only that of a LUN in the plan' "$steps" ' --io-deadline 30 --fence-after 60$'

changes 'member(3) | .luns[0, 4].multipaths = set(["36001 405"])' agent ''
is "the plan's multipath maps wait through a failover" "$(xargs <<< "$said")" \
	"node-1 node-2 node-3: create /etc/multipath/conf.d/cmirror-vg.conf + multipaths { \
+ multipath { + wwid 36001 405 + no_path_retry queue + } + }"
others='.luns[].obeys_no_path_timeout = true | .luns[2].content = "data" |
	.luns[3] += { content: "pv", detail: "other" }'
changes "$others" agent ''
like 'setup names the other LUNs whose queueing it shortens' "$(xargs <<< "$said")" \
	'node-2: I/O to /dev/mapper/hb1, /dev/mapper/hb2 will fail after 20 s'
changes "member(3) | $others" agent ''
is 'but only once' "$said" 'Nothing to change: the cluster matches the plan.'

four='s/node-3$/& node-4/; $a fence node-4: ip=bmc4'
changes 'if $n < 4 then member(3) else with_vg end' agent "$four"
ok 'a new node' diff -u "$data/node.changes" - <<< "$said"

changes 'if $n < 3 then site_member else with_regions end' sites \
	's/east: node-1/& node-3/; s/west: node-2/& node-4/'
ok 'a new node in each site' diff -u "$data/site-nodes.changes" - <<< "$steps"
like "with the cluster's dead time" "$said" 'O2CB_HEARTBEAT_THRESHOLD=70$'
is 'and the free node numbers' \
	"$(sed -nE 's/^ *\+ .(name = node-|number = )//p' <<< "$said" | tail -n 8 | paste -d= - - |
		xargs)" '1=0 3=1 4=2 2=5'

changes '.luns[1].content = "empty-pv"' agent ''
like 'an empty PV gets a new metadata area' "$(grep -E 'pvremove|vgcreate' <<< "$steps" | xargs)" \
	'^node-1: pvremove --lockopt skipgl /dev/mapper/b node-1: vgcreate'

pacemaker='/^fence/d; s/^gfs2.*/fence: pacemaker/'
by_pcs='configured(3) | running(3) | del(.files["/etc/dlm/dlm.conf"]) | .running.pacemakerd = "y" |
	.units.dlm = { is_active: false, state: "disabled" } | .pacemaker_owns_locks = true'
changes "$by_pcs" agent "$pacemaker"
is 'a cluster from pcs keeps its corosync and DLM' "$(grep -E 'corosync|dlm' <<< "$said")" ''
like 'and gets the VG' "$steps" \
	'^node-1: vgcreate --shared --metadatasize 16m vg /dev/mapper/a /dev/mapper/b$'
changes "$by_pcs | del(.running.cmirrord) | .units[].is_active = false" agent "$pacemaker"
is 'daemons that setup starts are not restarted' "$(grep -oE '(re)?start cmirrord' <<< "$steps")" \
	'start cmirrord'
disabled='.units.pacemaker.state = (if $n == 2 then "disabled" else "enabled" end)'
changes "$by_pcs | $disabled" agent "$pacemaker"
is 'Pacemaker may be disabled if it starts the DLM' "$(grep 'enable pacemaker' <<< "$said")" ''
changes "$by_pcs | $disabled | del(.pacemaker_owns_locks)" agent "$pacemaker"
like 'Pacemaker has to start with the DLM' "$said" '^Warning: node-2: .*systemctl enable pacemaker'

# asked ANSWER...: the plan that the questions write.
asked() {
	rm -f "$SETUP_NODES/cluster.plan"
	printf '%s\n' "$@" | env -C "$SETUP_NODES" script -qE never /dev/null \
		-c "$(realpath "$CM_TOP_BUILDDIR")/tools/cmirrorctl setup --dry-run" > /dev/null
	echo "status $? $(paste -sd'|' "$SETUP_NODES/cluster.plan")"
}
nodes "$by_pcs"
like 'the questions offer no GFS2 under Pacemaker' \
	"$(asked alpha '' 'node-1 node-2 node-3' '1 3' pacemaker '' '' '')" \
	'^status 0 .*fence: pacemaker.vg: vg$'
nodes
like 'each wrong answer is asked for again' \
	"$(asked 'two words' alpha '' node-1 '' 'node-1 node-9' '' '' 'node-1 node-2' '' 9 '1 2' \
		'1 3' fence_scsi '' '' 'a b' '' s3cret bmc1 ip=bmc1 ip=bmc2 global '' 1,5G '' \
		2G '' '' y '' all '' 'ops@' ops@example.com)" \
	"^status 0 cluster: alpha.nodes: node-1 node-2.luns: /dev/mapper/a /dev/mapper/b.fence: \
fence_ipmilan lanplus=1 username=admin password=s3cret.fence node-1: ip=bmc1.fence node-2: ip=bmc2.\
vg: vg.gfs2 data: all /srv/data.mail: ops@example.com\$"
nodes 'del(.luns[].ids)'
like 'LUNs that name no array get a name' \
	"$(asked alpha '' 'node-1 node-2' '' '1 2' '' '' s ip=1 ip=2 '' '' '')" \
	'^status 0 .*luns array1: /dev/mapper/a.luns array2: /dev/mapper/b.fence'
nodes 'del(.luns[].ids, .programs.sendmail) | .luns[].size_mib = 1024'
like 'from the user if there are more than two; and no mail without sendmail' \
	"$(asked alpha '' 'node-1 node-2' '' '1 2 3' x y x '' '' s ip=1 ip=2 '' '' root)" \
	'^status 0 .*luns x: /dev/mapper/a.luns y: /dev/mapper/b.luns x: .*/hb1.fence.*vg: vg$'
nodes
like 'and heartbeat for two sites' \
	"$(asked alpha 'east west' node-1 node-2 node-5 1 3 '' '2 4 5' '' '' '')" \
	'^status 0 .*luns west: /dev/mapper/b.heartbeat: .*/hb3.vg: vg$'

# The plans that each release has read or written still describe the same clusters.
for archive in "$CM_TOP_SRCDIR"/test/releases/data/*-plans.tar.xz; do
	for plan in agent cluster sites; do
		if [ $plan = sites ]; then nodes; else nodes 'member(3)'; fi
		said=$(tar -xOJf "$archive" ./$plan.plan |
			"$CM_TOP_BUILDDIR/tools/cmirrorctl" setup --dry-run - 2>&1)
		expected='Nothing to change: the cluster matches the plan.'
		[ $plan != sites ] || expected=$(< "$data/sites.changes")
		is "$plan.plan of ${archive##*/}" "$said" "$expected"
	done
done

refuses "$by_pcs" agent '' 'the plan needs "fence: pacemaker"'
refuses "$by_pcs"' | if $n == 2 then del(.running.lvmlockd) else . end' agent "$pacemaker" \
	'node-2: Pacemaker has not started lvmlockd'
refuses . agent "$pacemaker" 'node-1 does not run Pacemaker'
refuses . agent 's/node-2/node-9/' 'node-9: cannot log in as root with ssh: .*No route to host'
refuses 'if $n == 2 then { status: 127 } else . end' agent '' 'node-2: cmirror is not installed'
refuses 'if $n == 2 then { status: 2 } else . end' agent '' 'node-2: its cmirrorctl has no setup'
refuses '.machine_id = "same"' agent '' 'node-1 and node-2 have the same /etc/machine-id'
refuses 'del(.resolved)' agent '' 'node-1: node-1 is none of its addresses'
refuses 'del(.programs.ipmitool)' agent '' 'node-1, node-2, node-3: ipmitool is missing'
refuses '.lvm_error = "hangs" | del(.luns)' agent '' 'node-1: LVM does not work: hangs'
refuses '.lockspaces = set(["lvm_old"])' agent '' 'node-1 uses the shared VG old'
refuses '.mounts["/srv/data"] = "ext4"' agent '' 'line 9: node-1 has another file system at'
refuses 'member(3)' agent s/alpha/beta/ 'node-1 belongs to the cluster "alpha", not beta'
refuses 'member(3)' agent 's/ node-3$//; /node-3:/d' 'the plan lacks node-3, .* confirm its removal'
refuses 'member(3)' agent '$a token: 5' 'another token timeout'
refuses 'if $n < 3 then member(2) else with_vg end' agent "$four" 'would lose quorum among 4 nodes'
refuses with_vg agent '' "node-1 sees a VG vg that is not this cluster's"
refuses '.luns[1].content = "data"' agent '' 'line 4: /dev/mapper/b on node-1 holds data'
refuses 'if $n == 3 then .luns[1].content = "used" else . end' agent '' 'b on node-3 has partitions'
refuses '.luns[1] += { content: "pv", detail: "other" }' agent '' 'belongs to the VG other'
refuses 'if $n == 3 then del(.luns[1]) else . end' agent '' 'node-3 does not see the LUN'
refuses 'if $n == 2 then .luns[0].wwid = "b" | .luns[1].wwid = "a" else . end' agent '' \
	'/dev/mapper/a differs between node-1 and node-2'
refuses '.luns += [.luns[0] | .names = set(["/dev/sdz"])]' agent '' '2 paths to /dev/mapper/a'
refuses '.luns[0].names["/dev/dm-0"] = "y"' agent 's,/mapper/b,/dm-0,' 'is the same LUN as'
refuses '.luns[0].is_filtered = true' agent '' 'a filter in lvm.conf rejects /dev/mapper/a'
refuses '.luns[1].ids = .luns[0].ids' agent '' 'the LUNs are on 1 array'
refuses . agent s/400M/1G/ 'the file systems need 1028 MiB on each of 2 arrays'
refuses 'del(.luns[1].ids)' agent '' 'cannot tell the array of /dev/mapper/b'
refuses '.luns[1].sector_bytes = 4096' agent '' 'a has sectors of 512 bytes, and .*b of 4096'
refuses '.filled = set(["/srv/data"])' agent '' '/srv/data on node-1 is no empty directory'
refuses '.luns[1].content = "data"' agent '' 'blkdiscard -z -o 960M /dev/mapper/b && blkdiscard'
refuses 'del(.programs.sendmail)' agent '$a mail: root' 'sendmail is missing'
refuses . agent 's/s3cret/********/' 'no node has the secret for password='
refuses 'del(.watchdog)' sites '' 'node-1 has no watchdog'
refuses '.has_module = false' sites '' 'mirrors need the kernel module'
refuses '.has_module = false' agent '' 'cmirror-dkms and the headers of the running kernel, or set'
refuses '.files["/etc/cmirror/cmirror.conf"] = "client = \"connector\"\n"' sites '' \
	'two sites can lose writes'
refuses '.luns[4].ids = .luns[0].ids' sites '' '2 of the 3 heartbeat LUNs are on iscsi:a'
refuses '.luns[2:][].content = "region"' sites '' 'another cluster may be using'
refuses . sites '$a address node-5: node-1' 'node-5 is the node node-1'

nodes 'if $n == 2 then .luns[4].content = "data" else . end'
is 'the blank LUNs, by array' "$("$CM_TOP_BUILDDIR/tools/cmirrorctl" setup luns node-{1,2} |
	awk '{ print $NF }' | xargs)" \
	'iscsi:a /dev/mapper/a /dev/mapper/hb1 iscsi:b /dev/mapper/b /dev/mapper/hb2'

nodes 'member(3)'
said=$("$CM_TOP_BUILDDIR/tools/cmirrorctl" setup fence-test "$data/agent.plan" 2>&1 <<< n)
like 'a fencing test asks' "$said" 'Reset node-1 node-2 node-3 in turn.*no node was reset'
is 'and obeys' "$(grep -c STOP "$SETUP_NODES/log")" 0
"$CM_TOP_BUILDDIR/tools/cmirrorctl" setup fence-test --yes "$data/agent.plan" > /dev/null
is 'one node is back before the next is stopped' \
	"$(sed -nE 's/ .*(STOP|mountpoint).*/:\1/p' "$SETUP_NODES/log" | xargs)" \
	"$(echo node-{1,2,3}:{STOP,mountpoint})"
tap_done
