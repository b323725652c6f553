/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * purge.h - the parts of the job that deletes the files of LVs, PVs, VGs and processes that no
 * longer exist (doc/internals/stored-state.md).
 *
 * It deletes only on evidence that it has read after the file was written, and takes no lock of
 * the cluster. Whatever is in doubt stays for a later run. The end of the job frees its memory.
 */
#ifndef CM_CLVMD_PURGE_H
#define CM_CLVMD_PURGE_H

#include <time.h>

#include "daemons/clvmd/monitor/jobs.h"
#include "lib/format/retention.h"

#define PURGE_VG_ID_CHARS 32	/* a VG's UUID without its dashes */

struct purge {
	const struct model *model;
	time_t started_s;
	bool is_deferred;	/* a file that has ended is too young, or in use */
	/* From purge_vgs_read() */
	json_t *vgs;		/* VG id -> enum vg_standing */
	json_t *vg_names;	/* sets of what exists, or may return */
	json_t *pvs;		/* each as its UUID, its pv_key() and its pv_number() */
	struct dm_hash_table *lvs;	/* by disk_uuid_hash() of the dm UUID */
	json_t *lv_uuids;
	bool knows_all_vgs;	/* otherwise the two sets may lack some */
	bool are_vgs_complete;
};

/* purge_vgs.c: reads the metadata of all started VGs from their PVs. 0 or -ENOMEM. */
int purge_vgs_read(struct purge *purge) CM_MUST_CHECK;
/* @vg_uuid with or without dashes; anything may follow it. */
enum vg_standing purge_vg_standing(const struct purge *purge, const char *vg_uuid);
/* Of the LV whose dm UUID has this @hash. @dm_uuid is "" if a file does not give it. */
struct retention_evidence purge_lv_evidence(const struct purge *purge, uint64_t hash,
					    const char *dm_uuid);

/* purge_files.c: was a file written in the last half minute? Then the job is deferred. */
bool purge_is_young(struct purge *purge, time_t written_s);
/* All files except the witnesses of legs. */
void purge_files(struct purge *purge);
/* Once nothing else is left of those VGs. */
void purge_removal_notes(struct purge *purge);

#endif
