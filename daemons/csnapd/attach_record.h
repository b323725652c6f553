/* SPDX-License-Identifier: GPL-2.0-only */
/* attach_record.h - the files in CSNAPD_RECORD_DIR, by which a new process finds its stores. */
#ifndef CM_CSNAPD_ATTACH_RECORD_H
#define CM_CSNAPD_ATTACH_RECORD_H

#include "lib/daemon/csnapd_ctl.h"

struct attach_record {
	struct csnapd_store store;
	/* Device numbers are reused, but disk sequence numbers are not. 0 = not opened yet. */
	uint64_t store_diskseq, origin_diskseq;
};

/* @line is split in place. These return 0, or a negative errno with @err. */
int attach_record_parse(char *line, struct attach_record *record,
			struct cm_errmsg *err) CM_MUST_CHECK;
int attach_record_write(const struct attach_record *record, struct cm_errmsg *err) CM_MUST_CHECK;
void attach_record_remove(const char *id);

typedef void attach_record_fn(void *ctx, const struct attach_record *record, bool is_detached);
/* Logs and skips damaged records. */
void attach_record_each(attach_record_fn *fn, void *ctx);

#endif
