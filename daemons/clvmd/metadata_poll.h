/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * metadata_poll.h - read the metadata of a VG repeatedly, without locks. lvm is run only to find
 * the PVs; otherwise a poll is a few direct reads of each. Blocks: for worker processes.
 */
#ifndef CM_CLVMD_METADATA_POLL_H
#define CM_CLVMD_METADATA_POLL_H

#include "daemons/clvmd/record.h"
#include "lib/metadata/vgtext.h"

struct metadata_poll {		/* zeroed at first */
	char *text;		/* NULL: it could not be read. Its paths may be another node's. */
	bool is_gone;		/* lvm finds no VG of this name */
	uint64_t stamp;		/* changes with the two above */
	struct vgtext_pvs *pvs;
	uint64_t lvm_at_ms;	/* earliest time to run lvm again while direct reads fail */
};

/* Update @state for the VG of @record. */
void metadata_poll_read(struct metadata_poll *state, const struct record *record);
/* Free its contents and zero it. */
void metadata_poll_reset(struct metadata_poll *state);

#endif
