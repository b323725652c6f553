/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/worker/lun_peers.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/param.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/block_path.h"
#include "base/clock.h"
#include "base/timed_call.h"
#include "daemons/clvmd/common/vg_lockspace.h"
#include "lib/cluster/clu.h"
#include "lib/daemon/cluster_request.h"
#include "lib/daemon/file_lock.h"
#include "lib/daemon/paths.h"
#include "lib/device/block_stack.h"
#include "lib/device/lun_rules.h"
#include "lib/device/pv_mark.h"

#define BATCH_MAX	8U	/* questions that fit into a request */
#define MARK_WAIT_MS	4000U
#define LOCK_WAIT_MS	50000U
#define ASK_TIMEOUT_S	50

/* The first letter of a reply. */
enum { CLAIM_NONE = '-', CLAIM_LOWER = '<', CLAIM_HIGHER = '>' };

struct claim {
	uint64_t ticket, is_yielding;
};

static void claim_path(const char *vg, char path[PATH_MAX])
{
	(void)snprintf(path, PATH_MAX, PV_BINDING_DIR "/claim-%s", basename(vg));
}

/* Each mark is written or read in a timed call, and those of a batch share this limit. */
static struct time_limit marks_limit(void)
{
	return (struct time_limit){ cm_clock_ms() + MARK_WAIT_MS, .allows_busy_node = true };
}

/* ---- on every node ---- */

struct answer {
	uint64_t key, wwid, is_named;
	struct pv_binding binding;
	bool needs_mark;
	struct timed_call writer;
	uint32_t facts;
};

/* A file that is not locked is left from an earlier inquiry. */
static struct claim claim_read(const char *vg)
{
	struct claim claim = { 0, true };
	char path[PATH_MAX];
	int fd;

	claim_path(vg, path);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return claim;
	if (flock(fd, LOCK_SH | LOCK_NB))
		(void)!read(fd, &claim, sizeof(claim));
	(void)close(fd);
	return claim;
}

static void answer_begin(struct answer *answer, uint64_t lockspace, uint64_t mark)
{
	const struct pv_binding *binding = &answer->binding;
	char path[BLOCK_PATH_BYTES];
	struct lun_id now;

	if (!pv_binding_recall(answer->key, &answer->binding))
		return;
	if (answer->wwid && binding->lun.wwid)
		answer->facts = answer->wwid == binding->lun.wwid ? LUN_PEER_KNEW_IT :
								    LUN_PEER_KNEW_OTHER;
	if (answer->facts == LUN_PEER_KNEW_OTHER && pv_binding_has_left(answer->key, answer->wwid))
		answer->facts |= LUN_PEER_LEFT_IT;
	if (!pv_binding_holds(binding, lockspace))
		return;
	if (answer->facts == LUN_PEER_KNEW_IT) {
		answer->facts = LUN_PEER_SAME;
		return;
	}
	/* Also for another WWID, because two gateways may export one LUN. */
	answer->needs_mark = true;
	block_path(binding->dev, path);
	if (lun_id_read(binding->dev, &now) && lun_id_equal(&now, &binding->lun) &&
	    timed_call_fork(&answer->writer))
		timed_call_return(&answer->writer, pv_mark_write(path, answer->key, mark));
}

/* A node that cannot show its LUN either objects, or has to prove it again before it uses it. */
static int answer_end(struct answer *answer, struct time_limit *limit)
{
	struct pv_binding *binding = &answer->binding, now;
	int r = timed_call_finish(&answer->writer, limit);

	if (!answer->needs_mark)
		return 0;
	/* Without room for a mark, the WWIDs alone decide. */
	if (!r || (r == -EOPNOTSUPP && (answer->facts & LUN_PEER_KNEW_OTHER)))
		answer->facts |= binding->flags & PV_BINDING_PROVISIONAL ? LUN_PEER_GUESSED :
									   LUN_PEER_MARKED;
	if (!r || r == -EOPNOTSUPP)
		return 0;
	if (!pv_binding_read(answer->key, &now) || !lun_id_equal(&now.lun, &binding->lun))
		return -EAGAIN;
	if (answer->is_named)
		return pv_refusal_write(answer->key, &binding->lun,
					(struct pv_refusal){ .verdict = LUN_COPY });
	if (block_stack_has_lv(binding->dev) &&
	    (binding->lun.wwid || lun_id_is_attached(&binding->lun))) {
		answer->facts |= LUN_PEER_CUT_OFF;
		return 0;
	}
	binding->flags |= PV_BINDING_LAPSED;
	return pv_binding_write(answer->key, binding);
}

static bool number_take(const char **text, uint64_t *number)
{
	char *end;

	*number = strtoull(*text, &end, 16);
	if (end == *text || *end != ',')
		return false;
	*text = end + 1;
	return true;
}

static int identity_reply(struct work *w, struct cm_errmsg *err)
{
	struct answer answers[BATCH_MAX] = { { 0 } }, *end = answers;
	struct time_limit limit;
	uint64_t ticket, mark;
	const char *at = w->action;
	struct claim claim;
	int r = 0;

	cm_err_set(err, "malformed request");
	if (!w->words || !number_take(&at, &ticket) || !number_take(&at, &mark))
		return -EINVAL;
	for (; *at; end++)
		if (end == answers + BATCH_MAX || !number_take(&at, &end->key) ||
		    !number_take(&at, &end->wwid) || !number_take(&at, &end->is_named))
			return -EINVAL;
	/* Before the bindings, which an inquiry writes before it drops its claim. */
	claim = claim_read(w->words);
	*w->note = CLAIM_NONE;
	if (claim.ticket == ticket)
		return 0;
	if (!claim.is_yielding)
		*w->note = claim.ticket < ticket ? CLAIM_LOWER : CLAIM_HIGHER;
	for (struct answer *answer = answers; answer < end; answer++)
		answer_begin(answer, vg_lockspace_instance(w->words), mark);
	limit = marks_limit();
	for (struct answer *answer = answers; !r && answer < end; answer++) {
		r = answer_end(answer, &limit);
		(void)snprintf(w->note + strlen(w->note), sizeof(w->note) - strlen(w->note), "%x,",
			       answer->facts);
	}
	cm_err_set(err, "cannot update the record of a LUN: %s", cm_strerror(r));
	return r;
}

const struct work_ops work_pv_identity_ops = { .verb = "pv-identity", .prepare = identity_reply };

/* ---- on the node that asks ---- */

struct batch {
	struct lun_inquiry *inquiry;
	struct lun_question *questions;
	size_t count;
	uint32_t silent[CLU_NODES_MAX], silent_count;	/* members of the lockspace */
	uint32_t nodeid;				/* whose reply is being read */
	long code;
	bool has_error;
};

/* Returns whether the node is a member. */
static bool member_strike(struct batch *batch)
{
	for (uint32_t i = 0; i < batch->silent_count; i++) {
		if (batch->silent[i] == batch->nodeid) {
			batch->silent[i] = batch->silent[--batch->silent_count];
			return true;
		}
	}
	return false;
}

static void on_reply(void *ctx, const char *key, const char *value)
{
	struct batch *batch = ctx;
	uint64_t facts;

	if (!strcmp(key, "nodeid"))
		batch->nodeid = (uint32_t)strtoul(value, NULL, 10);
	if (!strcmp(key, "code"))
		batch->code = strtol(value, NULL, 10);
	if (strcmp(key, "text") != 0 || batch->code == CM_E_CLU_VERSION ||
	    batch->code == -EHOSTDOWN)
		return;
	batch->has_error |= member_strike(batch) && batch->code;
	if (batch->code || !*value)
		return;
	batch->inquiry->is_contested |= *value != CLAIM_NONE;
	batch->inquiry->is_yielding |= *value == CLAIM_LOWER;
	value++;
	for (size_t i = 0; i < batch->count && number_take(&value, &facts); i++)
		batch->questions[i].facts |= (uint32_t)facts & LUN_PEER_FACTS;
}

static void marks_find(const struct batch *batch, uint64_t mark)
{
	struct lun_question *questions = batch->questions;
	struct timed_call reader[BATCH_MAX] = {};
	struct time_limit limit;

	for (size_t i = 0; i < batch->count; i++)
		if ((questions[i].facts & LUN_PEER_MARKS) && timed_call_fork(&reader[i]))
			timed_call_return(&reader[i],
					  pv_mark_find(questions[i].path, questions[i].key, mark));
	limit = marks_limit();
	for (size_t i = 0; i < batch->count; i++) {
		int r = reader[i].was_started ? timed_call_finish(&reader[i], &limit) : -ENOMSG;

		if (!r)
			questions[i].facts |= LUN_PEER_SAME;
		else if (r != -ENOMSG)
			questions[i].facts = (questions[i].facts & ~LUN_PEER_MARKS) |
					     LUN_UNCHECKED;
		if (batch->has_error)
			questions[i].facts |= LUN_UNCHECKED;
	}
}

static uint64_t random_number(void)
{
	uint64_t number;

	while (getrandom(&number, sizeof(number), 0) != sizeof(number))
		CM_ASSERT(errno == EINTR);
	return number;
}

static int batch_ask(struct batch *batch)
{
	struct lun_inquiry *inquiry = batch->inquiry;
	uint64_t mark = random_number();
	char list[CVW_TEXT_BYTES] = "";
	struct cm_errmsg err;
	int r;

	for (struct lun_question *at = batch->questions; at < batch->questions + batch->count; at++)
		(void)snprintf(list + strlen(list), sizeof(list) - strlen(list),
			       "%" PRIx64 ",%" PRIx64 ",%d,", at->key, at->wwid,
			       (at->facts & LUN_NAMED) != 0);
	if (vg_lockspace_members(inquiry->vg, batch->silent, CLU_NODES_MAX, &batch->silent_count,
				 &err))
		return -ENOTCONN;
	r = cluster_request(ASK_TIMEOUT_S, on_reply, batch, &err,
			    "pv-identity %s %" PRIx64 ",%" PRIx64 ",%s", inquiry->vg,
			    inquiry->ticket, mark, list);
	if (r == -ECONNREFUSED || (r == -EAGAIN && strstr(err.text, "no quorum")))
		return -ENOTCONN;
	batch->has_error |= r != 0;
	inquiry->lacks_member |= batch->silent_count != 0;
	marks_find(batch, mark);
	return 0;
}

static int claim_write(const struct lun_inquiry *inquiry)
{
	struct claim claim = { inquiry->ticket, inquiry->is_yielding };

	return pwrite(inquiry->fd, &claim, sizeof(claim), 0) < 0 ? -errno : 0;
}

int lun_inquiry_ask(struct lun_inquiry *inquiry, struct lun_question *questions, size_t count)
{
	int r = claim_write(inquiry);

	/* Only a round with its own claim in place shows that no other node is choosing. */
	inquiry->is_contested = inquiry->is_yielding;
	inquiry->is_yielding = inquiry->lacks_member = false;
	for (size_t i = 0; !r && i < count; i += BATCH_MAX)
		r = batch_ask(&(struct batch){ inquiry, questions + i,
					       .count = MIN(count - i, BATCH_MAX) });
	return r ? r : claim_write(inquiry);
}

int lun_inquiry_begin(struct lun_inquiry *inquiry, const char *vg, struct cm_errmsg *err)
{
	char path[PATH_MAX];
	int fd;

	(void)mkdir(PV_BINDING_DIR, 0700);
	claim_path(vg, path);
	fd = file_lock_wait(path, O_RDWR | O_CREAT, LOCK_WAIT_MS);
	if (fd < 0) {
		cm_err_set(err, "cannot check the LUNs of %s: %s: %s", vg, path, cm_strerror(fd));
		return fd;
	}
	*inquiry = (struct lun_inquiry){ vg, fd, .ticket = random_number() };
	return 0;
}

void lun_inquiry_end(struct lun_inquiry *inquiry)
{
	(void)!ftruncate(inquiry->fd, 0);
	(void)close(inquiry->fd);
}
