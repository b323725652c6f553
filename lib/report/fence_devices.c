/* SPDX-License-Identifier: GPL-2.0-only */
/* fence_devices.c - the fence devices of dlm.conf, and those that dlm_controld has loaded. */
#include <errno.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "base/hash.h"
#include "lib/daemon/paths.h"
#include "lib/daemon/pidfile.h"
#include "lib/report/prerequisites.h"

#define DAEMON_PATH	"/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
#define RECORD_FILE	"fence-devices"
#define NODES_MAX	128U
#define WAITS		"when a node dies, the others wait indefinitely"

#define EACH(item, devices, kind)                                                                  \
	for (const struct object *(item) = (devices)->object;                                      \
	     (item) && (item) < (devices)->object + (devices)->count; (item)++)                    \
		if (object_is(item, kind))

bool program_find(const char *name, const char *search, char *path)
{
	struct stat st;
	int len;

	if (strchr(name, '/'))
		search = "";
	for (;; search += len + 1) {
		len = (int)strcspn(search, ":");
		(void)snprintf(path, PATH_MAX, "%.*s%s%s", len, search, len ? "/" : "", name);
		if (!stat(path, &st) && S_ISREG(st.st_mode) && !access(path, X_OK))
			return true;
		if (!search[len])
			return false;
	}
}

/* ---- the file ---- */

bool fence_agent_needs_ipmitool(const char *agent, const char *arguments)
{
	static const char *const names[] = {
		"fence_ipmilan", "fence_ipmilanplus", "fence_idrac", "fence_imm", "fence_ilo3",
		"fence_ilo4", "fence_ilo5",
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(names); i++)
		if (!strcmp(basename(agent), names[i]))
			return !strstr(arguments, "ipmitool_path=") &&
			       !strstr(arguments, "ipmitool-path=");
	return false;
}

/* A @digest of 0 is left out. */
static void agent_add(struct reply *devices, const char *agent, const char *line, bool is_for_all,
		      uint64_t digest)
{
	char path[PATH_MAX];

	reply_add(devices, "agent", agent);
	if (fence_agent_needs_ipmitool(agent, line)) {
		reply_add(devices, "helper", "ipmitool");
		reply_add_number(devices, "has_helper",
				 program_find("ipmitool", DAEMON_PATH, path));
	}
	reply_add_number(devices, "is_found", program_find(agent, DAEMON_PATH, path));
	reply_add_number(devices, "is_for_all", is_for_all);
	if (digest)
		reply_add_number(devices, "digest", digest);
	reply_add(devices, "", "");
}

/* Blanks do not count, nor does a delay, which comes and goes with the number of nodes. */
static uint64_t line_digest(uint64_t seed, const char *line)
{
	for (; *line; line++) {
		if (!strncmp(line, " delay=", strlen(" delay=")))
			line += strcspn(line + 1, " \t\n");
		else if ((unsigned char)*line > ' ')
			seed = cm_hash64(seed, line, 1);
	}
	return seed >> 1 | 1;
}

/* A device and the lines up to the next one that is empty or indented. */
struct section {
	char device[256];	/* "" outside of one */
	uint64_t digest;	/* of the real agent and its arguments */
	uint64_t helper_digest;	/* of our helper's path, or 0 if the device does not use it */
};

/* Returns false if @line names no agent. It loses the name of our helper. */
static bool section_begin(struct section *section, char *line, struct reply *devices)
{
	char agent[256], path[PATH_MAX];
	int start = 0, end = 0;

	if (sscanf(line, "%*s %255s %n%255s %n", section->device, &start, agent, &end) != 2)
		return false;
	section->helper_digest = 0;
	if (!strcmp(section->device, FENCE_DEVICE) && !fnmatch("*/cmirror/fence", agent, 0) &&
	    !strncmp(line + end, FENCE_AGENT_KEY, strlen(FENCE_AGENT_KEY))) {
		if (!program_find(agent, DAEMON_PATH, path))
			agent_add(devices, agent, "", false, 0);
		section->helper_digest = line_digest(0, agent);
		memset(line + start, ' ', (size_t)(end - start) + strlen(FENCE_AGENT_KEY));
		if (sscanf(line + start, "%255s", agent) != 1)
			return false;
	}
	section->digest = line_digest(0, line);
	agent_add(devices, agent, line, false, 0);
	return true;
}

/* Returns false if @line does not belong in @section. */
static bool section_continue(struct section *section, const char *line, struct reply *devices)
{
	const char *node = strstr(line, "node=");
	char device[sizeof(section->device)];

	if (*line == '\n' || *line == ' ')
		*section->device = '\0';
	if (!*section->device || *line == '#' || !strncmp(line, "unfence", strlen("unfence")))
		return true;
	if (sscanf(line, "connect %255s", device) != 1 || strcmp(device, section->device) != 0 ||
	    !node)
		return false;
	reply_add_number(devices, "connect", strtoul(node + strlen("node="), NULL, 10));
	reply_add_number(devices, "digest", line_digest(section->digest, line));
	reply_add_number(devices, "fixed",
			 section->helper_digest ?: line_digest(section->digest, line));
	reply_add(devices, "", "");
	return true;
}

void fence_devices_parse(FILE *file, struct reply *devices)
{
	struct section section = { .digest = 0 };
	bool is_good = true, is_for_all = false;
	char *line = NULL, agent[256];
	uint64_t number = 0;
	size_t size = 0;

	while (file && is_good && !is_for_all && getline(&line, &size, file) > 0) {
		number++;
		if (*section.device) {
			is_good = section_continue(&section, line, devices);
		} else if (!strncmp(line, "fence_all", strlen("fence_all"))) {
			is_good = !section.digest && sscanf(line, "%*s %255s", agent) == 1;
			is_for_all = is_good;
			if (is_good)
				agent_add(devices, agent, line, true, line_digest(0, line));
		} else if (!strncmp(line, "device", strlen("device"))) {
			is_good = section_begin(&section, line, devices);
		}
	}
	free(line);
	if (!is_good) {
		reply_add_number(devices, "bad_line", number);
		reply_add(devices, "", "");
	} else if (!is_for_all && !section.digest) {
		agent_add(devices, "dlm_stonith", "", true, 0);	/* dlm_controld's default */
	}
}

bool fence_devices_are_named(const char *text)
{
	FILE *file = text ? fmemopen((char *)text, strlen(text), "r") : NULL;
	struct reply devices = { .count = 0 };
	bool has_any = false;

	fence_devices_parse(file, &devices);
	/* Only dlm_controld's default is for all nodes and has no line, and so no digest. */
	EACH(agent, &devices, "agent")
		has_any |= !object_number(agent, "is_for_all") || object_number(agent, "digest");
	reply_free(&devices);
	if (file)
		(void)fclose(file);
	return has_any;
}

/* ---- what dlm_controld has loaded ---- */

struct loaded {
	int64_t started_ns;	/* of this dlm_controld */
	uint32_t is_unverified, count;
	struct {
		uint32_t nodeid, fixed;
		uint64_t digest;
	} node[NODES_MAX];
};

/* @kind is "digest" or "fixed". The result is 0 if the file gives that node no device. */
static uint64_t node_digest(const struct reply *devices, uint64_t nodeid, const char *kind)
{
	uint64_t digest = 0;

	for (size_t i = 0; i < devices->count; i++) {
		const struct object *object = &devices->object[i];
		uint64_t own = object_number(object, object_is(object, "agent") ? "digest" : kind);

		if (own &&
		    (object_is(object, "agent") || object_number(object, "connect") == nodeid))
			digest = cm_hash64(digest, &own, sizeof(own)) | 1;
	}
	return digest;
}

static int64_t nanoseconds(struct timespec time)
{
	return time.tv_sec * 1000000000LL + time.tv_nsec;
}

/* Returns false if there is no record for the daemon that has started at @started_ns. */
static bool record_read(struct loaded *loaded, int64_t started_ns)
{
	struct stat conf;

	if (file_head(CM_RUN_DIR "/" RECORD_FILE, loaded, sizeof(*loaded)) == sizeof(*loaded) &&
	    loaded->started_ns == started_ns && loaded->count <= NODES_MAX)
		return true;
	*loaded = (struct loaded){ .started_ns = started_ns };
	loaded->is_unverified = !stat(DLM_CONF_FILE, &conf) &&
				pidfile_predates(DLM_CONTROLD_PIDFILE, conf.st_ctime);
	return false;
}

/* Adds the members that the record lacks. Returns whether there were any. */
static bool record_extend(struct loaded *loaded, const struct reply *devices)
{
	uint32_t before = loaded->count;

	PATH_EACH(member, DLM_CLUSTER_DIR "/comms/[0-9]*") {
		uint32_t nodeid = (uint32_t)strtoul(basename(member), NULL, 10);
		uint32_t at = 0;

		while (at < loaded->count && loaded->node[at].nodeid != nodeid)
			at++;
		if (at < loaded->count || loaded->count >= NODES_MAX)
			continue;
		loaded->node[loaded->count].nodeid = nodeid;
		loaded->node[loaded->count].fixed = (uint32_t)node_digest(devices, nodeid, "fixed");
		loaded->node[loaded->count++].digest = node_digest(devices, nodeid, "digest");
	}
	return loaded->count != before;
}

static void changes_add(bool records, struct reply *devices)
{
	struct loaded loaded;
	struct stat pidfile;
	bool is_new;

	if (!pidfile_holder(DLM_CONTROLD_PIDFILE) || stat(DLM_CONTROLD_PIDFILE, &pidfile))
		return;
	is_new = !record_read(&loaded, nanoseconds(pidfile.st_mtim));
	if ((record_extend(&loaded, devices) || is_new) && records)
		(void)file_replace(CM_RUN_DIR, RECORD_FILE, FILE_CACHED, &loaded, sizeof(loaded));
	if (loaded.is_unverified) {
		reply_add_number(devices, "unverified", 1);
		return;
	}
	for (uint32_t i = 0; i < loaded.count; i++) {
		uint32_t nodeid = loaded.node[i].nodeid;
		uint32_t fixed = (uint32_t)node_digest(devices, nodeid, "fixed");

		if (loaded.node[i].digest == node_digest(devices, nodeid, "digest") ||
		    (fixed && loaded.node[i].fixed == fixed))
			continue;
		reply_add_number(devices, "changed", nodeid);
		reply_add_number(devices, "had_device", loaded.node[i].digest != 0);
		reply_add(devices, "", "");
	}
}

int fence_devices_look(bool records, struct reply *devices)
{
	FILE *file = fopen(DLM_CONF_FILE, "re");

	if (!file && errno != ENOENT)
		return -errno;
	fence_devices_parse(file, devices);
	if (file)
		(void)fclose(file);
	if (!devices->is_short)
		changes_add(records, devices);
	return devices->is_short ? -ENOMEM : 0;
}

/* ---- the verdicts ---- */

static const struct object *object_find(const struct reply *devices, const char *key,
					uint64_t number)
{
	for (size_t i = 0; i < devices->count; i++)
		if (number && object_number(&devices->object[i], key) == number)
			return &devices->object[i];
	return NULL;
}

static bool is_repeated(const struct reply *devices, const struct object *agent)
{
	for (const struct object *other = devices->object; other < agent; other++)
		if (!strcmp(object_get(other, "agent"), object_get(agent, "agent")))
			return true;
	return false;
}

static void agent_judge(const struct finding_sink *sink, const struct object *agent,
			bool has_pacemaker)
{
	const char *path = object_get(agent, "agent"), *name = basename(path);

	if (!object_number(agent, "is_found"))
		finding_say(sink, FINDING_FENCING_MISSING, "install it, or name another in "
			    DLM_CONF_FILE, "the fence agent %s is not installed: " WAITS, path);
	else if (*object_get(agent, "helper") && !object_number(agent, "has_helper"))
		finding_say(sink, FINDING_FENCING_MISSING, "install ipmitool",
			    "the fence agent %s needs ipmitool: " WAITS, path);
	else if (!strcmp(name, "true") || !strcmp(name, "fence_dummy"))
		finding_say(sink, FINDING_FENCING_MISSING, "name a real one in " DLM_CONF_FILE,
			    "the fence agent %s stops no node: one that hangs and wakes up again "
			    "destroys data", path);
	else if (!strcmp(name, "dlm_stonith") && !has_pacemaker)
		finding_say(sink, FINDING_FENCING_MISSING, NULL,
			    "fencing is left to Pacemaker, which does not run: " WAITS);
}

struct target_names {
	char text[256];
};

static void target_add(struct target_names *names, const struct fence_target *target)
{
	size_t len = strlen(names->text);

	(void)snprintf(names->text + len, sizeof(names->text) - len, "%s%s", len ? ", " : "",
		       target->name);
}

/* dlm_controld leaves a node without a device to Pacemaker. */
static void targets_judge(const struct finding_sink *sink, const struct reply *devices,
			  const struct fence_target *targets, size_t count, bool has_pacemaker)
{
	struct target_names unconnected = { "" }, unloaded = { "" }, outdated = { "" };
	struct finding_advice restart = finding_advice(FINDING_FENCING_OUTDATED, NULL, NULL);

	for (const struct fence_target *target = targets; target < targets + count; target++) {
		const struct object *change = object_find(devices, "changed", target->nodeid);

		if (!has_pacemaker && !object_find(devices, "is_for_all", 1) &&
		    !object_find(devices, "connect", target->nodeid))
			target_add(&unconnected, target);
		else if (change && !has_pacemaker && !object_number(change, "had_device"))
			target_add(&unloaded, target);
		else if (change)
			target_add(&outdated, target);
	}
	if (*unconnected.text)
		finding_say(sink, FINDING_FENCING_MISSING, "add a line \"connect DEVICE node=ID\" "
			    "for each to " DLM_CONF_FILE ", not indented, right below its device",
			    "no fence device is connected to %s", unconnected.text);
	if (*unloaded.text)
		finding_say(sink, FINDING_FENCING_MISSING, restart.text, "dlm_controld has started "
			    "without a fence device for %s: " WAITS, unloaded.text);
	if (*outdated.text)
		finding_say(sink, FINDING_FENCING_OUTDATED, NULL, "dlm.conf has other fence "
			    "devices for %s than dlm_controld has loaded", outdated.text);
}

void fence_devices_judge(const struct finding_sink *sink, const struct reply *devices,
			 const struct fence_target *targets, size_t count, bool has_pacemaker)
{
	EACH(line, devices, "bad_line")
		finding_say(sink, FINDING_FENCING_MISSING, "give each device its connect lines and "
			    "then an empty line, or use fence_all alone; see dlm.conf(5)",
			    "dlm_controld reads no fence device from line %s of " DLM_CONF_FILE
			    " on", object_get(line, "bad_line"));
	EACH(agent, devices, "agent")
		if (!is_repeated(devices, agent))
			agent_judge(sink, agent, has_pacemaker);
	targets_judge(sink, devices, targets, count, has_pacemaker);
	if (object_find(devices, "unverified", 1))
		finding_say(sink, FINDING_FENCING_UNVERIFIED, NULL, "dlm.conf is newer than "
			    "dlm_controld, which may have loaded other fence devices");
}
