/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/metadata_poll.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/hash.h"
#include "lib/lvm/lvm_cmd.h"
#include "lib/lvm/reap.h"

#define LVM_TIMEOUT_S	30
#define LVM_RETRY_MS	30000U

static void text_set(struct metadata_poll *state, char *text, bool is_gone)
{
	free(state->text);
	state->text = text;
	state->is_gone = is_gone;
	state->stamp = text ? cm_hash64(0, text, strlen(text)) : is_gone;
}

void metadata_poll_reset(struct metadata_poll *state)
{
	free(state->text);
	vgtext_pvs_free(state->pvs);
	memset(state, 0, sizeof(*state));
}

static bool has_same_pvs(const struct metadata_poll *state, const char *text, const char *vg)
{
	struct cm_errmsg ignored;
	struct vgtext_pvs *pvs;
	bool is_same;

	if (state->text && !strcmp(state->text, text))
		return true;
	if (vgtext_pvs_from_text(text, vg, &pvs, &ignored))
		return false;
	is_same = vgtext_pvs_hash(pvs) == vgtext_pvs_hash(state->pvs);
	vgtext_pvs_free(pvs);
	return is_same;
}

static bool read_direct(struct metadata_poll *state, const struct record *record)
{
	char vg_uuid[MIR_UUID_BYTES], *text;
	struct cm_errmsg ignored;
	uint64_t seqno;

	record_vg_uuid(record->dm_uuid, vg_uuid);
	if (!state->pvs || vgtext_read(state->pvs, record->vg, vg_uuid, &text, &seqno, &ignored))
		return false;
	if (!has_same_pvs(state, text, record->vg)) {
		free(text);
		return false;
	}
	text_set(state, text, false);
	state->lvm_at_ms = 0;
	return true;
}

static void read_by_lvm(struct metadata_poll *state, const struct record *record)
{
	char not_found[CVW_NAME_BYTES + 16], *text;
	struct cm_errmsg err = { .text = "" };
	struct vgtext_pvs *pvs;

	state->lvm_at_ms = cm_clock_ms() + LVM_RETRY_MS;
	if (lvm_cmd_vg_text_unlocked(RECORD_DIR, record->vg, LVM_TIMEOUT_S, &text, &err)) {
		(void)snprintf(not_found, sizeof(not_found), "\"%s\" not found", record->vg);
		text_set(state, NULL, strstr(err.text, not_found) != NULL);
		return;
	}
	text_set(state, text, false);
	if (vgtext_pvs_from_text(text, record->vg, &pvs, &err))
		return;
	vgtext_pvs_free(state->pvs);
	state->pvs = pvs;
	(void)read_direct(state, record);
}

void metadata_poll_read(struct metadata_poll *state, const struct record *record)
{
	if (read_direct(state, record))
		return;
	if (cm_clock_ms() >= state->lvm_at_ms && !reap_has_hung())
		read_by_lvm(state, record);
	else
		text_set(state, NULL, false);
}
