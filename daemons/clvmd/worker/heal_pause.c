/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/worker/heal_pause.h"

#include <fcntl.h>
#include <poll.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "base/clock.h"
#include "lib/daemon/temporary.h"

#define PAUSE_FILE	CM_RUN_DIR "/heal-pause"	/* holds the time of its end */
#define WAIT_MS		30000
#define STEP_MS		100

static uint64_t pause_end_ms(int fd)
{
	uint64_t end_ms = 0;

	(void)!pread(fd, &end_ms, sizeof(end_ms), 0);
	return end_ms;
}

void heal_pause(unsigned int seconds)
{
	int fd = open(PAUSE_FILE, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	uint64_t end_ms = cm_clock_ms() + seconds * 1000ULL;

	if (fd < 0)
		return;
	if (end_ms > pause_end_ms(fd))
		(void)!pwrite(fd, &end_ms, sizeof(end_ms), 0);
	for (int ms = 0; ms < WAIT_MS && flock(fd, LOCK_EX | LOCK_NB); ms += STEP_MS)
		(void)poll(NULL, 0, STEP_MS);
	(void)close(fd);
}

static int begin_fd = -1;

bool heal_may_begin(void)
{
	begin_fd = open(PAUSE_FILE, O_RDONLY | O_CREAT | O_CLOEXEC, 0600);
	return begin_fd >= 0 && !flock(begin_fd, LOCK_SH | LOCK_NB) &&
	       cm_clock_ms() >= pause_end_ms(begin_fd);
}

void heal_begun(void)
{
	(void)close(begin_fd);
	begin_fd = -1;
}

struct move_search {
	const char *top;
	bool is_found;
};

static void move_look(void *ctx, const struct record *record)
{
	struct move_search *search = ctx;

	search->is_found |= record->move && record->phase != RECORD_DOWN &&
			    !strcmp(record_top(record), search->top);
}

/* A move would lose its progress, and go on only where the LV is activated next. */
static bool is_spared(const struct work *w, const struct record *record)
{
	struct move_search search = { .top = record->dm_uuid };

	record_each(move_look, &search);
	return search.is_found && strcmp(w->action, record->dm_uuid) != 0;
}

static void activation_end(void *ctx, const struct record *record)
{
	const struct work *w = ctx;
	struct cm_errmsg err;

	if (!strcmp(record->vg, w->words) && temporary_mark_get(record->dm_uuid) &&
	    !temporary_is_leased(record->dm_uuid) && !is_spared(w, record) &&
	    temporary_end(record->vg, record->lv, &err))
		work_say("log %s/%s stays active: %s", record->vg, record->lv, err.text);
}

static int heal_yield(struct work *w, struct cm_errmsg *err)
{
	(void)err;
	heal_pause(HEAL_PAUSE_COMMAND_S);
	if (w->words)
		record_each(activation_end, w);
	return 0;
}

const struct work_ops work_heal_yield_ops = { .verb = "heal-yield", .prepare = heal_yield };
