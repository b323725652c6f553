/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/report/facts/node_facts.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/timed_call.h"
#include "lib/daemon/pacemaker.h"

#define COLLECTOR	CM_HELPER_DIR "/node-facts"
/* It asks in two rounds, each of which takes up to three times the patience. */
#define PATIENCES_MAX	7U

struct section_place section_place(enum fact_section section)
{
#define PLACE(id, member) \
	{ offsetof(struct node_facts, member), sizeof((struct node_facts *)NULL)->member },
	static const struct section_place places[] = { FACT_SECTIONS(PLACE) };

	return places[section];
}

struct node_facts *node_facts_new(void)
{
	struct node_facts *facts = mmap(NULL, sizeof(*facts), PROT_READ | PROT_WRITE,
					MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);

	CM_ASSERT(facts != MAP_FAILED);
	return facts;
}

void node_facts_free(struct node_facts **facts)
{
	if (*facts)
		(void)munmap(*facts, sizeof(**facts));
	*facts = NULL;
}

void node_facts_note(struct node_facts *facts, enum fact_section section, int result,
		     const char *why)
{
	struct fact_status *status = &facts->status[section];

	if (result == -ETIMEDOUT)
		*status = (struct fact_status){ FACT_STUCK, "no answer in time" };
	else if (!result)
		*status = (struct fact_status){ .state = FACT_KNOWN };
	else
		status->state = result == -ECONNREFUSED ? FACT_ABSENT : FACT_FAILED;
	if (result && result != -ETIMEDOUT)
		FACT_SET(status->why, why && *why ? why : cm_strerror(result));
}

/* The program writes the facts into its standard input, @fd. Returns whether it has. */
static bool collector_run(int fd, uint32_t sections, unsigned int patience_ms)
{
	struct timed_call call = { .how = { PROCESS_FDS(fd, PROCESS_NULL, PROCESS_NULL),
					    .orphan_signal = SIGKILL } };
	struct time_limit limit = {
		.end_ms = cm_clock_ms() + (uint64_t)PATIENCES_MAX * patience_ms,
	};
	char mask[16], patience[16];

	(void)snprintf(mask, sizeof(mask), "%u", sections);
	(void)snprintf(patience, sizeof(patience), "%u", patience_ms);
	if (timed_call_fork(&call)) {
		(void)execl(COLLECTOR, "node-facts", CM_VERSION, mask, patience, NULL);
		timed_call_return(&call, -errno);
	}
	return timed_call_finish(&call, &limit) == -ECHILD && !call.status;
}

struct node_facts *node_facts_ask(uint32_t sections, unsigned int patience_ms)
{
	struct node_facts *facts = MAP_FAILED;
	int fd = memfd_create("node-facts", MFD_CLOEXEC);

	if (fd >= 0 && !ftruncate(fd, sizeof(*facts)) && collector_run(fd, sections, patience_ms))
		facts = mmap(NULL, sizeof(*facts), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	if (fd >= 0)
		(void)close(fd);
	if (facts != MAP_FAILED)
		return facts;
	facts = node_facts_new();
	for (enum fact_section section = 0; section < SECTION_COUNT; section++)
		if (sections >> section & 1)
			node_facts_note(facts, section, -EIO, COLLECTOR " has failed");
	return facts;
}

const char *daemon_name(enum daemon_id daemon)
{
	static const char *const names[DAEMON_COUNT] = {
		"corosync", "dlm_controld", "cmirror-dlmd", "lvmlockd", "cmirrord", "csnapd",
		"clvmd",
	};

	return names[daemon];
}

const char *unit_name(enum unit_id unit)
{
	static const char *const names[UNIT_COUNT] = {
		"corosync", "dlm", "cmirror-dlmd", "lvmlockd", "lvmlocks", "cmirrord", "clvmd",
		"corosync-qdevice", "csnapd", "cmirror-iscsi", "cmirror-nvme", "pacemaker",
	};

	return names[unit];
}

const struct vg_facts *facts_vg(const struct node_facts *facts, const char *name)
{
	EACH_OF(vg, &facts->pvs, vg)
		if (!strcmp(vg->name, name))
			return vg;
	return NULL;
}

const struct pv_facts *facts_pv(const struct node_facts *facts, dev_t dev)
{
	EACH_OF(pv, &facts->pvs, pv)
		if (pv->dev == dev)
			return pv;
	return NULL;
}

bool facts_have_lock_holder(const struct node_facts *facts, uint32_t nodeid)
{
	EACH_OF(holder, &facts->kernel, lock_holder)
		if (*holder == nodeid)
			return true;
	return false;
}

void fact_text_set(char *member, size_t bytes, const char *text)
{
	(void)snprintf(member, bytes, "%.*s", (int)strcspn(text, "\n"), text);
}
