/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_acknowledge.c - confirm-off and dismiss: decisions of the administrator, for all nodes. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/daemon/alarm.h"
#include "lib/daemon/cluster_request.h"
#include "lib/daemon/paths.h"
#include "lib/lvm/lvm_cmd.h"
#include "lib/metadata/pool_layer.h"
#include "lib/metadata/suspect.h"
#include "lib/mirror/redundancy.h"
#include "tools/common/cmlvm_lock_proxy.h"
#include "tools/ctl/ctl.h"

#define TIMEOUT_S 60

struct outcome {
	bool has_failed;	/* on some node; that has been printed */
	bool has_effect;	/* some node has replied with a count above 0 */
};

/* See daemons/clvmd/loop/host_request.h. @failure introduces the error of a node. */
static int all_nodes_ask(const char *text, const char *failure, struct outcome *outcome,
			 struct cm_errmsg *err)
{
	REPLY_AUTO reply = {};
	int r;

	r = cluster_request(TIMEOUT_S, reply_add, &reply, err, "%s", text);
	outcome->has_failed |= reply.is_short;
	for (size_t i = 0; !r && i < reply.count; i++) {
		const struct object *node = &reply.object[i];

		outcome->has_effect |= object_number(node, "text") > 0;
		if (!strcmp(object_get(node, "code"), "0"))
			continue;
		outcome->has_failed = true;
		fprintf(stderr, "cmirrorctl: %s %s: %s\n", failure, object_get(node, "node"),
			object_get(node, "text"));
	}
	if (r != -ECONNREFUSED)
		return r;
	cm_err_set(err, "clvmd is not running on this node: systemctl restart clvmd");
	return -EHOSTDOWN;
}

/* ---- confirm-off ---- */

static const struct report_node *member_find(const struct report *report, const char *word)
{
	for (uint32_t i = 0; i < report->node_count; i++) {
		const struct report_node *node = &report->node[i];
		char id[12];

		(void)snprintf(id, sizeof(id), "%u", node->nodeid);
		if (node->state == REPORT_NODE_UP &&
		    (!strcmp(word, id) || !strcmp(word, node->name)))
			return node;
	}
	return NULL;
}

static int node_confirm(const struct report_node *node, bool *has_failed, struct cm_errmsg *err)
{
	struct outcome outcome = { .has_failed = false };
	char text[32];
	int r;

	(void)snprintf(text, sizeof(text), "confirm-off %u", node->nodeid);
	r = all_nodes_ask(text, "not confirmed on", &outcome, err);
	if (r)
		return r;
	*has_failed |= outcome.has_failed;
	if (outcome.has_effect)
		printf("The old machine of %s (node %u) is confirmed off. Its dirty regions will "
		       "be resynchronized%s.\n", node->name, node->nodeid,
		       outcome.has_failed ? ", but some mirrors may still wait" : "");
	else if (!outcome.has_failed)
		printf("No active mirror waits for an old machine of %s (node %u). Nothing was "
		       "changed.\n", node->name, node->nodeid);
	return 0;
}

int verb_confirm_off(const struct call *call, struct cm_errmsg *err)
{
	struct report_ask ask = { .socket = call->socket, .timeout_s = call->timeout_s };
	bool has_failed = false;
	REPORT_AUTO report = {};
	int r = report_get(&ask, &report, err);

	if (r)
		return r;
	for (char **name = call->names; !r && *name; name++) {
		if (member_find(&report, *name))
			continue;
		cm_err_set(err, "%s is not the name or id of a node that runs cmirrord; a node "
			   "that is down has to be fenced", *name);
		r = -ENOENT;
	}
	for (char **name = call->names; !r && *name; name++)
		r = node_confirm(member_find(&report, *name), &has_failed, err);
	if (r)
		return r;
	return has_failed ? EXIT_FAILED : EXIT_OK;
}

/* ---- dismiss ---- */

struct dismissal {
	struct name_lv name;
	char option[64];	/* that removes its tag; "" = it has none */
	const char *subject;
};

static void tag_find(void *ctx, const struct redundancy *lv)
{
	struct dismissal *dismissal = ctx;
	struct name_lv name;

	(void)snprintf(name.text, sizeof(name.text), "%s/%s", lv->vg, lv->lv);
	if (!strcmp(name.text, dismissal->name.text))
		(void)snprintf(dismissal->option, sizeof(dismissal->option),
			       "--deltag=" REDUNDANCY_TAG "%u", lv->legs_wanted);
}

static void suspect_find(void *ctx, const struct alarm *alarm)
{
	struct dismissal *dismissal = ctx;

	if (strcmp(alarm->lv, dismissal->name.text) != 0)
		return;
	(void)snprintf(dismissal->option, sizeof(dismissal->option), "--deltag=" SUSPECT_TAG);
	dismissal->subject = "a suspect snapshot";
}

static int lv_dismiss(const char *name, struct cm_errmsg *err)
{
	struct dismissal dismissal = { name_as_lv(name), "", "lost redundancy" };
	/* No table depends on a tag, so the VG lock is enough; other nodes may hold the LV's. */
	const char *const argv[] = { "lvm", "lvchange", "--lockopt=skiplv",
				     "--config=global/activation=0", dismissal.option,
				     dismissal.name.text, NULL };
	int r = redundancy_each(tag_find, &dismissal, err);

	if (r)
		return r;
	if (!*dismissal.option)
		alarm_each(ALARM_SNAPSHOT_SUSPECT, suspect_find, &dismissal);
	if (!*dismissal.option) {
		cm_err_set(err, "not an LV that has lost redundancy, nor a suspect snapshot; "
			   "cmirrorctl status lists those");
		return -ENOENT;
	}
	cm_err_set(err, "the metadata was not changed");
	if (pool_layer_may_cover(name))	/* Plain LVM does not tag the metadata of a pool. */
		return lvm_cmd_run_at(CMLVM_PATH, (char *const *)argv, TIMEOUT_S, NULL, err);
	if (!lock_proxy_start((struct lock_relay){ .plan.proof = PROOF_BY_CHECK,
						   .check_arg = (char *)"words=" }))
		return -EIO;
	r = lvm_cmd_run((char *const *)argv, TIMEOUT_S, NULL, err);
	lock_proxy_stop();
	if (!r)
		printf("%s: the alarm for %s is dismissed.\n", name, dismissal.subject);
	return r;
}

static int vg_dismiss(const char *name, struct cm_errmsg *err)
{
	struct outcome outcome = { .has_failed = false };
	char text[160];
	int r = 0;

	if (!strpbrk(name, " \t\n\"\\") &&
	    snprintf(text, sizeof(text), "vg-forget %s missing", name) < (int)sizeof(text))
		r = all_nodes_ask(text, "not dismissed on", &outcome, err);
	if (r)
		return r;
	if (outcome.has_failed)
		return EXIT_FAILED;
	if (!outcome.has_effect) {
		cm_err_set(err, "\"%s\": must be VG/LV, or a VG that is reported as missing", name);
		return -EINVAL;
	}
	printf("%s: the warning for the missing VG is dismissed.\n", name);
	return EXIT_OK;
}

int verb_dismiss(const struct call *call, struct cm_errmsg *err)
{
	struct outcome outcome = { .has_failed = false };
	int code = EXIT_OK;

	if (geteuid()) {
		cm_err_set(err, "only root may dismiss an alarm");
		return -EINVAL;
	}
	if (!call->names[1] && !strchr(name_as_lv(*call->names).text, '/'))
		return vg_dismiss(*call->names, err);
	for (char **name = call->names; *name; name++) {
		if (!strchr(name_as_lv(*name).text, '/')) {
			cm_err_set(err, "\"%s\": must be VG/LV", *name);
			return -EINVAL;
		}
	}
	for (char **name = call->names; *name; name++) {
		if (!lv_dismiss(*name, err))
			continue;
		fprintf(stderr, "cmirrorctl: %s: %s\n", *name, err->text);
		code = EXIT_FAILED;
	}
	/* The metadata decide: a node that misses this finds out with its next scan. */
	if (all_nodes_ask("redundancy", "status is not yet updated on", &outcome, err))
		fprintf(stderr, "cmirrorctl: status is not yet updated: %s\n", err->text);
	return code;
}
