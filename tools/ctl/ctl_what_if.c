/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_what_if.c - what-if: what the loss of arrays and nodes would do to each LV. */
#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "base/args.h"
#include "base/block_path.h"
#include "base/clock.h"
#include "base/sysfs.h"
#include "lib/daemon/paths.h"
#include "tools/ctl/ctl_cluster.h"

#define LVS_SHOWN 10U	/* for each cause */

/* Adds @word, but for a device the one name that the view has for it. */
static void loss_add(struct args *losses, const char *word)
{
	char name[256];
	struct stat st;

	if (*word != '/' || stat(word, &st) || !S_ISBLK(st.st_mode)) {
		args_add(losses, word);
	} else if (cm_sysfs_line(name, sizeof(name), "/sys/dev/block/%u:%u/dm/name",
				 major(st.st_rdev), minor(st.st_rdev))) {
		args_addf(losses, "/dev/mapper/%s", name);
	} else {
		block_path(st.st_rdev, name);
		args_add(losses, name);
	}
}

static void group_print(const struct call *call, const json_t *lvs)
{
	const json_t *first = json_array_get(lvs, 0);
	bool continues = !doc_get(first, "cause");
	size_t count = json_array_size(lvs);

	screen_note(&call->screen, 0, continues ? INK_GOOD : INK_BAD, "%s%s%s",
		    doc_text(first, "outcome"), continues ? "" : ": ", doc_text(first, "text"));
	DOC_EACH(lv, lvs)
		if (call->shows_all || lv_nr < LVS_SHOWN)
			printf("  %s%s\n", doc_text(lv, "name"),
			       doc_flag(lv, "active") ? "" : " (inactive)");
	if (!call->shows_all && count > LVS_SHOWN)
		printf("  and %zu more (--all lists them)\n", count - LVS_SHOWN);
}

static void answer_print(const struct call *call, const json_t *doc)
{
	json_auto_t *groups = json_object();

	DOC_EACH(doubt, doc_get(doc, "doubts"))
		screen_note(&call->screen, 0, INK_BUSY, "UNCERTAIN: %s", doc_string(doubt));
	printf("LVs that continue: %" PRIu64 " of %zu\n",
	       doc_number(doc_get(doc, "counts"), "continues"),
	       json_array_size(doc_get(doc, "lvs")));
	DOC_EACH(lv, doc_get(doc, "lvs"))
		doc_append(doc_array(groups, doc_text(lv, "cause")), json_incref(lv));
	DOC_EACH_MEMBER(lvs, groups)
		group_print(call, lvs);
}

static bool is_safe(const json_t *doc)
{
	return !json_array_size(doc_get(doc, "doubts")) &&
	       !doc_get(json_array_get(doc_get(doc, "lvs"), 0), "cause");
}

int verb_what_if(const struct call *call, struct cm_errmsg *err)
{
	json_auto_t *doubts = json_array();
	json_auto_t *answers = NULL;
	json_auto_t *doc = NULL;
	uint64_t asked_ms = cm_clock_ms();
	ARGS_AUTO losses = {};
	int r;

	for (char **name = call->names; *name; name++)
		for (char *list = *name; list;)
			loss_add(&losses, strsep(&list, ","));
	r = cluster_ask(&answers, err);
	r = r ?: overview_ask_changed_vgs(CLVMD_SOCKET, asked_ms, cm_clock_ms(), &answers, doubts,
					  err);
	if (r)
		return r;
	doc = overview_what_if(answers, losses.word ?: (char *[]){ NULL }, err);
	if (!doc)
		return -ENOENT;
	(void)json_array_extend(doc_array(doc, "doubts"), doubts);
	if (call->as_json)
		doc_write(stdout, doc);
	else
		answer_print(call, doc);
	return is_safe(doc) ? EXIT_OK : EXIT_AT_RISK;
}

static bool array_expand(const json_t *view, const char *word, FILE *out)
{
	DOC_EACH(array, doc_get(view, "arrays")) {
		if (!doc_is(array, "selector", word) || doc_is(array, "basis", "declared"))
			continue;
		DOC_EACH(pv, doc_get(array, "pvs"))
			(void)fprintf(out, ",%s", doc_text(pv, "uuid"));
		return true;
	}
	return false;
}

const char *reported_arrays_expand(const char *list)
{
	json_auto_t *view = NULL;
	struct cm_errmsg ignored;
	static char *expanded;
	size_t bytes;
	FILE *out;

	if (!strchr(list, '@') || !strchr(list, ':') || cluster_view_await(&view, &ignored))
		return list;
	out = open_memstream(&expanded, &bytes);
	for (char *rest = strdupa(list); out && rest;) {
		const char *word = strsep(&rest, ",");

		if (!array_expand(view, word, out))
			(void)fprintf(out, ",%s", word);
	}
	return out && !fclose(out) ? expanded + 1 : list;
}
