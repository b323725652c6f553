# SPDX-License-Identifier: GPL-2.0-only
# The facts of tools/setup/facts.h for setup.sh.
def set(names): names | map({ (.): . }) | add;
def ids($count): set([range(1; $count + 1) | tostring]);
def lun(name; array; mib): ("/dev/mapper/" + name) as $path |
	{ device: $path, names: set([$path]), wwid: name, size_mib: mib, ids: "iscsi:\(array) ",
	  content: "blank", sector_bytes: 512 };

def node($n): {
	format: 2, hostname: "node-\($n)", machine_id: "m\($n)", boot_id: "b\($n)", is_root: true,
	has_systemd: true, has_module: true, has_loaded_module: true, cluster: "debian",
	members: ids(1), listed: ids(1), fence_helper: "/h/fence",
	files: {
		"/etc/corosync/corosync.conf":
			("totem {\n\tcluster_name: debian\n}\n" +
			 "nodelist {\n\tnode {\n\t\tring0_addr: 127.0.0.1\n\t}\n}\n"),
		"/etc/lvm/lvm.conf": "global {\n\t# use_lvmlockd = 0\n}\nactivation {\n}\n",
		"/etc/fstab": "/dev/sda1 / ext4 defaults 0 1\n" },
	units: (set(["corosync", "dlm", "lvmlockd", "lvmlocks", "cmirrord", "csnapd", "clvmd"]) |
		map_values({ is_active: true, state: "enabled" })),
	running: set(["dlm_controld", "lvmlockd", "cmirrord"]),
	programs: (set(["corosync", "dlm_controld", "lvmlockd", "cmirror-dlmd", "corosync-qdevice",
		"mkfs.gfs2", "ipmitool", "fence_ipmilan", "sendmail"]) |
		map_values("/usr/sbin/" + .)),
	addresses: set(["127.0.0.1", "10.0.0.\($n)", "10.0.1.\($n)"]),
	resolved: ([range(1; 6) |
		{ "node-\(.)": [if . == $n then "127.0.1.1" else "10.0.0.\(.)" end] }] | add),
	watchdog: { device: "/dev/watchdog0", module: "iTCO_wdt" },
	luns: [lun("a"; "a"; 1024), lun("b"; "b"; 1024), lun("hb1"; "a"; 4), lun("hb2"; "b"; 4),
		lun("hb3"; "c"; 4)] };

# The states that agent.plan leads to, with this many nodes.
def configured($count): .uses_lvmlockd = true | .extends_snapshots = true | .files += {
	"/etc/corosync/corosync.conf":
		("totem {\n\tcluster_name: alpha\n\ttoken: 10000\n}\nquorum {\n" +
		(if $count == 2 then "\ttwo_node: 1\n" else "" end) + "}\nnodelist {\n" +
		([range(1; $count + 1) |
			"\tnode {\n\t\tnodeid: \(.)\n\t\tring0_addr: node-\(.)\n\t}\n"] | add) +
		"}\n"),
	"/etc/dlm/dlm.conf": ("device power /h/fence " +
		"agent=/usr/sbin/fence_ipmilan " +
		"lanplus=1 username=admin password=s3cret\n" +
		([range(1; $count + 1) | "connect power node=\(.) ip=bmc\(.)\n"] | add)) };
def running($count): . +
	{ cluster: "alpha", members: ids($count), listed: ids($count), is_two_node: ($count == 2) };
def with_vg: .luns[:2][] += { content: "pv", detail: "vg", free_mib: 600 } |
	.vg = { lock_args: "1.0.0:alpha", lvs: { data: "" }, lv_mib: { data: 400 },
		pvs: set(["/dev/mapper/a", "/dev/mapper/b"]),
		tags: set(["cmirror_mirrors=1", "cmirror_io_deadline=30",
			"cmirror_fence_after=60"]) };
def member($count): configured($count) | running($count) | with_vg |
	.files["/etc/cmirror/vg.plan"] = env.SETUP_KEPT |
	.units["cmirror-iscsi"].state = "enabled" |
	.lockspaces = set(["lvm_vg"]) | .mounts["/srv/data"] = "gfs2" |
	.files["/etc/fstab"] += "/dev/vg/data /srv/data gfs2 noatime 0 0\n" |
	.files["/etc/cmirror/cmirror.conf"] =
		"repair_delay = 120\nno_path_timeout = 20\nproxy_witness = 1\n" +
		"capacity_warning = 80\n";

# The same for sites.plan, with other node numbers and another dead time.
def with_regions: with_vg | .luns[2:][] += { content: "region", detail: "1/3" } |
	.luns[0].tags = set(["east"]) | .luns[1].tags = set(["west"]) |
	.vg.tags += set(["cmirror_domain=east", "cmirror_prefer=west"]);
def o2cb_node($n; $number): "node:\n\tname = node-\($n)\n\tcluster = alpha\n" +
	"\tnumber = \($number)\n\tip_address = 10.0.0.\($n)\n\tip_port = 7777\n\n";
def site_member: member(2) | with_regions | .running = set(["cmirror-dlmd"]) |
	.units.dlm.state = "masked" | .units["cmirror-dlmd", "corosync-qdevice"] = .units.corosync |
	.is_two_node = false | .tie_breaker = 2 | .vg.lv_mib.data = 512 |
	.files["/etc/corosync/corosync.conf"] |= sub("\ttwo_node: 1\n";
		"device {\nnet {\nhost: node-5\ntie_breaker: 2\n}\n}\n") |
	.files += {
		"/etc/ocfs2/cluster.conf": (o2cb_node(1; 0) + o2cb_node(2; 5)),
		"/etc/default/o2cb": "O2CB_BOOTCLUSTER=alpha\nO2CB_HEARTBEAT_THRESHOLD=70\n",
		"/etc/default/cmirror-dlmd":
			"DEVICES=\"/dev/mapper/hb1 /dev/mapper/hb2 /dev/mapper/hb3\"\n",
		"/etc/modules-load.d/cmirror-watchdog.conf": "iTCO_wdt\n" };
