/* SPDX-License-Identifier: GPL-2.0-only */
/* foreign_witness.c - see foreign_witness.h. */
#include "daemons/cmirrord/foreign_witness.h"

#include <errno.h>
#include <stdlib.h>

#define QUEUE_MAX 256u

struct foreign_witness {
	struct witness_dirs dirs;
	struct helper *thread;
	foreign_stored_fn *stored;
	void *ctx;
	struct witness_summary queue[QUEUE_MAX];	/* a ring; the thread reads its head */
	uint32_t head, count;
	int result;
};

static void write_start(struct foreign_witness *writer);

static void write_run(void *job)
{
	struct foreign_witness *writer = job;

	writer->result = witness_foreign_add(&writer->dirs, &writer->queue[writer->head]);
}

static void write_done(void *job)
{
	struct foreign_witness *writer = job;
	struct witness_summary summary = writer->queue[writer->head];

	writer->head = (writer->head + 1) % QUEUE_MAX;
	writer->count--;
	if (!writer->result)
		writer->stored(writer->ctx, &summary);
	write_start(writer);
}

/* A busy thread comes back here when it is done. */
static void write_start(struct foreign_witness *writer)
{
	if (writer->count)
		(void)!helper_start(writer->thread, write_run, write_done, writer);
}

void foreign_witness_store(struct foreign_witness *writer, const struct witness_summary *summary)
{
	for (uint32_t i = 0; i < writer->count; i++)
		if (witness_summary_equal(&writer->queue[(writer->head + i) % QUEUE_MAX], summary))
			return;
	if (writer->count < QUEUE_MAX)
		writer->queue[(writer->head + writer->count++) % QUEUE_MAX] = *summary;
	write_start(writer);
}

int foreign_witness_create(struct helpers *helpers, const struct witness_dirs *dirs,
			   foreign_stored_fn *stored, void *ctx, struct foreign_witness **out)
{
	struct foreign_witness *writer = calloc(1, sizeof(*writer));
	int r = writer ? helper_create(helpers, "cm-foreign", &writer->thread) : -ENOMEM;

	if (r) {
		free(writer);
		return r;
	}
	writer->dirs = *dirs;
	writer->stored = stored;
	writer->ctx = ctx;
	*out = writer;
	return 0;
}

void foreign_witness_destroy(struct foreign_witness *writer)
{
	bool is_in_use = helper_is_busy(writer->thread);

	helper_destroy(writer->thread);
	if (!is_in_use)
		free(writer);
}
