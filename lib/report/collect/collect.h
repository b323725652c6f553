/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * collect.h - the readers of a node's facts, one for each section.
 *
 * A reader changes nothing but its section, which is zero at first. It may block for ever, so its
 * caller gives it a thread or a process. It returns 0, -ECONNREFUSED if its source does not run,
 * or another negative code, which it may explain in @err.
 */
#ifndef CM_REPORT_COLLECT_H
#define CM_REPORT_COLLECT_H

#include "lib/report/facts/node_facts.h"
#include "lib/report/overview/doc.h"
#include "lib/report/report.h"

#define SYSTEMD_DIR "/run/systemd/system"	/* exists if systemd runs the node */

typedef int section_reader(struct node_facts *facts, struct cm_errmsg *err);

#define READER_DECLARE(id, member) section_reader member##_facts_read;
FACT_SECTIONS(READER_DECLARE)

int section_read(struct node_facts *facts, enum fact_section section, struct cm_errmsg *err);

/* These fill a section from a report or a view that the caller has. */
void cmirrord_facts_take(struct cmirrord_facts *cmirrord, const struct report *report);
void volume_facts_take(struct volume_facts *volumes, const struct report *report);
void view_facts_take(struct view_facts *view, const json_t *doc, const json_t *doubts);

/* ---- for the readers ---- */

/*
 * Runs a program without a limit, and sets *@text to its output and errors, which the caller frees.
 * Returns 0, or with its last line in @err: -ECONNREFUSED if it is missing, -EIO if it has failed.
 */
int program_read(const char *const *argv, char **text, struct cm_errmsg *err) CM_MUST_CHECK;
#define ARGV(...) ((const char *const[]){ __VA_ARGS__, NULL })
#define TEXT_AUTO [[gnu::cleanup(text_free)]] char
void text_free(char **text);

/* Returns what follows @label and any blanks in @text, or else "". @text may be NULL. */
const char *text_after(const char *text, const char *label);
/* Stores the value of @key among @words, as in "key=value key=value", in the array @member. */
#define WORD_SET(member, words, key) word_set(member, sizeof(member), words, key)
void word_set(char *member, size_t bytes, const char *words, const char *key);

/* Adds the nodes that the DLM cannot reach. It opens no connection. */
void dlm_ports_read(struct kernel_facts *kernel);

/* ---- the parsers, for tests ---- */

enum dlm_link { DLM_LINK_NONE, DLM_LINK_WORKS, DLM_LINK_STUCK };

/* The worst of the connections to @address on @port, by the text of /proc/net/tcp or tcp6. */
enum dlm_link dlm_link_state(const char *table, const char *address, uint32_t port);
/* These take the output of pvs and lvs apart in place. */
void pvs_parse(char *text, struct pvs_facts *pvs);
void lvs_parse(char *text, struct lvs_facts *lvs);
void heartbeat_parse(const struct reply *status, struct heartbeat_facts *heartbeat);
void clvmd_parse(const struct reply *status, const struct reply *peers, struct clvmd_facts *clvmd);
/* Adds the controllers of the NVMe namespace at @dir in sysfs. */
void nvme_controllers_add(const char *dir, struct queueing_facts *queueing);
/* Names the NVMe subsystem, iSCSI target, Fibre Channel node or whole disk that has these @ids. */
struct fact_name array_name_of(const struct array_ids *ids);

#endif
