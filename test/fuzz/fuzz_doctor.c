/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * What programs, daemons and files tell the collector of a node's facts, and what the doctor makes
 * of it. The texts come in the order of texts_take(), with a NUL after each.
 */
#include "test/fuzz/fuzz.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/report/collect/collect.h"
#include "tools/ctl/ctl_doctor.h"

/* A longer text could have more entries than the smallest list of the facts. */
#define TEXT_MAX_BYTES 1000U

enum { PVS, LVS, HEARTBEAT, STATUS, PEERS, FENCING, TEXT_COUNT };

static void texts_take(struct node_facts *facts, char *const *text)
{
	REPLY_AUTO heartbeat = {}, status = {}, peers = {};
	FILE *conf = fmemopen(text[FENCING], strlen(text[FENCING]), "r");

	pvs_parse(text[PVS], &facts->pvs);
	lvs_parse(text[LVS], &facts->lvs);
	fuzz_lines(text[HEARTBEAT], reply_add, &heartbeat);
	heartbeat_parse(&heartbeat, &facts->heartbeat);
	fuzz_lines(text[STATUS], reply_add, &status);
	fuzz_lines(text[PEERS], reply_add, &peers);
	clvmd_parse(&status, &peers, &facts->clvmd);
	fence_devices_parse(conf, &facts->files.fencing);
	if (conf)
		(void)fclose(conf);
	for (enum fact_section section = 0; section < SECTION_COUNT; section++)
		facts->status[section].state = FACT_KNOWN;
	if (!*facts->heartbeat.cluster)
		facts->status[SECTION_HEARTBEAT].state = FACT_ABSENT;
	facts->files.has_corosync_conf = true;
	facts->kernel.process[DAEMON_COROSYNC].pid = 1;
}

static void findings_check(const struct findings *findings)
{
	char *printed;
	size_t len;
	FILE *out = open_memstream(&printed, &len);

	CM_ASSERT(out);
	EACH_OF(finding, findings, finding)
		CM_ASSERT(!*finding->advice == (finding->verdict < VERDICT_NOTICE));
	findings_print(&(struct screen){ out, true, .columns = 50 }, findings);
	findings_print_json(out, findings);
	CM_ASSERT(!fclose(out));
	for (size_t i = 0; i < len; i++)
		CM_ASSERT(printed[i] == '\n' || (printed[i] >= ' ' && printed[i] <= '~'));
	free(printed);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	NODE_FACTS_AUTO *facts = node_facts_new();
	FINDINGS_AUTO findings = {};
	char *text[TEXT_COUNT];

	for (size_t i = 0; i < TEXT_COUNT; i++) {
		size_t len = size ? strnlen((const char *)data, size) : 0;

		text[i] = fuzz_text(data, MIN(len, TEXT_MAX_BYTES));
		len += len < size;
		data += len;
		size -= len;
	}
	texts_take(facts, text);
	findings = node_judge(facts, CHECKS_ALL);
	findings_check(&findings);
	for (size_t i = 0; i < TEXT_COUNT; i++)
		free(text[i]);
	return 0;
}
