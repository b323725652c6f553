/* SPDX-License-Identifier: GPL-2.0-only */
/* store_io.h - submits the state machine's I/O to the kernel, and detects a hung store. */
#ifndef CM_CSNAPD_STORE_IO_H
#define CM_CSNAPD_STORE_IO_H

#include "daemons/csnapd/instance.h"

struct store_io {
	struct instance *instance;
	uint32_t give_up_s;	/* no_path_timeout; 0 = never */
	uint32_t in_flight;
	uint64_t progress_ms;	/* the last completion, or the first submission after it */
	uint64_t suspended_ms;	/* when the store was last seen suspended */
	bool is_hung, waits_for_origin;
};

/* @effect is a READ, WRITE or COPY. */
void store_io_submit(struct store_io *io, const struct snap_effect *effect);
void store_io_complete(struct store_io *io, const struct csnap_event *event);
bool store_io_wants_tick(const struct store_io *io);
void store_io_tick(struct store_io *io);

#endif
