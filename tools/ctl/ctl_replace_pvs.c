/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/ctl/ctl_replace_pvs.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>

#include "lib/mirror/failure_domain.h"
#include "tools/ctl/ctl_former_pv.h"

/* This tag marks a PV that replace, and not the administrator, has made unallocatable. */
#define TAG_RETIRING "cmirror_retiring"

static bool words_name(const struct args *words, const struct inventory_pv *pv)
{
	for (size_t i = 0; i < words->count; i++)
		if (inventory_pv_is_named(words->word[i], pv))
			return true;
	return false;
}

static bool vg_has(const struct replacement *job, const char *word)
{
	INVENTORY_EACH(pv, job->inventory.pvs)
		if (inventory_pv_is_named(word, pv))
			return true;
	return false;
}

int replacement_read(struct replacement *job)
{
	struct cm_errmsg err;
	int r;

	inventory_free(&job->inventory);
	r = inventory_add_vg(&job->inventory, job->vg, &err);
	if (r)
		*job->err = err;
	INVENTORY_EACH(pv, job->inventory.pvs) {
		/* The list of new PVs wins, because a new PV may have the tag of the old ones. */
		bool is_named = words_name(&job->new, pv) && !pv->id.is_missing;

		pv->is_old = !is_named && (words_name(&job->old, pv) ||
					   doc_get(job->old_uuids, pv->id.pv_uuid));
		if (pv->is_old && !pv->is_lost)
			doc_set_add(job->old_uuids, pv->id.pv_uuid);
		pv->is_new = job->new.count ? is_named : !pv->is_old && !pv->id.is_missing;
	}
	return r;
}

static bool is_device(const char *word)
{
	struct stat st;

	return !stat(word, &st) && S_ISBLK(st.st_mode);
}

static bool is_domain(const struct replacement *job, const char *word)
{
	return *word == '@' &&
	       domain_of_pv(job->inventory.vg_tag, (const char *[]){ word + 1, NULL }, NULL);
}

/*
 * Returns the first argument that names nothing, or NULL. An earlier run may have removed an old PV
 * already, but a typing error must not pass as that.
 */
static const char *unknown_word(const struct replacement *job)
{
	for (size_t i = 0; i < job->old.count; i++) {
		const char *word = job->old.word[i];

		if (!vg_has(job, word) && !is_device(word) && !is_domain(job, word) &&
		    strcmp(word, ALL_MISSING) != 0)
			return word;
	}
	for (size_t i = 0; i < job->new.count; i++)
		if (!vg_has(job, job->new.word[i]) && !is_device(job->new.word[i]))
			return job->new.word[i];
	return NULL;
}

int replacement_check(const struct replacement *job)
{
	const char *unknown = unknown_word(job);

	if (unknown) {
		cm_err_set(job->err, "%s has no PV \"%s\"; see pvs -o +uuid,tags", job->vg,
			   unknown);
		return -ENOENT;
	}
	INVENTORY_EACH(pv, job->inventory.pvs) {
		if (!pv->is_lost || pv->is_old)
			continue;
		cm_err_set(job->err, "PV %s of %s is missing: restore it, or list it among the old "
			   "PVs by its UUID, its @tag or the word \"" ALL_MISSING "\"",
			   pv->id.pv_uuid, job->vg);
		return -ENODEV;
	}
	return 0;
}

/* Runs @command and reads the VG again. A failure is an error, because later steps depend on it. */
static int vg_change(struct replacement *job, const struct args *command)
{
	if (command_run(command))
		return replacement_read(job);
	cm_err_set(job->err, "%s has failed; remove the cause and repeat the command",
		   command->word[0]);
	return -EIO;
}

int new_pvs_add(struct replacement *job)
{
	ARGS_AUTO command = args_of("vgextend", job->vg);
	size_t before = command.count;

	for (size_t i = 0; i < job->new.count; i++) {
		const char *device = job->new.word[i];

		if (vg_has(job, device))
			continue;
		if (former_pv_release(job->call, &job->inventory, device, job->err))
			return -EBUSY;
		args_add(&command, device);
	}
	if (command.count == before)
		return 0;
	if (job->call->is_confirmed)
		args_add(&command, "--yes");
	return vg_change(job, &command);
}

/* Returns the declared domain that all old PVs share, or NULL. */
static const char *old_domain(const struct replacement *job)
{
	const char *domain = NULL;

	INVENTORY_EACH(pv, job->inventory.pvs) {
		if (!pv->is_old)
			continue;
		if (!inventory_pv_has_domain(pv) || (domain && strcmp(domain, pv->domain) != 0))
			return NULL;
		domain = pv->domain;
	}
	/* Once an earlier run has removed the old PVs, only the argument names their domain. */
	if (!domain && is_domain(job, job->old.word[0]))
		return job->old.word[0] + 1;
	return domain;
}

static bool has_several_old_domains(const struct replacement *job)
{
	const char *domain = NULL;

	INVENTORY_EACH(pv, job->inventory.pvs) {
		if (!pv->is_old || !pv->is_used || !inventory_pv_has_domain(pv))
			continue;
		if (domain && strcmp(domain, pv->domain) != 0)
			return true;
		domain = pv->domain;
	}
	return false;
}

/*
 * Refuses new PVs that share an array and have no domain, if legs of several domains move to them.
 * Where domains are declared, the allocator takes each PV without one for an array of its own.
 */
int new_domains_check(const struct replacement *job)
{
	if (!has_several_old_domains(job))
		return 0;
	INVENTORY_EACH(pv, job->inventory.pvs) {
		if (!pv->is_new || inventory_pv_has_domain(pv) || !pv->shares_array)
			continue;
		INVENTORY_EACH(other, job->inventory.pvs) {
			if (other == pv || !other->is_new || strcmp(other->array, pv->array) != 0)
				continue;
			cm_err_set(job->err, "the legs of several domains could meet on the array "
				   "of %s: declare the domains of the new PVs with cmirrorctl "
				   "domain, and repeat the command", pv->id.pv_device);
			return -EINVAL;
		}
	}
	return 0;
}

static bool is_on_other_domain(const struct replacement *job, const struct inventory_pv *new,
			       const char *domain)
{
	INVENTORY_EACH(pv, job->inventory.pvs)
		if (inventory_pv_has_domain(pv) && strcmp(pv->domain, domain) != 0 &&
		    new->shares_array && !strcmp(pv->array, new->array))
			return true;
	return false;
}

/*
 * Adds the new PVs to the domain of the old ones. This must follow the allocations, which that
 * domain could forbid, and precede the removal of the old PVs, which tell its name.
 */
int domain_inherit(struct replacement *job)
{
	const char *domain = old_domain(job);
	ARGS_AUTO command = args_of("domain", job->vg, "add", domain);
	size_t before = command.count;

	if (!job->new.count || !domain)
		return 0;
	INVENTORY_EACH(pv, job->inventory.pvs) {
		if (!pv->is_new || inventory_pv_has_domain(pv))
			continue;
		if (is_on_other_domain(job, pv, domain)) {
			(void)fprintf(stderr, "WARNING: %s is on the array of another domain than "
				      "%s; see cmirrorctl domain %s.\n", pv->id.pv_device, domain,
				      job->vg);
			continue;
		}
		printf("%s joins the failure domain %s.\n", pv->id.pv_device, domain);
		args_add(&command, pv->id.pv_uuid);
	}
	if (command.count == before)
		return 0;
	return vg_change(job, &command);
}

int old_pvs_close(struct replacement *job)
{
	ARGS_AUTO command = args_of("pvchange", "-qq", "-xn", "--addtag", TAG_RETIRING);
	size_t before = command.count;

	INVENTORY_EACH(pv, job->inventory.pvs)
		if (pv->is_old && pv->free_sect && !pv->id.is_missing)
			inventory_device_add(pv, &command);
	if (command.count == before)
		return 0;
	(void)command_run(&command);
	return replacement_read(job);
}

void pvs_reopen(const struct replacement *job, bool are_old)
{
	ARGS_AUTO command = args_of("pvchange", "-qq", "-xy", "--deltag", TAG_RETIRING);
	size_t before = command.count;

	INVENTORY_EACH(pv, job->inventory.pvs)
		if ((are_old ? pv->is_old : pv->is_new) && !inventory_pv_is_absent(pv) &&
		    mir_tags_have(pv->id.pv_tag, TAG_RETIRING))
			inventory_device_add(pv, &command);
	if (command.count > before)
		(void)command_run(&command);
}

static bool has_old_pv(const struct replacement *job, bool is_missing)
{
	INVENTORY_EACH(pv, job->inventory.pvs)
		if (pv->is_old && pv->id.is_missing == is_missing)
			return true;
	return false;
}

int old_pvs_remove(struct replacement *job, bool are_missing)
{
	ARGS_AUTO command = args_of("vgreduce", job->vg);
	int r;

	if (!has_old_pv(job, are_missing))
		return 0;
	r = domain_inherit(job);
	/* That step may have read the VG again, and found a PV changed. */
	if (r || !has_old_pv(job, are_missing))
		return r;
	INVENTORY_EACH(pv, job->inventory.pvs) {
		if (!pv->is_old || pv->id.is_missing != are_missing)
			continue;
		if (pv->is_used) {
			cm_err_set(job->err, "LVs still use PV %s (%s); see lvs -a -o +devices %s, "
				   "and repeat the command when they can be moved or are removed",
				   pv->id.pv_uuid, pv->id.pv_device, job->vg);
			return -EBUSY;
		}
		CM_ASSERT(!pv->is_new);
		if (!are_missing)
			args_add(&command, pv->id.pv_device);
	}
	if (are_missing)
		args_add(&command, "--removemissing");
	return vg_change(job, &command);
}

/* Runs nothing without a destination, because LVM could then choose another old PV. */
bool allocation_run(const struct replacement *job, const struct args *command)
{
	ARGS_AUTO whole = args_of_list((const char *const *)command->word);

	INVENTORY_EACH(pv, job->inventory.pvs) {
		if (!pv->is_new)
			continue;
		CM_ASSERT(!pv->is_old && !pv->id.is_missing);
		inventory_device_add(pv, &whole);
	}
	if (whole.count > command->count)
		return command_run(&whole);
	(void)fprintf(stderr, "cmirrorctl: %s has no other PV; name a new one\n", job->vg);
	return false;
}
