/* SPDX-License-Identifier: GPL-2.0-only */
/* The plan of cmirrorctl setup, its timeouts, and the editing of configuration files. */
#include <string.h>

#include "test/lib/tap.h"
#include "tools/setup/corosync_conf.h"
#include "tools/setup/settings.h"
#include "tools/setup/timeouts.h"

#define HEAD	"cluster: alpha\nnodes: n1 n2\nluns: /dev/a /dev/b\n"
#define AGENT	"fence: fence_ipmilan password=s3cr#t\nfence n1: ip=x\nfence n2: ip=y\n"
#define BEAT	"heartbeat: /dev/h1 /dev/h2 /dev/h3\n"
#define SITES	"cluster: alpha\nnodes east: n1\nnodes west: n2\nluns east: /dev/a\n"
#define QUORUM	"quorum-device: q\n"

static struct plan plan;

/* The error, or everything that was read. */
static const char *reading(const char *text)
{
	struct cm_errmsg err;
	const char *said;

	if (plan_parse(text, strlen(text), &plan, &err))
		return text_printf("%s", err.text);
	said = text_printf("%s %s %s(%s)", plan.cluster, plan.vg, plan.agent ?: "",
			   plan.agent_args ?: "");
	EACH_OF(node, &plan, node)
		text_add(&said, " %s@%s(%s)", node->name, node->site ?: "", node->fence_args ?: "");
	EACH_OF(lun, &plan, lun)
		text_add(&said, " %s@%s", lun->path, lun->is_heartbeat ? "beat" : lun->domain ?:
			 "");
	EACH_OF(fs, &plan, file_system)
		text_add(&said, " %s:%u:%s", fs->name, (unsigned int)fs->size_mib, fs->mount_point);
	return said;
}

static void test_forms(void)
{
	static const char *const forms[] = {
		HEAD AGENT "gfs2 data: 1536M /srv/data\n",
		"\xef\xbb\xbf# ours\r\ncluster: alpha\r\n\r\nnodes: n1, n2\r\nluns: "
		"/dev/a,/dev/b\r\nfence: fence_ipmilan password=s3cr#t # old\r\nfence n1: "
		"ip=x\r\nfence n2: ip=y\r\ngfs2 data: 1.5G /srv/data/",
		"Fence N2 : ip=y\rfence n1 = ip=x\r\tCLUSTER_NAME = \"alpha\"\rnode: n1\rnode: n2\r"
		"LUNs:\xc2\xa0['/dev/a', '/dev/b']\rfencing:fence_ipmilan\tpassword=s3cr#t\r"
		"GFS2 data: /srv/data, 1.5 GiB\r",
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(forms); i++)
		IS_STR(reading(forms[i]), "alpha vg fence_ipmilan(password=s3cr#t) n1@(ip=x) "
		       "n2@(ip=y) /dev/a@ /dev/b@ data:1536:/srv/data", "form %zu", i);
	IS_STR(reading(SITES "luns west: /dev/b\nquorum device: q\nvg: v.1\n" BEAT),
	       "alpha v.1 () n1@east() n2@west() /dev/a@east /dev/b@west /dev/h1@beat "
	       "/dev/h2@beat /dev/h3@beat", "two sites");
	IS_STR(plan.preferred, "east", "the first site is preferred");
}

static void test_refusals(void)
{
	static const char *const cases[][2] = {
		{ "", "the cluster has no name" },
		{ "cluster: a\nnodes: n1\n", "line 2: a cluster needs at least two nodes" },
		{ "cluster: a\nnodes: n1 n2\n", "the LUNs are missing" },
		{ HEAD, "the fencing is missing" },
		{ "cluster: seventeen-letters\n", "line 1: \"seventeen-letters\" cannot be" },
		{ "cluster: my cluster\n", "line 1: cluster takes one word" },
		{ "nodes: -oProxyCommand\n", "line 1: \"-oProxyCommand\" is neither" },
		{ "nodes:\n  - n1\n", "line 1: nodes has no value" },
		{ HEAD "cluster: beta\n", "line 4: cluster is already set in line 1" },
		{ HEAD "node: N1\n", "line 4: N1 is already named in line 2" },
		{ HEAD "lun: /dev/b\n", "line 4: /dev/b is already named in line 3" },
		{ HEAD "luns: /dev/sd{a,b}\n", "line 4: \"/dev/sd{a\" must be a path" },
		{ HEAD "disks: /dev/c\n", "line 4: unknown key \"disks\"" },
		{ HEAD "s3cr#t\n", "line 4: expected \"KEY: VALUE\"" },
		{ HEAD "fence n1 password=s3cr#t\n", "line 4: expected \"KEY: VALUE\"" },
		{ HEAD "fence: password=s3cr#t\n", "line 4: fence takes an agent" },
		{ HEAD "fence: fence_x password=\"a s3cr#t\"\n", "line 4: argument 2 of the agent"
		  },
		{ HEAD "fence: fence_x password=s3cr#t, a=b\n", "line 4: the value of password=" },
		{ HEAD "fence: fence_dummy\n", "line 4: fence_dummy stops no node" },
		{ HEAD "fence: fence_x\nfence n1: ip=x\n", "line 4: the agent cannot tell which" },
		{ HEAD "fence: fence_x\nfence n1: a=x\nfence n2: a=x\n", "line 4: n1 and n2 have" },
		{ HEAD AGENT "fence n3: ip=z\n", "line 7: n3 is not a node" },
		{ HEAD AGENT BEAT, "line 7: line 4 already chooses the fencing" },
		{ HEAD "heartbeat: /dev/h1 /dev/h2\n", "line 4: to survive the loss of an array" },
		{ HEAD "heartbeat: /dev/h1\n", "line 4: to survive the loss of an array" },
		{ HEAD BEAT "gfs2 d: 400 /srv\n", "line 5: gfs2 takes a size" },
		{ HEAD BEAT "gfs2 d: 1,5G /srv\n", "line 5: gfs2 takes a size" },
		{ HEAD BEAT "gfs2 d: 1.500G /srv\n", "line 5: gfs2 takes a size" },
		{ HEAD BEAT "gfs2 d: 1 500G /srv\n", "line 5: gfs2 takes a size" },
		{ HEAD BEAT "gfs2 d: 1G /srv/my data\n", "line 5: gfs2 takes a size" },
		{ HEAD BEAT "gfs2 d: 10M /srv\n", "line 5: GFS2 for 2 nodes needs at least 64M" },
		{ HEAD BEAT "token: 10000\n", "line 5: token takes whole seconds from 3 to 120" },
		{ HEAD BEAT "failover: 10 min\n", "line 5: failover takes whole seconds" },
		{ HEAD BEAT "mirrors: 2\n", "line 5: a mirror with 3 legs needs LUNs on 3" },
		{ HEAD BEAT "node: n3\n" QUORUM, "line 6: a quorum device needs an even number" },
		{ HEAD "fence: pacemaker\ngfs2 d: 1G /srv\n", "line 5: Pacemaker has to mount" },
		{ SITES "luns west: /dev/b\n" BEAT, "line 2: the cluster would lose quorum with" },
		{ SITES QUORUM "luns wset: /dev/b\n" BEAT, "line 3: site west has no LUN" },
		{ SITES QUORUM "luns: /dev/b\n" BEAT, "line 6: /dev/b needs the name of its site" },
		{ SITES QUORUM "luns west: /dev/b\nprefer: x\n", "line 7: no LUN is in site x" },
	};
	struct cm_errmsg err;

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++) {
		const char *said = reading(cases[i][0]);

		IS_STR(text_starts(said, cases[i][1]) && !strstr(said, "s3cr") ? cases[i][1] : said,
		       cases[i][1], "refusal %zu", i);
	}
	OK(plan_parse("\xff\xfe" "c\0l\0", 6, &plan, &err) && strstr(err.text, "UTF-16"), "UTF-16");
}

static void test_timeouts(void)
{
	struct timeouts t;
	bool is_ordered = true;

	reading(SITES QUORUM "luns west: /dev/b\n" BEAT);
	t = timeouts_derive(&plan, 30);
	IS_STR(text_printf("%u %u %u %u", t.no_path_s, t.deadline_s, t.fence_after_s,
			   2 * t.heartbeat_threshold), "20 40 80 112", "the manual's defaults");
	IS_U64(timeouts_derive(&plan, 0).deadline_s, 30, "without a command timeout");
	IS_U64(timeouts_derive(&plan, 180).deadline_s, 190, "with a long one");
	IS_U64(timeouts_derive(&plan, 86400).deadline_s, 610, "with an absurd one");
	plan.quorum_device.name = NULL;
	IS_U64(2 * timeouts_derive(&plan, 30).heartbeat_threshold, 68, "without a quorum device");
	plan.quorum_device.name = "q";
	for (plan.token_s = 3; plan.token_s <= 120; plan.token_s++)
		for (plan.failover_s = 5; plan.failover_s <= 600; plan.failover_s++) {
			unsigned int dead_ms;

			t = timeouts_derive(&plan, 30);
			dead_ms = 2000 * t.heartbeat_threshold;
			is_ordered &= plan.failover_s <= t.no_path_s &&
				t.no_path_s < t.deadline_s &&
				      t.deadline_s < t.fence_after_s && t.fence_after_s <= 3600 &&
				      2200 * plan.token_s + t.quorum_sync_ms <= dead_ms / 3 &&
				      1000 * t.deadline_s < dead_ms - 21000 && dead_ms <= 3600000;
		}
	OK(is_ordered, "the order of the limits holds for every plan");
}

static const char *with_lvmlockd(const char *text)
{
	return setting_put_lvm(text, "global", "use_lvmlockd = 1");
}

static void test_settings(void)
{
	IS_STR(setting_put("a = 1 # why\nb = 2", "a = 1"), "a = 1 # why\nb = 2", "the same value");
	IS_STR(setting_put("a=1\n# a = 3\nab=4\na=2\n", "a=5"), "a=1\n# a = 3\nab=4\na=5\n",
	       "the last setting counts");
	IS_STR(setting_put("b = 2", "a = 1"), "b = 2\na = 1\n", "a file without a last newline");
	IS_STR(with_lvmlockd("global {\n\t# use_lvmlockd is\n\t# use_lvmlockd = 0\n}\n"),
	       "global {\n\t# use_lvmlockd is\n\tuse_lvmlockd = 1\n}\n", "Debian's lvm.conf");
	IS_STR(with_lvmlockd("global {\nuse_lvmlockd=0\n# use_lvmlockd = 0\n}\n"),
	       "global {\n\tuse_lvmlockd = 1\n# use_lvmlockd = 0\n}\n", "a setting, not a comment");
	IS_STR(with_lvmlockd("global { a = 1 }\n"),
	       "global {\n\tuse_lvmlockd = 1\n a = 1 }\n", "a section in one line");
	IS_STR(with_lvmlockd(NULL), "global {\n\tuse_lvmlockd = 1\n}\n", "no lvm.conf");
	IS_STR(setting_put_lvm("global {\n}\nlog {\n\t# a = 70\n\t# a = 100\n}\n", "log", "a = 70"),
	       "global {\n}\nlog {\n\t# a = 70\n\ta = 70\n}\n", "after the file's example");
	IS_STR(setting_fence_devices("log_debug=1\nenable_fencing=0\n\nfence_all x\n", "device\n"),
	       "log_debug=1\ndevice\n", "dlm.conf keeps its other settings");
	IS_STR(setting_fstab_device("#/dev/a /srv x\n/dev/b /srv/d x\n/dev/c\t/srv/ x\n", "/srv"),
	       "/dev/c", "fstab");
	IS_STR(setting_fstab_device("/dev/a //srv//d x\n", "/srv/d"), "/dev/a", "extra slashes");
	IS_STR(text_unescape(text_escape("caf\xe9 100%41\n")), "caf\xe9 100%41\n", "Latin-1");
	IS_STR(text_diff("a\n# b\nc\nd\n", "a\nx\nd\ny\n"), "- c\n+ x\n+ y\n", "a difference");
	IS_STR(plan_hide_arguments("- device a passwd=x\tip=y password_script=/z "
				   "snmp_priv_passwd=w"),
	       "- device a passwd=********\tip=y password_script=/z snmp_priv_passwd=********",
	       "passwords are hidden");
	TEXT_EACH_WORD(key, "adminpass bmc_pwd client_secret authToken sshkey community "
		       "hexadecimal_kg pw credentials", " ")
		IS_STR(plan_hide_arguments(text_printf("%s=x", key)),
		       text_printf("%s=********", key), "and so is %s", key);
}

static void test_corosync_conf(void)
{
	static const char old[] = "totem {\n  cluster_name: alpha\n}\nnodelist {\n  # node {\n"
		"  node {\n    ring0_addr: fd00::1\n    nodeid: 7\n  }\n}\n"
		"quorum {\n  expected_votes: 1\n  two_node: 1\n}\n";
	struct corosync_conf conf;
	const char *grown;

	corosync_conf_read(old, &conf);
	IS_STR(text_printf("%s %u %u %s", conf.cluster, conf.node_count, conf.node[0].id,
			   conf.node[0].address), "alpha 1 7 fd00::1", "corosync.conf is read");
	IS_STR(text_diff(old, corosync_conf_update(old, &conf)),
	       "-   two_node: 1\n+ \ttwo_node: 0\n", "two_node is corrected for one node");
	conf.node[conf.node_count++] = (struct corosync_node){ 8, "n2", "fd00::2", "" };
	IS_STR(text_diff(old, corosync_conf_update(old, &conf)),
	       "+ \tnode {\n+ \t\tnodeid: 8\n+ \t\tname: n2\n+ \t\tring0_addr: fd00::2\n+ \t}\n"
	       "-   expected_votes: 1\n", "a new node");
	grown = corosync_conf_update(old, &conf);
	OK(corosync_conf_update(grown, &conf) == grown, "and it stays without a change");
}

int main(void)
{
	test_forms();
	test_refusals();
	test_timeouts();
	test_settings();
	test_corosync_conf();
	return tap_done();
}
