/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_visible_pvs.c - compares the PVs that the nodes see.
 *
 * LVM commits to the PVs that it sees. With a split storage link, each site would commit its own
 * metadata under the same sequence number. The reply to "visible-pvs VG" is a hash of the PV list,
 * then one letter for every four PVs; it is empty if the node sees none.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/marks.h"
#include "lib/daemon/ctl.h"
#include "lib/mirror/lvm_cmd.h"

#define HASH_CHARS		16U
#define PVS_MAX			((CVW_TEXT_BYTES - HASH_CHARS - 1) * 4)
#define REQUEST_TIMEOUT_S	60

int visible_pvs_read(const char *vg, char **text, struct vgtext_pvs **pvs, struct cm_errmsg *err)
{
	char not_found[CVW_NAME_BYTES + 16];
	int r = record_dir_create(err);

	if (!r)
		r = lvm_cmd_vg_text_unlocked(RECORD_DIR, vg, WORK_TEXT_WAIT_S, text, err);
	if (!r)
		return vgtext_pvs_from_text(*text, vg, pvs, err);
	(void)snprintf(not_found, sizeof(not_found), "\"%s\" not found", vg);
	return strstr(err->text, not_found) ? -ENOENT : r;
}

void visible_pvs_print(const struct vgtext_pvs *pvs, char text[CVW_TEXT_BYTES])
{
	memset(text, 0, CVW_TEXT_BYTES);
	(void)snprintf(text, CVW_TEXT_BYTES, "%016" PRIx64, vgtext_pvs_hash(pvs));
	for (uint32_t i = 0; i < pvs->count && i < PVS_MAX; i++)
		text[HASH_CHARS + i / 4] |= (char)('@' | (*pvs->pv[i].path == '/') << i % 4);
}

static int reply_prepare(struct work *w, struct cm_errmsg *err)
{
	char *text = NULL;
	int r = visible_pvs_read(w->words ? w->words : "", &text, &w->pvs, err);

	if (!r)
		visible_pvs_print(w->pvs, w->note);
	free(text);
	return r == -ENOENT ? 0 : r;
}

const struct work_ops work_visible_pvs_ops = { .verb = "visible-pvs", .prepare = reply_prepare };

struct comparison {
	char own[CVW_TEXT_BYTES], node[CVW_NAME_BYTES];
	bool has_failed;		/* the node at hand */
	struct cm_errmsg objection;
};

static bool is_subset(const char *other, const char *own)
{
	if (strlen(other) != strlen(own) || strncmp(other, own, HASH_CHARS))
		return !*other;
	for (size_t i = HASH_CHARS; own[i]; i++)
		if (other[i] & ~own[i])
			return false;
	return true;
}

static void on_reply(void *ctx, const char *key, const char *value)
{
	struct comparison *c = ctx;

	if (!strcmp(key, "node"))
		(void)snprintf(c->node, sizeof(c->node), "%s", value);
	else if (!strcmp(key, "code"))
		c->has_failed = strcmp(value, "0") != 0;
	else if (!strcmp(key, "text") && c->has_failed)
		cm_err_set(&c->objection, "%s: %s", c->node, value);
	else if (!strcmp(key, "text") && !is_subset(value, c->own))
		cm_err_set(&c->objection, "%s sees a PV that this node lacks", c->node);
}

int visible_pvs_check(const char *vg, const struct vgtext_pvs *pvs, struct cm_errmsg *err)
{
	struct comparison c = { .node = "" };
	char request[CVW_NAME_BYTES + 64];
	bool lacks_any = false;
	int r;

	for (uint32_t i = 0; i < pvs->count; i++)
		lacks_any |= *pvs->pv[i].path != '/';
	if (!lacks_any)
		return 0;
	if (pvs->count > PVS_MAX) {
		cm_err_set(err, "the VG has more than %u PVs", PVS_MAX);
		return -E2BIG;
	}
	visible_pvs_print(pvs, c.own);
	(void)snprintf(request, sizeof(request), "request text=\"visible-pvs %s\"", vg);
	r = ctl_client_call(CLVMD_SOCKET, request, REQUEST_TIMEOUT_S, on_reply, &c, err);
	if (r || !*c.objection.text)
		return r;
	*err = c.objection;
	return -EXDEV;
}
