/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_what_if.c - what-if: what the loss of arrays and nodes would do to each LV. */
#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "base/block_path.h"
#include "base/clock.h"
#include "base/sysfs.h"
#include "lib/daemon/paths.h"
#include "tools/ctl/ctl_cluster.h"
#include "tools/ctl/ctl_command.h"

#define LVS_SHOWN 10U	/* for each cause */

/* The view has one name for each device. */
static json_t *word_resolve(const char *word)
{
	char name[256];
	struct stat st;

	if (*word != '/' || stat(word, &st) || !S_ISBLK(st.st_mode))
		return json_string_nocheck(word);
	if (cm_sysfs_line(name, sizeof(name), "/sys/dev/block/%u:%u/dm/name", major(st.st_rdev),
			  minor(st.st_rdev)))
		return json_sprintf("/dev/mapper/%s", name);
	block_path(st.st_rdev, name);
	return json_string(name);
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
	json_auto_t *names = json_array();
	json_auto_t *doubts = json_array();
	json_auto_t *answers = NULL;
	json_auto_t *doc = NULL;
	struct words losses = { 0 };
	int r;

	for (char **name = call->names; *name; name++)
		for (char *list = *name; list;)
			word_add(&losses,
				 doc_string(doc_append(names, word_resolve(strsep(&list, ",")))));
	cm_err_set(err, "too many arguments");
	r = losses.count > WORDS_MAX ? -E2BIG : cluster_ask(&answers, err);
	r = r ?: overview_ask_changed_vgs(CLVMD_SOCKET, cm_clock_ms(), &answers, doubts, err);
	if (r)
		return r;
	doc = overview_what_if(answers, (char *const *)losses.word, err);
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
