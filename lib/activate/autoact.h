/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * autoact.h - may this LV be active on this node? activation/volume_list,
 * activation/auto_activation_volume_list, and the tags of the host. And may it be written there?
 * activation/read_only_volume_list.
 */
#ifndef CM_MIRROR_AUTOACT_H
#define CM_MIRROR_AUTOACT_H

#include "lib/lvm/hosttags.h"
#include "lib/metadata/mir.h"

#define AUTOACT_LIST		"volume_list"			/* every activation */
#define AUTOACT_AUTO_LIST	"auto_activation_volume_list"	/* automatic ones, too */

#define AUTOACT_READ_ONLY_LIST	"read_only_volume_list"

struct autoact_lists {
	char *text;		/* the settings as config text "key=[...]" */
	struct hosttags host;
};

/* Read them as stock lvm's configuration has them on this host; autoact_free(). 0 or negative with
 * @err. Blocks. */
int autoact_read(struct autoact_lists *lists, struct cm_errmsg *err) CM_MUST_CHECK;
void autoact_free(struct autoact_lists *lists);

/*
 * Does the list @key (one of the two words above) allow the mirror? Items: "vg", "vg/lv", "@tag" of
 * the LV or the VG, "@*" for any tag that the host has, too. An empty list allows nothing. An
 * absent one allows all; but without AUTOACT_LIST, a host that has tags activates only what has one
 * of them, as stock lvm does.
 *
 * Returns false and a line in @err that names the setting when it does not.
 */
bool autoact_allows(const struct autoact_lists *lists, const char *key, const struct mir *mir,
		    struct cm_errmsg *err);
/* Is it in AUTOACT_READ_ONLY_LIST? */
bool autoact_is_read_only(const struct autoact_lists *lists, const struct mir *mir);
/*
 * For a @mir whose device is read-only: did that list make it so, whatever the metadata says? The
 * running devices decide if they can, because the list may have changed since the activation.
 * Errors of autoact_read() and dmdev.h.
 */
int autoact_made_read_only(const struct mir *mir, bool *is_listed, struct cm_errmsg *err)
	CM_MUST_CHECK;

#endif
