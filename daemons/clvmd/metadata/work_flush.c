/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/metadata/work_flush.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/metadata/work_vg.h"
#include "lib/metadata/metadata_cache.h"
#include "lib/metadata/metadata_flush.h"

void work_flush_pvs(const struct work *w)
{
	struct cm_errmsg err;

	if (w->pvs && metadata_flush(w->pvs, &err))
		work_say("log %s", err.text);
}

void work_flush_view(const struct metadata_view *view)
{
	const struct metadata_copy *newest = metadata_copies_newest(&view->copies);
	struct cm_errmsg err;

	for (uint32_t i = 0; newest && i < view->copies.count; i++)
		if (view->copies.copy[i].stamp == newest->stamp &&
		    metadata_flush_pv(view->copies.copy[i].path, &err))
			work_say("log %s", err.text);
}

static int command_flush(struct work *w, struct cm_errmsg *err)
{
	/* The command may have left out a device because it hangs. */
	bool selects = w->words && (strstr(w->words, "--devices") || strstr(w->words, "filter"));
	char *text = selects ? NULL : metadata_cache_get(w->vg, NULL);
	int r = text ? 0 : work_vg_scan_as_command(w, &text, err);

	if (r)
		return r == -ENOENT ? 0 : r;
	r = metadata_flush_text(text, w->vg, err);
	free(text);
	return r;
}

const struct work_ops work_flush_ops = { .verb = "flush-metadata", .prepare = command_flush };
