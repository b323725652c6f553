/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/report/facts/fence_devices.h"

#include <errno.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/counted.h"
#include "base/file.h"
#include "base/hash.h"
#include "lib/daemon/paths.h"
#include "lib/daemon/pidfile.h"

#define DAEMON_PATH	"/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
#define RECORD_FILE	"fence-devices"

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

static void agent_add(struct fence_devices *devices, const char *program, const char *line)
{
	struct fence_agent *agent;
	char path[PATH_MAX];

	EACH_OF(known, devices, agent)
		if (!strcmp(known->path, program))
			return;
	if (!HAS_ROOM(devices, agent))
		return;
	agent = APPEND_TO(devices, agent);
	(void)snprintf(agent->path, sizeof(agent->path), "%s", program);
	agent->is_found = program_find(program, DAEMON_PATH, path);
	agent->lacks_ipmitool = fence_agent_needs_ipmitool(program, line) &&
				!program_find("ipmitool", DAEMON_PATH, path);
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
static bool section_begin(struct section *section, char *line, struct fence_devices *devices)
{
	char agent[256], path[PATH_MAX];
	int start = 0, end = 0;

	if (sscanf(line, "%*s %255s %n%255s %n", section->device, &start, agent, &end) != 2)
		return false;
	section->helper_digest = 0;
	if (!strcmp(section->device, FENCE_DEVICE) && !fnmatch("*/cmirror/fence", agent, 0) &&
	    !strncmp(line + end, FENCE_AGENT_KEY, strlen(FENCE_AGENT_KEY))) {
		if (!program_find(agent, DAEMON_PATH, path))
			agent_add(devices, agent, "");
		section->helper_digest = line_digest(0, agent);
		memset(line + start, ' ', (size_t)(end - start) + strlen(FENCE_AGENT_KEY));
		if (sscanf(line + start, "%255s", agent) != 1)
			return false;
	}
	section->digest = line_digest(0, line);
	agent_add(devices, agent, line);
	return true;
}

/* Returns false if @line does not belong in @section. */
static bool section_continue(struct section *section, const char *line,
			     struct fence_devices *devices)
{
	const char *node = strstr(line, "node=");
	char device[sizeof(section->device)];

	if (*line == '\n' || *line == ' ')
		*section->device = '\0';
	if (!*section->device || *line == '#' || !strncmp(line, "unfence", strlen("unfence")))
		return true;
	if (sscanf(line, "connect %255s", device) != 1 || strcmp(device, section->device) != 0 ||
	    !node || !HAS_ROOM(devices, connection))
		return false;
	*APPEND_TO(devices, connection) = (struct fence_connection){
		.nodeid = (uint32_t)strtoul(node + strlen("node="), NULL, 10),
		.digest = line_digest(section->digest, line),
		.fixed = section->helper_digest ?: line_digest(section->digest, line),
	};
	return true;
}

/* Returns false if @line names no agent. */
static bool fence_all_take(const char *line, struct fence_devices *devices)
{
	char agent[256];

	if (sscanf(line, "%*s %255s", agent) != 1)
		return false;
	agent_add(devices, agent, line);
	devices->is_for_all = true;
	devices->all_digest = line_digest(0, line);
	return true;
}

void fence_devices_parse(FILE *file, struct fence_devices *devices)
{
	struct section section = { .digest = 0 };
	bool is_good = true;
	uint32_t number = 0;
	char *line = NULL;
	size_t size = 0;

	while (file && is_good && !devices->is_for_all && getline(&line, &size, file) > 0) {
		number++;
		if (*section.device)
			is_good = section_continue(&section, line, devices);
		else if (!strncmp(line, "fence_all", strlen("fence_all")))
			is_good = !section.digest && fence_all_take(line, devices);
		else if (!strncmp(line, "device", strlen("device")))
			is_good = section_begin(&section, line, devices);
	}
	free(line);
	if (!is_good) {
		devices->bad_line = number;
	} else if (!devices->agent_count) {
		agent_add(devices, "dlm_stonith", "");	/* dlm_controld's default */
		devices->is_for_all = true;
	}
}

bool fence_devices_are_named(const char *text)
{
	FILE *file = text ? fmemopen((char *)text, strlen(text), "r") : NULL;
	struct fence_devices devices = {};

	fence_devices_parse(file, &devices);
	if (file)
		(void)fclose(file);
	/* Only dlm_controld's default is for all nodes and has no line, and so no digest. */
	return devices.agent_count && (!devices.is_for_all || devices.all_digest);
}

/* ---- what dlm_controld has loaded ---- */

struct loaded {
	int64_t started_ns;	/* of this dlm_controld */
	uint32_t is_unverified, count;
	struct {
		uint32_t nodeid, fixed;
		uint64_t digest;
	} node[FENCE_NODES_MAX];
};

struct digests {
	uint64_t whole, fixed;
};

static void digests_add(struct digests *sum, uint64_t whole, uint64_t fixed)
{
	sum->whole = cm_hash64(sum->whole, &whole, sizeof(whole)) | 1;
	sum->fixed = cm_hash64(sum->fixed, &fixed, sizeof(fixed)) | 1;
}

/* Both are 0 if the file gives that node no device. */
static struct digests node_digests(const struct fence_devices *devices, uint32_t nodeid)
{
	struct digests sum = {};

	if (devices->all_digest)
		digests_add(&sum, devices->all_digest, devices->all_digest);
	EACH_OF(connection, devices, connection)
		if (connection->nodeid == nodeid)
			digests_add(&sum, connection->digest, connection->fixed);
	return sum;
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
	    loaded->started_ns == started_ns && loaded->count <= FENCE_NODES_MAX)
		return true;
	*loaded = (struct loaded){ .started_ns = started_ns };
	loaded->is_unverified = !stat(DLM_CONF, &conf) &&
				pidfile_predates(DLM_CONTROLD_PIDFILE, conf.st_ctime);
	return false;
}

/* Adds the members that the record lacks. Returns whether there were any. */
static bool record_extend(struct loaded *loaded, const struct fence_devices *devices)
{
	uint32_t before = loaded->count;

	PATH_EACH(member, DLM_CLUSTER_DIR "/comms/[0-9]*") {
		uint32_t nodeid = (uint32_t)strtoul(basename(member), NULL, 10);
		uint32_t at = 0;

		while (at < loaded->count && loaded->node[at].nodeid != nodeid)
			at++;
		if (at < loaded->count || loaded->count >= FENCE_NODES_MAX)
			continue;
		loaded->node[loaded->count].nodeid = nodeid;
		loaded->node[loaded->count].fixed = (uint32_t)node_digests(devices, nodeid).fixed;
		loaded->node[loaded->count++].digest = node_digests(devices, nodeid).whole;
	}
	return loaded->count != before;
}

static void changes_add(bool records, struct fence_devices *devices)
{
	struct loaded loaded;
	struct stat pidfile;
	bool is_new;

	if (!pidfile_holder(DLM_CONTROLD_PIDFILE) || stat(DLM_CONTROLD_PIDFILE, &pidfile))
		return;
	is_new = !record_read(&loaded, nanoseconds(pidfile.st_mtim));
	if ((record_extend(&loaded, devices) || is_new) && records)
		(void)file_replace(CM_RUN_DIR, RECORD_FILE, FILE_CACHED, &loaded, sizeof(loaded));
	devices->is_unverified = loaded.is_unverified;
	for (uint32_t i = 0; i < loaded.count && !loaded.is_unverified; i++) {
		uint32_t nodeid = loaded.node[i].nodeid;
		struct digests now = node_digests(devices, nodeid);

		if (loaded.node[i].digest != now.whole &&
		    (!now.fixed || loaded.node[i].fixed != (uint32_t)now.fixed))
			*APPEND_TO(devices, change) =
				(struct fence_change){ nodeid, loaded.node[i].digest != 0 };
	}
}

int fence_devices_read(bool records, struct fence_devices *devices)
{
	FILE *file = fopen(DLM_CONF, "re");

	if (!file && errno != ENOENT)
		return -errno;
	fence_devices_parse(file, devices);
	if (file)
		(void)fclose(file);
	changes_add(records, devices);
	return 0;
}
