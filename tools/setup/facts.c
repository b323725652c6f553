/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/setup/facts.h"

#include <glob.h>
#include <ifaddrs.h>
#include <limits.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "base/file.h"
#include "base/sysfs.h"
#include "lib/daemon/o2cb_conf.h"
#include "lib/daemon/pacemaker.h"
#include "lib/device/mount_table.h"
#include "lib/report/facts/questions.h"
#include "tools/setup/corosync_conf.h"

#define PATIENCE_MS	60000U
#define LVM_SECTIONS	(SECTION_BIT(LVM_CONF) | SECTION_BIT(PVS) | SECTION_BIT(LVS))
#define SECTIONS \
	(SECTION_BIT(KERNEL) | SECTION_BIT(FILES) | SECTION_BIT(UNITS) | \
	 SECTION_BIT(MODULE_FILES) | SECTION_BIT(COROSYNC) | LVM_SECTIONS)
/* Prints "PATH BLOCKS BLOCK_SIZE" for a mount, and "PATH" for what a mount would hide. */
#define MOUNT_POINTS_SCRIPT \
	"for p in $0; do if mountpoint -q $p; then stat -f -c '%n %b %S' $p; " \
	"elif [ -e $p ] && [ -n \"$(ls -A $p)\" ]; then echo $p; fi; done 2> /dev/null"

static const char *line_of(const char *path)
{
	char line[256];

	(void)cm_sysfs_line(line, sizeof(line), "%s", path);
	return text_printf("%s", line);
}

const char *facts_multipath_path(const char *vg)
{
	return text_printf(MULTIPATH_CONFS "%s.conf", vg);
}

const char *facts_plan_path(const char *vg)
{
	return text_printf(PLAN_DIR "/%s.plan", vg);
}

static void files_add(json_t *facts, const char *vg)
{
	const char *const paths[] = {
		COROSYNC_CONF, DLM_CONF, LVM_CONF, O2CB_CLUSTER_CONF, O2CB_DEFAULTS, DLMD_DEFAULTS,
		WATCHDOG_LOAD, NVME_RULES, FSTAB, (CM_CONF_FILE), facts_multipath_path(vg),
		facts_plan_path(vg),
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(paths); i++) {
		char *text = file_text(paths[i]);

		if (text)
			doc_set(doc_child(facts, "files"), paths[i],
				json_string(text_escape(text)));
		free(text);
	}
	MOUNT_EACH(mount, MOUNT_TABLE)
		doc_set_text(doc_child(facts, "mounts"), text_escape(mount.point), mount.type);
}

static void network_add(json_t *facts, const json_t *names)
{
	const struct addrinfo hints = { .ai_socktype = SOCK_DGRAM };
	struct ifaddrs *own;

	if (!getifaddrs(&own)) {
		for (const struct ifaddrs *at = own; at; at = at->ifa_next)
			doc_set_add(doc_child(facts, "addresses"), text_of_address(at->ifa_addr));
		freeifaddrs(own);
	}
	DOC_EACH(name, names) {
		struct addrinfo *found;

		if (getaddrinfo(doc_string(name), NULL, &hints, &found))
			continue;
		for (const struct addrinfo *at = found; at; at = at->ai_next)
			doc_append(doc_array(doc_child(facts, "resolved"), doc_string(name)),
				   json_string(text_of_address(at->ai_addr)));
		freeaddrinfo(found);
	}
}

/* softdog is the one without hardware, and ipmi_watchdog has no entry in sysfs. */
static const char *watchdog_module(const char *device)
{
	const char *name = strcmp(basename(device), "watchdog") ? basename(device) : "watchdog0";
	const char *dir = text_printf("/sys/class/watchdog/%s", name);
	char module[PATH_MAX];

	if (realpath(text_printf("%s/device/driver/module", dir), module))
		return text_printf("%s", basename(module));
	if (access(dir, F_OK))
		return access("/sys/module/ipmi_watchdog", F_OK) ? "" : "ipmi_watchdog";
	return access(text_printf("%s/device", dir), F_OK) && !access("/sys/module/softdog", F_OK) ?
	       "softdog" : "";
}

static void watchdog_add(json_t *facts, const char *wanted)
{
	const char *best = NULL;
	glob_t found;

	if (glob(*wanted ? wanted : "/dev/watchdog?*", 0, NULL, &found) &&
	    (*wanted || access("/sys/module/ipmi_watchdog", F_OK) ||
	     glob("/dev/watchdog", 0, NULL, &found)))
		return;
	for (char **path = found.gl_pathv; *path; path++)
		if (!best || !strcmp(watchdog_module(best), "softdog"))
			best = *path;
	if (best) {
		doc_set_text(doc_child(facts, "watchdog"), "device", best);
		doc_set_text(doc_child(facts, "watchdog"), "module", watchdog_module(best));
	}
	globfree(&found);
}

static void daemons_add(json_t *facts, const struct node_facts *node)
{
	static const char *const states[] = {
		[UNIT_DISABLED] = "disabled", [UNIT_ENABLED] = "enabled", [UNIT_MASKED] = "masked",
	};

	for (enum unit_id id = 0; id < UNIT_COUNT; id++) {
		json_t *unit = doc_child(doc_child(facts, "units"), unit_name(id));

		doc_set(unit, "is_active", json_boolean(node->units.is_active[id]));
		doc_set_text(unit, "state", states[node->files.unit[id]]);
	}
	for (enum daemon_id id = 0; id < DAEMON_COUNT; id++)
		if (daemon_runs(node, id))
			doc_set_add(doc_child(facts, "running"), daemon_name(id));
	if (node->kernel.has_pacemaker)
		doc_set_add(doc_child(facts, "running"), "pacemakerd");
	doc_set(facts, "has_systemd", json_boolean(node->kernel.has_systemd));
	doc_set(facts, "pacemaker_owns_locks", json_boolean(node->files.pacemaker_owns_locks));
	doc_set(facts, "has_loaded_module", json_boolean(*node->kernel.module_version));
	doc_set(facts, "has_module",
		json_boolean(*node->kernel.module_version || *node->module_files.version));
}

static void cluster_add(json_t *facts, const struct node_facts *node)
{
	const struct membership *cluster = &node->corosync.cluster;

	doc_set_text(facts, "cluster", cluster->name);
	doc_set(facts, "is_two_node", json_boolean(cluster->has_two_node_setting));
	EACH_OF(listed, cluster, node) {
		doc_set_add(doc_child(facts, "listed"), text_printf("%u", listed->id));
		if (listed->is_member)
			doc_set_add(doc_child(facts, "members"), text_printf("%u", listed->id));
	}
	EACH_OF(lockspace, &node->kernel, lockspace)
		doc_set_add(doc_child(facts, "lockspaces"), lockspace->name);
	EACH_OF(nodeid, &node->kernel, lock_holder)
		doc_set_add(doc_child(facts, "lock_holders"), text_printf("%u", *nodeid));
}

static void mount_points_add(json_t *facts, const char *text)
{
	TEXT_EACH_LINE(line, text) {
		const char *path = text_part(line, strcspn(line, " "));
		char *rest;
		uint64_t blocks = strtoull(line + strlen(path), &rest, 10);

		if (blocks)
			doc_set_number(doc_child(facts, "mounted_mib"), path,
				       blocks * strtoull(rest, NULL, 10) >> 20);
		else
			doc_set_add(doc_child(facts, "filled"), path);
	}
}

static void vg_add(json_t *doc, const struct node_facts *node, const struct vg_facts *vg)
{
	doc_set_text(doc, "lock_args", vg->lock_args);
	doc_set_number(doc, "extent_mib", vg->extent_bytes >> 20);
	if (vg->missing_count)
		doc_set_number(doc, "missing_pvs", vg->missing_count);
	TEXT_EACH_WORD(tag, vg->tags, ",")
		doc_set_add(doc_child(doc, "tags"), tag);
	EACH_OF(pv, &node->pvs, pv)
		if (!strcmp(pv->vg, vg->name))
			doc_set_add(doc_child(doc, "pvs"), text_escape(pv->name));
	EACH_OF(lv, &node->lvs, lv) {
		if (strcmp(lv->vg, vg->name) != 0)
			continue;
		doc_set_text(doc_child(doc, "lvs"), lv->name, lv->tags);
		doc_set_number(doc_child(doc, "lv_mib"), lv->name, lv->size_bytes >> 20);
	}
}

static void lvm_add(json_t *facts, const struct node_facts *node, const json_t *request)
{
	const struct vg_facts *vg = facts_vg(node, doc_text(request, "vg"));
	const struct lvm_conf_facts *conf = &node->lvm_conf;

	doc_set(facts, "uses_lvmlockd", json_boolean(conf->use_lvmlockd));
	doc_set(facts, "extends_snapshots",
		json_boolean(conf->snapshot_autoextend_threshold < 100));
	doc_set(facts, "mixes_sector_sizes", json_boolean(conf->allow_mixed_block_sizes));
	doc_set(facts, "has_devices_file", json_boolean(conf->use_devicesfile &&
		!access("/etc/lvm/devices/system.devices", F_OK)));
	if (vg)
		vg_add(doc_child(facts, "vg"), node, vg);
	for (enum fact_section section = 0; section < SECTION_COUNT; section++)
		if (LVM_SECTIONS >> section & 1 && !fact_is_known(node, section))
			doc_set_text(facts, "lvm_error", node->status[section].state == FACT_STUCK ?
				     "a disk does not answer" : node->status[section].why);
	if (!doc_get(facts, "lvm_error"))
		doc_set(facts, "luns", facts_luns(request, node));
}

static void programs_add(json_t *facts, const json_t *names)
{
	char path[PATH_MAX];

	DOC_EACH(name, names)
		if (program_find(doc_string(name), getenv("PATH") ?: "", path))
			doc_set_text(doc_child(facts, "programs"), doc_string(name),
				     text_escape(path));
}

static const char *words_of(const json_t *strings)
{
	const char *words = "";

	DOC_EACH(string, strings)
		text_join(&words, " ", doc_string(string));
	return words;
}

static void commands_add(json_t *facts, const json_t *request)
{
	enum { QDEVICE, MOUNT_POINTS, COUNT };
	const struct question question[COUNT] = {
		[QDEVICE] = PROGRAM("corosync-qdevice-tool", "-s"),
		[MOUNT_POINTS] = PROGRAM("sh", "-c", (MOUNT_POINTS_SCRIPT),
					 words_of(doc_get(request, "mount_points"))),
	};
	struct answer answer[COUNT];

	ask_all(question, answer, COUNT, PATIENCE_MS);
	TEXT_EACH_LINE(line, answer[QDEVICE].text)
		if (text_starts(line, "Tie-breaker:"))
			doc_set_number(facts, "tie_breaker",
				       strtoul(line + strcspn(line, "0123456789"), NULL, 10));
	mount_points_add(facts, answer[MOUNT_POINTS].text);
	for (size_t i = 0; i < COUNT; i++)
		free(answer[i].text);
}

json_t *facts_collect(const json_t *request)
{
	NODE_FACTS_AUTO *node = node_facts_ask(SECTIONS, PATIENCE_MS);
	json_t *facts = json_object();
	struct utsname host = { 0 };

	(void)uname(&host);
	doc_set_number(facts, "format", FACTS_FORMAT);
	doc_set_text(facts, "hostname", text_short_host(host.nodename));
	doc_set_text(facts, "machine_id", line_of("/etc/machine-id"));
	doc_set_text(facts, "boot_id", line_of("/proc/sys/kernel/random/boot_id"));
	doc_set(facts, "is_root", json_boolean(!geteuid()));
	doc_set(facts, "needs_restart", json_boolean(!access(RESTART_FLAG, F_OK)));
	doc_set_text(facts, "fence_helper", CM_HELPER_DIR "/fence");
	files_add(facts, doc_text(request, "vg"));
	network_add(facts, doc_get(request, "names"));
	daemons_add(facts, node);
	cluster_add(facts, node);
	lvm_add(facts, node, request);
	watchdog_add(facts, doc_text(request, "watchdog"));
	programs_add(facts, doc_get(request, "programs"));
	commands_add(facts, request);
	return facts;
}
