/* SPDX-License-Identifier: GPL-2.0-only */
/* trace_int.h - inside of the screenplay runner: trace.c reads scripts, trace_world.c does it. */
#ifndef CM_TEST_TRACE_INT_H
#define CM_TEST_TRACE_INT_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/core/cmn.h"

#define TRACE_NODES	4u
#define TRACE_DEV_BYTES	(8u << 20)
#define TRACE_MSGS	4096u
#define TRACE_DIOS	64u
#define TRACE_UUID	"LVM-trace"
#define TRACE_LUID	100u
#define TRACE_ASKED	16u

struct trace_msg {
	uint32_t sender;
	uint32_t pending;		/* mask of nodes that will get it */
	bool is_seen;			/* somebody has got it */
	bool is_routine;		/* see trace_routine.c */
	uint32_t len_bytes;
	uint8_t *buf;
};

struct trace_dio {
	bool is_write, is_routine;
	uint32_t leg;
	uint64_t off, id;
	uint8_t *buf;
};

struct trace_node {
	struct trace *t;
	uint32_t nodeid;
	bool is_started;
	uint8_t boot;
	struct cmn *cmn;
	struct cml *log;
	void *persist;
	bool persist_is_old;
	uint32_t members;		/* of its view */
	struct trace_dio dio[TRACE_DIOS];
	uint32_t dio_count;
	struct trace_dio hung;
	bool has_hung;
	bool own_asked;
	uint32_t proofs;		/* mask of nodes it asked about */
	uint64_t flushes[8];
	uint32_t flush_count;
	uint32_t seq;
	struct kabi_req asked[TRACE_ASKED];	/* the last ones */
	bool is_busy;			/* its ACKs say so */
	uint64_t freeze_id, freeze_luid;	/* what the module was told last */
	bool may_balance;
	struct kmod_legs pushed;
	uint8_t kernel_marks;
	uint32_t cut;			/* log copies that it does not reach */
	struct leg_record witness;
	bool is_witnessing, is_fetching;
	uint32_t pv_in_read;
	uint64_t marks_ask;		/* the question that its clvmd has seen last */
	bool tells_notices, poses;
};

struct trace {
	struct trace_node node[TRACE_NODES + 1];	/* by node id */
	struct trace_msg msg[TRACE_MSGS];
	uint32_t msg_count;
	uint32_t owner;			/* of the oos lock; 0 = nobody */
	uint64_t now_ms;
	uint64_t region_count;
	const struct leg_set *legs;	/* of tables from now on */
	uint64_t legs_hash;
	bool is_nosync, shows_pushes, shows_routine, has_no_clvmd;
	uint32_t stale, offline;	/* the marks in LVM's metadata */
	uint32_t writes_until_cut;	/* plus one; 0 = no power cut is planned */
	uint32_t short_regions;		/* of a claim; 0 = as cmirrord has it */
	struct disk_geom geom;
	uint8_t dev[TRACE_DEV_BYTES], second_dev[TRACE_DEV_BYTES], snapshot[TRACE_DEV_BYTES];
	uint8_t backup[TRACE_DEV_BYTES];
	char out[65536];
	uint32_t out_len;
	bool is_stepping;
};

struct trace *trace_new(uint64_t region_count);
void trace_free(struct trace *t);
void trace_out(struct trace *t, const char *fmt, ...) CM_PRINTF(2, 3);

void trace_start(struct trace_node *n, uint8_t boot, uint8_t machine);
void trace_stop(struct trace_node *n);
void trace_forget(struct trace_node *n);
void trace_view(struct trace *t, uint64_t nr, uint32_t members, bool usable, bool quorate,
		bool locked);
void trace_step(struct trace_node *n, struct cmn_event *ev);
void trace_table(struct trace_node *n, struct kabi_ctr *ctr);
void trace_request(struct trace_node *n, struct kabi_req *req);
/* Each returns false when there was nothing to do. */
bool trace_deliver(struct trace *t, uint32_t nodeid);
bool trace_garble(struct trace *t, uint64_t offset);
struct trace_msg *trace_msg_next(struct trace *t, uint32_t nodes);
bool trace_disk(struct trace_node *n, int result);
void trace_disk_at(struct trace_node *n, uint32_t index, int result);
bool trace_hang(struct trace_node *n);
bool trace_land(struct trace_node *n);
bool trace_spoil(struct trace *t, const char *place, bool is_later);
bool trace_own(struct trace_node *n);
bool trace_dead(struct trace_node *n, uint32_t nodeid);
bool trace_flushed(struct trace_node *n, uint32_t skip, int result);
void trace_orphans(struct trace_node *n, uint64_t count);
void trace_legs(struct trace_node *n);
void trace_miss(struct trace *t, uint32_t nodeid);
void trace_lose(struct trace *t, uint32_t nodeid);
void trace_late(struct trace *t, uint32_t nodeid);
void trace_wait(struct trace *t, uint64_t ms);
void trace_flow(struct trace *t);

/* ---- trace_kmod.c: the module, and what is on disk ---- */

struct trace_klook {
	uint64_t luid;
	uint32_t ask, failed_legs;
	uint8_t state, marks;
};

void trace_kctr(struct trace_node *n, uint64_t luid);
void trace_klook(struct trace_node *n, const struct trace_klook *klook);
void trace_kfrozen(struct trace_node *n, uint8_t written);
void trace_kwrite(struct trace_node *n, uint8_t marks);
void trace_close(struct trace_node *n);
void trace_show(struct trace_node *n);

/* ---- trace_legs.c ---- */

bool trace_legs_select(struct trace *t, const char *name);
void trace_legs_table(const struct trace_node *n, struct kabi_ctr *ctr);
bool trace_legs_complete(struct trace_node *n);
bool trace_legs_play(struct trace_node *n, const char *cmd, uint32_t first, uint32_t second);

/* ---- trace_marks.c ---- */

void trace_marks_set(struct trace *t, uint32_t stale, uint32_t offline);
bool trace_marks_complete(struct trace_node *n);
bool trace_marks_play(struct trace_node *n, const char *cmd, uint32_t legs);

/* ---- trace_routine.c ---- */

bool trace_msg_is_routine(const struct trace *t, const struct wire_msg *msg);
bool trace_dio_is_routine(const struct trace *t, uint64_t off);
void trace_routine_complete(struct trace *t);

/* ---- trace_image.c: logs that other programs have left ---- */

void trace_image_plain(struct trace *t, uint64_t dirty_region);
void trace_image_format_1(struct trace *t, uint64_t dirty_1, uint64_t dirty_2);

#endif
