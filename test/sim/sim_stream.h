/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * sim_stream.h - recordings of what a real kernel asked cmirrord (test/streams), and whether the
 * simulated kernel can ask the same.
 */
#ifndef CM_TEST_SIM_STREAM_H
#define CM_TEST_SIM_STREAM_H

#include "test/sim/sim.h"

/* A request, or the answer to one. */
struct entry {
	uint32_t line;			/* of the file */
	bool is_answer;
	uint32_t seq;			/* of the request: they are numbered from 0 */
	struct kabi_req req;		/* luid: 1 for table "a", and so on */
	int error;
	uint32_t word_count;
	uint64_t word[2];
	uint32_t answer;		/* of a request: where it is; UINT32_MAX: there is none */
};

struct recording {
	struct entry *entry;
	uint32_t count;
	uint64_t region_count;
	bool is_integrated;		/* the table says integrated_flush */
	char text[160];			/* what is wrong with the file */
};

/* Returns false with rec->text set. What it takes stays until the process ends. */
bool recording_read(const char *path, struct recording *rec);

/* "a FLUSH 3 4"; @text has room for @size bytes. */
void entry_print(const struct kabi_req *req, char *text, size_t size);

/*
 * Is there a run of the simulated kernel that asks just this, in this order, when it gets these
 * answers? Prints what it makes of it as comments of TAP. Of @opts: the mutant, and whether to tell
 * how many states there are.
 */
bool stream_accept(const char *path, const struct sim_opts *opts);

/* ---- between sim_stream*.c ---- */

#define STREAM_STATES	2000u		/* in which the kernel can be, at one place */
#define STREAM_COULD	16u		/* requests that are shown when none is left */
#define STREAM_TEXT	256u

struct states {
	uint32_t count;
	uint64_t hash[STREAM_STATES];
	struct sim_snap *snap[STREAM_STATES];
};

struct search {				/* outside of the states */
	struct sim *s;
	struct recording rec;
	uint32_t at;			/* the entry that is looked at */
	uint32_t loose_from;		/* from there on hopeless ways are gone, too */
	bool is_full;			/* there are more states than there is room for */
	struct states set[2];
	struct states *now, *next;	/* before and behind the entry */
	const struct sim_snap *at_hand;	/* s is in this state, or NULL */
	uint32_t could_count;
	char could[STREAM_COULD][STREAM_TEXT];
};

extern struct search sr;

/* sim_stream.c: s as it is becomes one of @set; s gets into the state @snap; it leaves it. */
void search_add(struct states *set);
void search_back(const struct sim_snap *snap);
void search_changes(void);

/* sim_stream_ways.c: an event of the heap happens, whatever its time. */
void search_event(uint32_t i);
/* All that can happen before this request is sent: into now; and when it is: into next. */
void ways_go(const struct kabi_req *req, const struct sim_snap *snap);
void ways_answer(const struct entry *e);

/* sim_stream_io.c. Only kmirrord sends such a request; others say nothing of who it was. */
bool rec_is_kmirrords(const struct kabi_req *req);
bool rec_is_same(const struct kabi_req *a, const struct kabi_req *b);
/* The next one from @at on that kmirrord of this table has sent, or NULL; @at is then there. */
const struct kabi_req *rec_kmirrords_next(const struct sim_mirror *m, uint32_t *at);
/* May a write of the region that is asked about next be in the pass that runs? */
bool rec_is_written(const struct sim_mirror *m, uint64_t region);
/* May there be I/O that nobody has seen yet? */
bool io_is_possible(const struct sim_mirror *m);
/* Is there a write of the region that has not gone out yet, or has come back? */
bool io_is_waiting(const struct sim_mirror *m, uint32_t region);
/* These return false if it cannot have been so. */
bool io_new(struct sim_mirror *m, uint64_t region, bool is_write);
bool io_first(struct sim_mirror *m, uint64_t region);
bool io_end_of_work(struct sim_mirror *m);
bool io_silent(struct sim_mirror *m, uint64_t region);
bool io_fail(struct sim_mirror *m, uint32_t region);
/* What has ended before the pass that begins; all that is under way. */
void io_quiesce(struct sim_mirror *m);
void io_ends_make(struct sim_mirror *m);
void io_drain(struct sim_mirror *m);

#endif
