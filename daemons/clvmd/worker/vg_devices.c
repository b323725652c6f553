/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/worker/vg_devices.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "daemons/clvmd/common/vg_lockspace.h"
#include "daemons/clvmd/worker/lun_choice.h"
#include "daemons/clvmd/worker/marks.h"
#include "daemons/clvmd/worker/work.h"
#include "lib/lvm/lvm_cmd.h"
#include "lib/lvm/lvm_here.h"
#include "lib/metadata/metadata_cache.h"
#include "lib/metadata/metadata_search.h"
#include "lib/metadata/pvlist.h"

#define DUPLICATE_WARNING	"WARNING: Not using device "	/* PATH for PV UUID. */
#define IGNORE_SUSPENDED	"--config=devices/ignore_suspended_devices=1"

struct listing {
	struct vgtext_pvs *pvs;
	struct lun_choice choice;
};

static void listing_free(struct listing *listing)
{
	for (size_t i = 0; i < listing->choice.count; i++)
		free(listing->choice.candidate[i].path);
	free(listing->choice.candidate);
	vgtext_pvs_free(listing->pvs);
}

static bool device_identify(const char *path, struct lun_candidate *candidate)
{
	struct stat st;

	if (*path != '/' || stat(path, &st) || !S_ISBLK(st.st_mode))
		return false;
	candidate->dev = st.st_rdev;
	return lun_id_read(st.st_rdev, &candidate->lun);
}

static struct lun_candidate *candidate_find(const struct lun_choice *choice,
					    const struct lun_id *lun)
{
	for (size_t i = 0; i < choice->count; i++)
		if (lun_id_equal(&choice->candidate[i].lun, lun))
			return &choice->candidate[i];
	return NULL;
}

static int candidate_add(struct listing *listing, uint32_t pv, const char *path)
{
	struct lun_candidate added = { .pv = pv, .key = pv_key(listing->pvs->pv[pv].uuid) }, *all;
	struct lun_choice *choice = &listing->choice;

	if (!device_identify(path, &added))
		return 0;
	all = candidate_find(choice, &added.lun);
	if (all && all->pv == pv)	/* another path to one LUN */
		return 0;
	all = reallocarray(choice->candidate, choice->count + 1, sizeof(*all));
	if (!all)
		return -ENOMEM;
	choice->candidate = all;
	added.path = strdup(path);
	all[choice->count++] = added;
	return added.path ? 0 : -ENOMEM;
}

static int duplicates_add(struct listing *listing, const char *warnings)
{
	char path[PATH_MAX], uuid[MIR_UUID_BYTES];
	int r = 0;

	for (const char *at = warnings; !r && (at = strstr(at, DUPLICATE_WARNING)); at++) {
		if (sscanf(at, DUPLICATE_WARNING "%4095s for PV %38s", path, uuid) != 2)
			continue;
		for (uint32_t i = 0; !r && i < listing->pvs->count; i++)
			if (!strcmp(listing->pvs->pv[i].uuid, uuid))
				r = candidate_add(listing, i, path);
	}
	return r;
}

/* A VG that is not shared gets no candidates. */
static int listing_fill(struct listing *listing, const char *vg, const char *text,
			const char *warnings, struct cm_errmsg *err)
{
	int r = vgtext_pvs_from_text(text, vg, &listing->pvs, err);

	if (r)
		return r;
	listing->choice.vg = vg;
	listing->choice.lockspace = vg_lockspace_instance(vg);
	listing->choice.pv_count = listing->pvs->count;
	if (!listing->choice.lockspace && !metadata_is_shared(text)) {
		for (uint32_t i = 0; i < listing->pvs->count; i++)
			pv_binding_forget(pv_key(listing->pvs->pv[i].uuid));
		return 0;
	}
	cm_err_set(err, "out of memory");
	for (uint32_t i = 0; !r && i < listing->pvs->count; i++)
		r = candidate_add(listing, i, listing->pvs->pv[i].path);
	return r ? r : duplicates_add(listing, warnings);
}

static bool is_settled(const struct lun_choice *choice)
{
	for (size_t i = 0; i < choice->count; i++)
		if (!lun_is_settled(choice, &choice->candidate[i]))
			return false;
	return true;
}

static int named_accept(struct lun_choice *choice, const char *path, struct cm_errmsg *err)
{
	struct lun_candidate wanted, *named;
	int r;

	named = device_identify(path, &wanted) ? candidate_find(choice, &wanted.lun) : NULL;
	if (!named) {
		cm_err_set(err, "LVM finds no PV of the shared VG %s on %s", choice->vg, path);
		return -ENODEV;
	}
	named->is_named = true;
	r = lun_choice_make(choice, err);
	if (r || (!choice->is_unasked && named->verdict == LUN_ACCEPTED))
		return r;
	cm_err_set(err, "cannot accept %s: %s", path, !choice->is_unasked ?
		   lun_verdict_text(named->verdict) :
		   "this node needs quorum, clvmd and the lockspace of the VG");
	return -EBUSY;
}

/* @accepted gets a comma before each device. */
static void verdicts_report(const struct listing *listing, struct vg_devices *devices,
			    char accepted[PVLIST_BYTES])
{
	*accepted = '\0';
	devices->is_unasked = listing->choice.is_unasked;
	for (size_t i = 0; i < listing->choice.count; i++) {
		const struct lun_candidate *candidate = &listing->choice.candidate[i];
		const struct vgtext_pv *pv = &listing->pvs->pv[candidate->pv];
		size_t len = strlen(accepted);

		if (candidate->verdict == LUN_ACCEPTED) {
			(void)snprintf(accepted + len, PVLIST_BYTES - len, ",%s", candidate->path);
			continue;
		}
		devices->is_corrected |= !strcmp(candidate->path, pv->path);
		len = strlen(devices->refused);
		(void)snprintf(devices->refused + len, sizeof(devices->refused) - len,
			       "%s%s is not used as PV %s: %s", len ? "; " : "", candidate->path,
			       pv->uuid, lun_verdict_text(candidate->verdict));
	}
}

/* LVM reads the VG again, so that neither a name nor metadata comes from a refused device. */
static int text_correct(const char *vg, struct vg_devices *devices, char **text,
			const char *warnings, struct cm_errmsg *err)
{
	static char accepted[PVLIST_BYTES];
	char *const options[] = { (char *)IGNORE_SUSPENDED, (char *)"--devices", accepted + 1,
				  NULL };
	struct listing listing = { .choice.is_search = devices->is_search,
				   .choice.is_command = devices->is_command };
	int r = listing_fill(&listing, vg, *text, warnings, err);

	if (!r && devices->named)
		r = named_accept(&listing.choice, devices->named, err);
	else if (!r && !is_settled(&listing.choice))
		r = lun_choice_make(&listing.choice, err);
	if (!r)
		verdicts_report(&listing, devices, accepted);
	listing_free(&listing);
	if (r || !devices->is_corrected)
		return r;
	free(*text);
	*text = NULL;
	r = !*accepted ? -ENOENT :
	    lvm_cmd_vg_scan(RECORD_DIR, vg, options, WORK_TEXT_WAIT_S, text, NULL, err);
	if (r != -ENOENT)
		return r;
	cm_err_set(err, "%s", devices->refused);
	return -ENOTUNIQ;
}

int vg_devices_scan(const char *vg, struct vg_devices *devices, char **text, char **warnings,
		    struct cm_errmsg *err)
{
	static char list[PVLIST_BYTES];
	char *defaults[] = { (char *)IGNORE_SUSPENDED, NULL, list, NULL };
	uint64_t setup = devices->options ? 0 : metadata_cache_setup();
	char *found = NULL, *said = NULL;
	int r = record_dir_create(err);

	if (!devices->options) {	/* a device on a suspended mirror may be waiting for us */
		pvlist_build(NULL, "", true, list, sizeof(list));
		defaults[1] = *list ? (char *)"--devices" : NULL;
	}
	if (!r)
		r = lvm_cmd_vg_scan(RECORD_DIR, vg, devices->options ?: defaults, WORK_TEXT_WAIT_S,
				    &found, &said, err);
	if (!r)
		r = text_correct(vg, devices, &found, said, err);
	if (!r && !devices->options && !*list)
		metadata_cache_put(vg, found, setup);
	if (r || !warnings)
		free(said);
	else
		*warnings = said;
	if (r)
		free(found);
	else
		*text = found;
	return r;
}

bool vg_devices_are_proven(const char *vg, const char *text)
{
	struct listing listing = { .pvs = NULL };
	struct cm_errmsg ignored;
	bool is_it = !listing_fill(&listing, vg, text, "", &ignored) && is_settled(&listing.choice);

	listing_free(&listing);
	return is_it;
}

int vg_devices_check(const char *vg, bool is_command, char **text, struct cm_errmsg *err)
{
	/* The devices of the first read: more could hang, and fewer could lack a PV. */
	char *const options[] = { (char *)(lvm_here_disks_option() ?: IGNORE_SUSPENDED), NULL };
	struct vg_devices devices = { .options = options, .is_command = is_command };

	if (vg_devices_are_proven(vg, *text))
		return 0;
	free(*text);
	*text = NULL;
	return vg_devices_scan(vg, &devices, text, NULL, err);
}

/* After a crash, a leg record does not show that the copy lacks the last writes. */
static int accept_prepare(struct work *w, struct cm_errmsg *err)
{
	struct vg_devices devices = { .named = w->force ?: "" };
	char *text = NULL;
	int r;

	if (marks_add_absent(w->vg, err))	/* this may be the only PV */
		work_say("log %s", err->text);
	r = vg_devices_scan(w->vg, &devices, &text, NULL, err);
	free(text);
	return r;
}

const struct work_ops work_accept_pv_ops = { .verb = "accept-pv", .prepare = accept_prepare };
