/* SPDX-License-Identifier: GPL-2.0-only */
/* lv_kind.c - the table of kinds. */
#include "daemons/clvmd/transaction/lv_kind.h"

#include <errno.h>
#include <string.h>

#include "daemons/clvmd/kinds/move_kind.h"
#include "daemons/clvmd/kinds/snapshot_kind.h"
#include "lib/activate/activate.h"

const struct lv_kind mirror_kind = {
	.name = "mirror", .change = &mirror_change_ops, .commit = &mirror_commit_ops,
};

static const struct lv_kind *const kinds[] = {
	&mirror_kind,
	&snapshot_kind,
	&move_kind,
	NULL,
};

const struct lv_kind *lv_kind_of(const struct mir *mir)
{
	for (const struct lv_kind *const *kind = kinds; *kind; kind++)
		if ((*kind)->describes && (*kind)->describes(mir))
			return *kind;
	return &mirror_kind;
}

const struct lv_kind *lv_kind_running(const char *dm_uuid)
{
	for (const struct lv_kind *const *kind = kinds; *kind; kind++)
		if ((*kind)->runs && (*kind)->runs(dm_uuid))
			return *kind;
	return &mirror_kind;
}

int lv_kind_for_change(const struct work *w, const struct lv_kind **kind, struct cm_errmsg *err)
{
	const struct lv_kind *running = lv_kind_running(w->dm_uuid), *const *asked = kinds;
	const char *name = *w->kind ? w->kind : running->name;

	while (*asked && strcmp((*asked)->name, name))
		asked++;
	if (!*asked) {
		cm_err_set(err, "this release of clvmd does not support %s", name);
		return -ENOTSUP;
	}
	if (*asked == &mirror_kind && *w->action) {
		cm_err_set(err, "a change of a mirror has no action=");
		return -EINVAL;
	}
	/* A move changes only the data device, so it works below a layer. */
	if (running != &mirror_kind && running != *asked &&
	    !(running->layer && *asked == &move_kind) &&
	    !((*asked)->layer && running == &move_kind)) {
		cm_err_set(err, "%s/%s has a %s, which excludes a %s", w->vg, w->lv, running->name,
			   name);
		return -ENOTSUP;
	}
	*kind = *asked;
	return 0;
}

int lv_devices_remove(const char *dm_uuid, uint32_t retry_ms, struct cm_errmsg *err)
{
	const struct layer_ops *layer = lv_kind_running(dm_uuid)->layer;
	int r = layer ? layer->stop(dm_uuid, err) : 0;

	return r ? r : act_down(dm_uuid, retry_ms, err);
}
