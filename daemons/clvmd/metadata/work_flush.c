/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/metadata/work_flush.h"


#include "lib/metadata/metadata_flush.h"
#include "lib/metadata/metadata_search.h"

void work_flush_pvs(const struct work *w)
{
	struct cm_errmsg err;

	if (w->pvs && metadata_flush(w->pvs, &err))
		work_say("log %s", err.text);
}

static void pv_flush(const char *path)
{
	struct cm_errmsg err;

	if (metadata_flush_pv(path, &err))
		work_say("log %s", err.text);
}

void work_flush_view(const struct metadata_view *view)
{
	const struct metadata_copy *newest = metadata_copies_newest(&view->copies);

	for (uint32_t i = 0; newest && i < view->copies.count; i++)
		if (view->copies.copy[i].stamp == newest->stamp)
			pv_flush(view->copies.copy[i].path);
}

void work_flush_labels(const struct metadata_view *view)
{
	struct vgtext_pvs *listed;
	struct cm_errmsg err;

	if (view->newest && !view->has_other_pvs)
		return;
	for (uint32_t i = 0; i < view->copies.count; i++)
		if (!view->newest ||
		    !metadata_has_id(view->newest->text, view->copies.copy[i].uuid))
			pv_flush(view->copies.copy[i].path);
	if (!view->newest || vgtext_pvs_from_text(view->newest->text, view->vg, &listed, &err))
		return;
	for (uint32_t i = 0; i < listed->count; i++)
		if (!metadata_copies_find(&view->copies, listed->pv[i].uuid))
			pv_flush(listed->pv[i].path);
	vgtext_pvs_free(listed);
}
