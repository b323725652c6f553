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
#include "lib/report/corosync_state.h"
#include "lib/report/prerequisites.h"
#include "tools/doctor/doctor_ask.h"
#include "tools/setup/corosync_conf.h"

#define PATIENCE_MS	60000U
#define PV_FIELDS	"pv_major,pv_minor,pv_name,pv_free,pv_tags,vg_name,vg_lock_args,vg_tags," \
			"vg_extent_size"
/* Prints "PATH BLOCKS BLOCK_SIZE" for a mount, and "PATH" for what a mount would hide. */
#define MOUNT_POINTS_SCRIPT \
	"for p in $0; do if mountpoint -q $p; then stat -f -c '%n %b %S' $p; " \
	"elif [ -e $p ] && [ -n \"$(ls -A $p)\" ]; then echo $p; fi; done 2> /dev/null"

#define PROGRAM(...) { .argv = (const char *const[]){ __VA_ARGS__, NULL } }
/* These take no lock, so they work before the cluster does. */
#define LVM_REPORT(command, fields) \
	PROGRAM(LVM_PATH, command, "--readonly", "--shared", "--foreign", "--nameprefixes", \
		"--noheadings", "--unquoted", "--reportformat", "basic", "--separator", " ", \
		"--units", "b", "--nosuffix", "--config", \
		"global/use_lvmlockd=0 devices/hints=\"none\"", "-o", fields)

enum {
	ASK_UNITS, ASK_QDEVICE, ASK_MODULE, ASK_RUNNING, ASK_PROGRAMS, ASK_MOUNT_POINTS,
	ASK_LVM_CONF, ASK_PVS, ASK_LVS,
};

const char *facts_file(const json_t *facts, const char *path)
{
	const json_t *text = doc_get(doc_get(facts, "files"), path);

	return text ? text_unescape(doc_string(text)) : NULL;
}

bool facts_have(const json_t *facts, const char *set, const char *name)
{
	return doc_get(doc_get(facts, set), name);
}

bool facts_have_node(const json_t *facts, const char *set, unsigned int id)
{
	return facts_have(facts, set, text_printf("%u", id));
}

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

static void lockspaces_add(json_t *facts)
{
	PATH_EACH(path, "/sys/kernel/dlm/*")
		doc_set_add(doc_child(facts, "lockspaces"), basename(path));
	/* A node that has failed stays there until it is fenced. */
	PATH_EACH(path, DLM_CLUSTER_DIR "/spaces/*/nodes/*")
		doc_set_add(doc_child(facts, "lock_holders"), basename(path));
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

/* The words KEY=VALUE of @text, which @separators divide. */
static json_t *pairs_of(const char *text, const char *separators)
{
	json_t *pairs = json_object();

	TEXT_EACH_WORD(word, text, separators) {
		const char *value = strchr(word, '=');

		if (value && value[1])
			doc_set(pairs, text_part(word, (size_t)(value - word)),
				json_string(text_escape(value + 1)));
	}
	return pairs;
}

static void units_add(json_t *facts, const char *text)
{
	while (text && *text) {
		const char *end = strstr(text, "\n\n") ?: text + strlen(text);
		json_auto_t *said = pairs_of(text_part(text, (size_t)(end - text)), "\n");
		const char *id = doc_text(said, "Id");
		const char *name = text_part(id, (size_t)((strrchr(id, '.') ?: id) - id));
		json_t *unit = doc_child(doc_child(facts, "units"), name);

		doc_set(unit, "is_active", json_boolean(doc_is(said, "ActiveState", "active")));
		doc_set_text(unit, "state", doc_text(said, "UnitFileState"));
		text = end + strspn(end, "\n");
	}
}

static void corosync_add(json_t *facts, const char *qdevice)
{
	struct corosync_state state;

	corosync_state_read(&state, PATIENCE_MS);
	doc_set_text(facts, "cluster", state.cluster);
	doc_set(facts, "is_two_node", json_boolean(state.is_two_node));
	EACH_OF(node, &state, node) {
		doc_set_add(doc_child(facts, "listed"), text_printf("%u", node->id));
		if (node->is_member)
			doc_set_add(doc_child(facts, "members"), text_printf("%u", node->id));
	}
	TEXT_EACH_LINE(line, qdevice)
		if (text_starts(line, "Tie-breaker:"))
			doc_set_number(facts, "tie_breaker",
				       strtoul(line + strcspn(line, "0123456789"), NULL, 10));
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

static uint64_t mib_of(const json_t *row, const char *field)
{
	return strtoull(doc_text(row, field), NULL, 10) >> 20;
}

static void pv_add(json_t *vg, const json_t *row)
{
	doc_set_text(vg, "lock_args", doc_text(row, "LVM2_VG_LOCK_ARGS"));
	doc_set_number(vg, "extent_mib", mib_of(row, "LVM2_VG_EXTENT_SIZE"));
	TEXT_EACH_WORD(tag, doc_text(row, "LVM2_VG_TAGS"), ",")
		doc_set_add(doc_child(vg, "tags"), tag);
	if (text_starts(doc_text(row, "LVM2_PV_NAME"), "/"))
		doc_set_add(doc_child(vg, "pvs"), doc_text(row, "LVM2_PV_NAME"));
	else
		doc_count(vg, "missing_pvs");
}

static void lv_add(json_t *vg, const json_t *row)
{
	const char *name = doc_text(row, "LVM2_LV_NAME");

	doc_set_text(doc_child(vg, "lvs"), name, doc_text(row, "LVM2_LV_TAGS"));
	doc_set_number(doc_child(vg, "lv_mib"), name, mib_of(row, "LVM2_LV_SIZE"));
}

static json_t *lvm_add(json_t *facts, const char *name, const struct answer *answer)
{
	json_auto_t *conf = pairs_of(answer[ASK_LVM_CONF].text, "\n");
	const char *threshold = doc_text(conf, "snapshot_autoextend_threshold");
	json_t *pvs = json_object();

	doc_set(facts, "uses_lvmlockd", json_boolean(doc_is(conf, "use_lvmlockd", "1")));
	doc_set(facts, "extends_snapshots",
		json_boolean(strtol(threshold, NULL, 10) < 100));
	doc_set(facts, "mixes_sector_sizes",
		json_boolean(doc_is(conf, "allow_mixed_block_sizes", "1")));
	doc_set(facts, "has_devices_file",
		json_boolean(doc_is(conf, "use_devicesfile", "1") &&
			     !access("/etc/lvm/devices/system.devices", F_OK)));
	TEXT_EACH_LINE(line, answer[ASK_PVS].text) {
		json_t *row = pairs_of(line, " ");

		doc_set(pvs, text_printf("%s:%s", doc_text(row, "LVM2_PV_MAJOR"),
					 doc_text(row, "LVM2_PV_MINOR")), row);
		if (*name && doc_is(row, "LVM2_VG_NAME", name))
			pv_add(doc_child(facts, "vg"), row);
	}
	TEXT_EACH_LINE(line, answer[ASK_LVS].text) {
		json_auto_t *row = pairs_of(line, " ");

		if (doc_get(facts, "vg") && doc_is(row, "LVM2_VG_NAME", name))
			lv_add(doc_get(facts, "vg"), row);
	}
	for (size_t i = ASK_LVM_CONF; i <= ASK_LVS; i++)
		if (answer[i].status)
			doc_set_text(facts, "lvm_error",
				     answer[i].status == ASK_STUCK ? "a disk does not answer" :
				     text_last_line(answer[i].text ?: ""));
	return pvs;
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
	const char *vg = doc_text(request, "vg");
	const struct question question[] = {
		[ASK_UNITS] = PROGRAM("systemctl", "show",
				      "--property=Id,ActiveState,UnitFileState", "corosync",
				      "corosync-qdevice", "dlm", "cmirror-dlmd", "lvmlockd",
				      "lvmlocks", "cmirrord", "csnapd", "clvmd", "cmirror-iscsi",
				      "cmirror-nvme", "pacemaker"),
		[ASK_QDEVICE] = PROGRAM("corosync-qdevice-tool", "-s"),
		[ASK_MODULE] = PROGRAM("modinfo", "-n", "dm-log-cmirror"),
		[ASK_RUNNING] = PROGRAM("sh", "-c", "cat /proc/[0-9]*/comm 2> /dev/null"),
		[ASK_PROGRAMS] = PROGRAM("sh", "-c",
					 "for p in $0; do echo $p=$(command -v $p); done",
					 words_of(doc_get(request, "programs"))),
		[ASK_MOUNT_POINTS] = PROGRAM("sh", "-c", MOUNT_POINTS_SCRIPT,
					     words_of(doc_get(request, "mount_points"))),
		[ASK_LVM_CONF] = PROGRAM(LVM_PATH, "lvmconfig", "--typeconfig", "full",
					 "global/use_lvmlockd", "devices/use_devicesfile",
					 "devices/allow_mixed_block_sizes",
					 "activation/snapshot_autoextend_threshold"),
		[ASK_PVS] = LVM_REPORT("pvs", PV_FIELDS),
		[ASK_LVS] = LVM_REPORT("lvs", "vg_name,lv_name,lv_tags,lv_size"),
	};
	struct answer answer[CM_ARRAY_COUNT(question)];
	json_auto_t *pvs = NULL;

	ask_all(question, answer, CM_ARRAY_COUNT(question), PATIENCE_MS);
	units_add(facts, answer[ASK_UNITS].text);
	corosync_add(facts, answer[ASK_QDEVICE].text);
	mount_points_add(facts, answer[ASK_MOUNT_POINTS].text);
	doc_set(facts, "has_loaded_module", json_boolean(!access(MODULE_DIR, F_OK)));
	doc_set(facts, "has_module",
		json_boolean(!answer[ASK_MODULE].status || !access(MODULE_DIR, F_OK)));
	TEXT_EACH_LINE(name, answer[ASK_RUNNING].text)
		if (text_has_word("dlm_controld cmirror-dlmd lvmlockd pacemakerd cmirrord", name))
			doc_set_add(doc_child(facts, "running"), name);
	doc_set(facts, "programs", pairs_of(answer[ASK_PROGRAMS].text, "\n"));
	pvs = lvm_add(facts, vg, answer);
	if (!doc_get(facts, "lvm_error"))
		doc_set(facts, "luns", facts_luns(request, pvs));
	for (size_t i = 0; i < CM_ARRAY_COUNT(answer); i++)
		free(answer[i].text);
}

json_t *facts_collect(const json_t *request)
{
	json_t *facts = json_object();
	struct utsname host = { 0 };

	(void)uname(&host);
	doc_set_number(facts, "format", FACTS_FORMAT);
	doc_set_text(facts, "hostname", text_part(host.nodename, strcspn(host.nodename, ".")));
	doc_set_text(facts, "machine_id", line_of("/etc/machine-id"));
	doc_set_text(facts, "boot_id", line_of("/proc/sys/kernel/random/boot_id"));
	doc_set(facts, "is_root", json_boolean(!geteuid()));
	doc_set(facts, "has_systemd", json_boolean(!access("/run/systemd/system", F_OK)));
	doc_set(facts, "pacemaker_owns_locks", json_boolean(pacemaker_owns_locks()));
	doc_set(facts, "needs_restart", json_boolean(!access(RESTART_FLAG, F_OK)));
	doc_set_text(facts, "fence_helper", CM_HELPER_DIR "/fence");
	files_add(facts, doc_text(request, "vg"));
	network_add(facts, doc_get(request, "names"));
	lockspaces_add(facts);
	watchdog_add(facts, doc_text(request, "watchdog"));
	commands_add(facts, request);
	return facts;
}
