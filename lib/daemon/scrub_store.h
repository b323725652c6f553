/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * scrub_store.h - this node's replicas of the scrub records, and the names of their mirrors.
 * Only clvmd writes them. Readers wait for no daemon and no shared disk.
 */
#ifndef CM_DAEMON_SCRUB_STORE_H
#define CM_DAEMON_SCRUB_STORE_H

#include "lib/daemon/paths.h"
#include "lib/daemon/scrub_record.h"

#define SCRUB_RECORD_DIR	CM_STATE_DIR "/scrub"	/* a file for each dm UUID */
#define SCRUB_BASELINE_FILE	SCRUB_RECORD_DIR "/baseline-%s"	/* lib/mirror/baseline.h */
#define SCRUB_NAME_DIR		CM_RUN_DIR "/mirrors"	/* a link VG:LV to each dm UUID */

/* Locks a file or directory within 30 s. Returns a descriptor to close, or a negative errno. */
int scrub_lock(const char *path);

/* A missing or damaged file gives an empty record, which any other replica replaces. */
struct scrub_record scrub_store_read(const char *dm_uuid);
/* Merges *@record and the stored one into both. 0 or a negative errno. */
int scrub_store_merge(const char *dm_uuid, struct scrub_record *record) CM_MUST_CHECK;
bool scrub_store_is_writable(void);

/* Stamps change with each new request, record or temporary activation, and are 0 after a boot. */
#define SCRUB_STAMP_REQUESTS	CM_RUN_DIR "/scrub-requests"
#define SCRUB_STAMP_RECORDS	CM_RUN_DIR "/scrub-records"
#define SCRUB_STAMP_ACTIVATIONS	CM_RUN_DIR "/scrub-activations"
uint64_t scrub_stamp(const char *stamp);
void scrub_stamp_advance(const char *stamp);

/* A mirror, active or not, of a VG that clvmd monitors on this node. */
struct scrub_mirror {
	char name[256];		/* VG/LV */
	char dm_uuid[72];
};

bool scrub_mirror_find(const char *name, struct scrub_mirror *mirror);
/* In the order of their names. */
void scrub_mirror_each(void (*fn)(void *ctx, const struct scrub_mirror *mirror), void *ctx);
/* A @dm_uuid of NULL removes the name. 0 or a negative errno. */
int scrub_mirror_set(const char *name, const char *dm_uuid);

#endif
