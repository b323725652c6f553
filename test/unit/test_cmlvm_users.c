/* SPDX-License-Identifier: GPL-2.0-only */
/* What cmlvm concludes from the nodes' replies before it changes a snapshot set. */
#define ctl_client_call fake_status
#define cluster_request fake_request
#include "tools/cmlvm/ops/cmlvm_users.c" /* NOLINT(bugprone-suspicious-include) */

#include "test/lib/tap.h"

static struct {
	int code;
	const char *text;
} replies[2];

int fake_status(const char *path, const char *request, int timeout_s, ctl_line_fn *line, void *ctx,
		struct cm_errmsg *err)
{
	(void)path, (void)request, (void)timeout_s, (void)err;
	line(ctx, "nodeid", "1");
	line(ctx, "quorate", "1");
	return 0;
}

int fake_request(int timeout_s, ctl_line_fn *line, void *ctx, struct cm_errmsg *err,
		 const char *fmt, ...)
{
	(void)timeout_s, (void)err, (void)fmt;
	for (size_t i = 0; line && i < CM_ARRAY_COUNT(replies); i++) {
		char code[16];

		(void)snprintf(code, sizeof(code), "%d", replies[i].code);
		line(ctx, "node", i ? "n2" : "n1");
		line(ctx, "nodeid", i ? "2" : "1");
		line(ctx, "code", code);
		line(ctx, "text", replies[i].text ?: "");
	}
	return 0;
}

static const char *found(bool (*find)(const struct vg_lv *, struct lv_user *))
{
	static const struct vg_lv lv;
	static struct lv_user node;

	return find(&lv, &node) ? node.name : "none";
}

int main(void)
{
	replies[0].text = "open";
	IS_STR(found(users_find_opener), "none", "open on this node only");
	replies[1].text = "open";
	IS_STR(found(users_find_opener), "n2", "open on another node");
	return tap_done();
}
