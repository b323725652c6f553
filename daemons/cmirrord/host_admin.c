/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * host_admin.c - verbs of the control socket for cmirrorctl map, resync and check. Each is answered
 * at once: who wants to know that all nodes have heard it asks again.
 */
#include "daemons/cmirrord/host.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/cmirrord/node_names.h"

#define CELLS_MAX	16384u
#define SUSPECTS_SPAN	32768u	/* regions: one page of bits */

/* "cell=NR OUT-OF-SYNC MARKED" where either is not 0. Cell NR has step= regions. */
static int map_put(const struct mlog *mlog, struct ctl_conn *conn, const struct ctl_req *req,
		   struct cm_errmsg *err)
{
	uint64_t count = mlog->ctr.region_count, first, step, cells, end, oos, marked;

	if (ctl_req_get_u64(req, "first", count - 1, &first, err) ||
	    ctl_req_get_u64(req, "step", count, &step, err) ||
	    ctl_req_get_u64(req, "cells", CELLS_MAX, &cells, err))
		return -EINVAL;
	ctl_ok(conn);
	ctl_put(conn, "map", "%llu", (unsigned long long)count);
	ctl_put(conn, "whole", "%d", cml_is_whole(mlog->cml));
	for (uint64_t nr = 0; nr < cells && first < count; nr++, first = end) {
		end = first + step < count ? first + step : count;
		oos = cml_oos_count(mlog->cml, first, end);
		marked = cml_mark_count(mlog->cml, first, end);
		if (oos || marked)
			ctl_put(conn, "cell", "%llu %llu %llu", (unsigned long long)nr,
				(unsigned long long)oos, (unsigned long long)marked);
	}
	return 0;
}

/* One of pause=0|1, rate_kib_s=N. "holds=1" when all have been told so, else it is sent. */
static int throttle_ask(struct mlog *mlog, struct ctl_conn *conn, const struct ctl_req *req,
			struct cm_errmsg *err)
{
	bool is_pause = ctl_req_get(req, "pause");
	struct cmn_event ev = {.type = CMN_EV_THROTTLE, .log = mlog->cml,
			       .throttle = is_pause ? WIRE_THROTTLE_PAUSE : WIRE_THROTTLE_RATE};
	bool holds;
	int r;

	if (ctl_req_get_u64(req, is_pause ? "pause" : "rate_kib_s", is_pause ? 1 : UINT32_MAX,
			    &ev.id, err))
		return -EINVAL;
	holds = cml_throttle(mlog->cml, ev.throttle) == ev.id;
	r = cml_may_throttle(mlog->cml, err);
	if (r == -EAGAIN || (r && !holds))	/* what cannot be is easily taken back */
		return r;
	if (!holds)
		host_step(mlog->host, &ev);
	ctl_ok(conn);
	ctl_put(conn, "holds", "%d", holds);
	return 0;
}

/* "7,9,20": rising, and within SUSPECTS_SPAN. Returns the bytes of @bits that are used, or 0. */
static size_t regions_read(const char *text, uint64_t count, uint64_t *first, uint8_t *bits)
{
	uint64_t region_nr = 0, next = 0;
	char *end = NULL;

	for (; !end || *end == ','; text = end + 1, next = region_nr + 1) {
		if (*text < '0' || *text > '9')
			return 0;
		region_nr = strtoull(text, &end, 10);
		if (!next)
			*first = region_nr - region_nr % 8;
		if (region_nr < next || region_nr >= count || region_nr - *first >= SUSPECTS_SPAN)
			return 0;
		bits[(region_nr - *first) / 8] |= (uint8_t)(1u << region_nr % 8);
	}
	return *end ? 0 : (region_nr - *first) / 8 + 1;
}

/* regions=, of region_size_sect=: what they were counted in. */
static int regions_get(const struct mlog *mlog, const struct ctl_req *req, uint8_t *bits,
		       struct cmn_event *ev, struct cm_errmsg *err)
{
	const char *regions = ctl_req_get(req, "regions");
	uint64_t size_sect;

	if (ctl_req_get_u64(req, "region_size_sect", UINT32_MAX, &size_sect, err))
		return -EINVAL;
	ev->len_bytes = regions_read(regions ? regions : "", mlog->ctr.region_count, &ev->id, bits);
	if (!ev->len_bytes || size_sect != mlog->ctr.region_size_sect) {
		cm_err_set(err, "regions= must be ascending numbers within %u, of its %llu of %u "
			   "sectors", SUSPECTS_SPAN, (unsigned long long)mlog->ctr.region_count,
			   mlog->ctr.region_size_sect);
		return -EINVAL;
	}
	return 0;
}

static int comparison_take(struct mlog *mlog, struct ctl_conn *conn, const struct ctl_req *req,
			   struct cm_errmsg *err)
{
	uint8_t bits[SUSPECTS_SPAN / 8] = {0};
	struct legs_comparison part;
	struct cmn_event ev = {.type = CMN_EV_LEG_COMPARED, .log = mlog->cml, .buf = bits,
			       .comparison = &part};
	uint64_t nr;

	if (ctl_req_get_u64(req, "leg", mlog->ctr.legs.set.count - 1, &nr, err) ||
	    ctl_req_get_u64(req, "to", mlog->ctr.region_count, &part.to, err) ||
	    ctl_req_get_u64(req, "from", part.to, &part.from, err) ||
	    (ctl_req_get(req, "regions") && regions_get(mlog, req, bits, &ev, err)))
		return -EINVAL;
	part.nr = (uint32_t)nr;
	host_step(mlog->host, &ev);
	ctl_ok(conn);
	host_legs_show(conn, mlog);
	return 0;
}

static int suspect_ask(struct mlog *mlog, struct ctl_conn *conn, const struct ctl_req *req,
		       struct cm_errmsg *err)
{
	uint8_t bits[SUSPECTS_SPAN / 8] = {0};
	struct cmn_event ev = {.type = CMN_EV_SUSPECT, .log = mlog->cml, .buf = bits};
	int r = regions_get(mlog, req, bits, &ev, err);

	if (!r)
		r = cml_may_suspect(mlog->cml, err);
	if (r)
		return r;
	host_step(mlog->host, &ev);
	ctl_ok(conn);
	return 0;
}

void host_admin(struct mlog *mlog, struct ctl_conn *conn, const struct ctl_req *req)
{
	struct cm_errmsg err;
	int r;

	if (!strcmp(req->verb, "map")) {
		r = map_put(mlog, conn, req, &err);
	} else if (mlog->host->is_fenced) {
		cm_err_set(&err, "this node is stopped: reboot it");
		r = -ESHUTDOWN;
	} else if (!strcmp(req->verb, "throttle")) {
		r = throttle_ask(mlog, conn, req, &err);
	} else if (!strcmp(req->verb, "leg-compared")) {
		r = comparison_take(mlog, conn, req, &err);
	} else {
		r = suspect_ask(mlog, conn, req, &err);
	}
	if (r)
		ctl_error(conn, r, "%s", node_names_expand(mlog->host->clu, err.text).text);
}
