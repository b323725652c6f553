/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_rescue.c - rescue: the data of a lost cluster, on a machine without daemons or the module. */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/activate/rescue_map.h"
#include "lib/daemon/paths.h"
#include "lib/device/block_stack.h"
#include "lib/device/dmdev.h"
#include "lib/device/pv_binding.h"
#include "lib/edit/rescue_edit.h"
#include "lib/locking/lvmlockd.h"
#include "lib/lvm/lvm_cmd.h"
#include "lib/report/overview/doc.h"
#include "tools/common/cmlvm_ask.h"
#include "tools/ctl/ctl.h"

#define LVM_TIMEOUT_S	300
/* A fresh machine's devices file lists none of these disks. */
#define LOCAL_CONFIG	"--config=global/use_lvmlockd=0 devices/use_devicesfile=0"
#define LVM(out, err, ...) \
	lvm_cmd_run((char *const *)(const char *const[]){ "lvm", __VA_ARGS__, NULL }, \
		    LVM_TIMEOUT_S, out, err)

struct rescue {
	const struct call *call;
	struct metadata_copies copies;
	struct vg_model *model;
	struct rescue_lv *lvs;
};

typedef int rescue_fn(const struct rescue *vg, struct cm_errmsg *err);

/* VG UUID -> { name, shared, pvs }. LVM knows which of several paths to a disk to use. */
static int vgs_scan(json_t *vgs, struct cm_errmsg *err)
{
	static const char config[] = LVM_READONLY_CONFIG("") " devices/use_devicesfile=0";
	char *out = NULL;
	int r = LVM(&out, err, "pvs", "--readonly", "--shared", "--foreign", "--noheadings",
		    "--reportformat=basic", "--separator= ", "--config", config,
		    "--options=pv_uuid,pv_name,vg_uuid,vg_name,vg_lock_type");

	for (char *rest = out; !r && rest;) {
		char pv[MIR_UUID_BYTES], path[256], id[MIR_UUID_BYTES], name[128], lock[16] = "";

		if (sscanf(strsep(&rest, "\n"), "%38s %255s %38s %127s %15s", pv, path, id, name,
			   lock) < 4 || *path != '/')
			continue;
		doc_set_text(doc_child(vgs, id), "name", name);
		doc_set(doc_child(vgs, id), "shared", json_boolean(!strcmp(lock, "dlm")));
		doc_set_text(doc_child(doc_child(vgs, id), "pvs"), pv, path);
	}
	free(out);
	return r;
}

static bool is_pv(const char *path, const struct metadata_copy *copy)
{
	struct stat named, used;

	return !stat(path, &named) && !stat(copy->path, &used) && named.st_rdev == used.st_rdev;
}

static const char *text_choose(const struct rescue *vg, struct cm_errmsg *err)
{
	const struct metadata_copy *chosen = metadata_copies_newest(&vg->copies), *named = NULL;

	for (char *rest = vg->call->from ? strdupa(vg->call->from) : NULL; rest;) {
		const struct metadata_copy *copy = vg->copies.copy, *end = copy + vg->copies.count;
		const char *from = strsep(&rest, ",");

		while (copy < end && !is_pv(from, copy))
			copy++;
		if (copy == end) {
			cm_err_set(err, "%s is not one of its PVs", from);
			return NULL;
		}
		named = named && named->text ? named : copy;
	}
	cm_err_set(err, "no PV has readable metadata");
	if (metadata_copies_fork(&vg->copies, 0)) {
		cm_err_set(err, "its PVs have conflicting metadata; choose a side with --from PV");
		chosen = named;
	}
	return chosen ? chosen->text : NULL;
}

static void refusal_warn(const char *pv_uuid, const char *path)
{
	struct stat st;

	if (!stat(path, &st) && pv_binding_excludes(pv_uuid, st.st_rdev))
		(void)fprintf(stderr, "cmirrorctl: %s is left out, because clvmd takes it for a "
			      "possible clone; read it on a machine outside the cluster\n", path);
}

static int vg_run(const struct call *call, const char *uuid, const json_t *found, rescue_fn *fn,
		  struct cm_errmsg *err)
{
	struct rescue vg = { call, .copies = { doc_text(found, "name"), .vg_uuid = uuid } };
	const char *text;
	int r = 0;

	DOC_EACH_MEMBER(pv, doc_get(found, "pvs")) {
		refusal_warn(DOC_KEY(pv), doc_string(pv));
		r = r ?: metadata_copies_add(&vg.copies, DOC_KEY(pv), doc_string(pv));
	}
	(void)metadata_copies_read(&vg.copies);
	text = text_choose(&vg, err);
	vg.model = text && !r ? vg_model_parse(text, vg.copies.vg_name, err) : NULL;
	if (vg.model) {
		cm_err_set(err, "out of memory");
		vg.lvs = rescue_survey(vg.model, &vg.copies, call->from, &r);
		r = r ?: fn(&vg, err);
		rescue_free(vg.lvs);
		vg_model_free(vg.model);
	} else {
		r = -EIO;
	}
	metadata_copies_free(&vg.copies);
	return r;
}

static bool is_selected(const char *name, const char *uuid, const json_t *vg)
{
	return name ? doc_is(vg, "name", name) || !strcmp(uuid, name) : doc_flag(vg, "shared");
}

static int vgs_run(const struct call *call, rescue_fn *fn, struct cm_errmsg *err)
{
	json_auto_t *vgs = json_object();
	const char *name = *call->names;
	unsigned int count = 0;
	int r = vgs_scan(vgs, err);

	if (r)
		return r;
	DOC_EACH_MEMBER(vg, vgs)
		count += is_selected(name, DOC_KEY(vg), vg);
	if (!count || (name && count > 1)) {
		cm_err_set(err, "%s", count ? "several VGs have that name; give its UUID" : name ?
			   "no visible disk holds that VG" : "no visible disk holds a shared VG");
		return -ENOENT;
	}
	dmdev_log_to(NULL);
	DOC_EACH_MEMBER(vg, vgs) {
		if (!is_selected(name, DOC_KEY(vg), vg) || !vg_run(call, DOC_KEY(vg), vg, fn, err))
			continue;
		(void)fprintf(stderr, "cmirrorctl: %s: %s\n", doc_text(vg, "name"), err->text);
		r = EXIT_FAILED;
	}
	return r;
}

/* A merging snapshot has no device of its own, as in LVM. */
static bool has_device(const struct rescue_lv *lv)
{
	return lv->copy && !(lv->origin && lv->origin->merging == lv);
}

static void lv_print(const struct rescue *vg, const struct rescue_lv *lv)
{
	printf("%s/%s: %s%s%s%s\n", vg->copies.vg_name, lv->name, rescue_state_word(lv->state),
	       *lv->why ? " (" : "", lv->why, *lv->why ? ")" : "");
	if (lv->copy && !has_device(lv))
		printf("  being merged into %s, which has its contents\n", lv->origin->name);
}

/* The devices of an earlier run may be of other legs. */
static int lvs_map(const struct rescue *vg, bool has_overlay, struct cm_errmsg *err)
{
	int r = rescue_unmap(vg->copies.vg_uuid, err);
	struct cm_errmsg why;

	if (r) {
		cm_err_wrap(err, "unmount the devices of the earlier run, and repeat the command");
		return r;
	}
	cm_err_set(err, "some LVs are not mapped");
	for (const struct rescue_lv *lv = vg->lvs; lv; lv = lv->next) {
		lv_print(vg, lv);
		if (!has_device(lv))
			continue;
		if (has_overlay ? rescue_map_overlay(lv, &why) : rescue_map(lv, &why)) {
			printf("  not mapped: %s\n", why.text);
			r = -EIO;
		} else {
			printf("  /dev/mapper/" RESCUE_PREFIX "%.115s, from %s\n",
			       rescue_dm_name(lv), lv->copy->seg->area->pv_device);
		}
	}
	return r;
}

static int vg_map(const struct rescue *vg, struct cm_errmsg *err)
{
	return lvs_map(vg, false, err);
}

static int vg_overlay(const struct rescue *vg, struct cm_errmsg *err)
{
	printf("Writes to the devices of %s stay in memory, and will be lost.\n",
	       vg->copies.vg_name);
	return lvs_map(vg, true, err);
}

static bool is_in_use(const struct rescue *vg)
{
	struct stat st;

	for (uint32_t i = 0; i < vg->copies.count; i++)
		if (!stat(vg->copies.copy[i].path, &st) && block_stack_has_lv(st.st_rdev))
			return true;
	return lvmlockd_vg_has_lockspace(vg->copies.vg_name);
}

/* With the old UUIDs, a cluster that returns would rebuild its legs on these disks. */
static int text_commit(const struct rescue *vg, const char *text, struct cm_errmsg *err)
{
	const char *name = vg->copies.vg_name;
	char file[96], path[sizeof(CM_STATE_DIR) + sizeof(file)];
	int r;

	(void)mkdir(CM_STATE_DIR, 0700);
	(void)snprintf(file, sizeof(file), "rescue-%s-%" PRIu64, vg->copies.vg_uuid,
		       metadata_copies_newest(&vg->copies)->seqno);
	r = file_printf(CM_STATE_DIR, file, FILE_DURABLE, "%s", vg->model->text);
	if (!r)
		printf("The old metadata is in " CM_STATE_DIR "/%s.\n", file);
	(void)snprintf(file, sizeof(file), "rescue-%s", vg->copies.vg_uuid);
	(void)snprintf(path, sizeof(path), CM_STATE_DIR "/%s", file);
	r = r ?: file_printf(CM_STATE_DIR, file, FILE_CACHED, "%s", text);
	cm_err_set(err, "cannot write to " CM_STATE_DIR ": %s", cm_strerror(r));
	r = r ?: LVM(NULL, err, "vgcfgrestore", LOCAL_CONFIG, "--force", "--file", path, name);
	(void)unlink(path);
	for (uint32_t i = 0; !r && i < vg->copies.count; i++)
		r = LVM(NULL, err, "pvchange", LOCAL_CONFIG, "--uuid", vg->copies.copy[i].path);
	return r ?: LVM(NULL, err, "vgchange", LOCAL_CONFIG, "--uuid", name);
}

/* A PV that was removed in its absence still has the old VG, which now competes for the name. */
static void outdated_pvs_warn(const struct rescue *vg)
{
	json_auto_t *vgs = json_object();
	struct cm_errmsg ignored;

	if (vgs_scan(vgs, &ignored))
		return;
	DOC_EACH_MEMBER(pv, doc_get(doc_get(vgs, vg->copies.vg_uuid), "pvs"))
		printf("Detach %s first: it holds an outdated VG of the same name.\n",
		       doc_string(pv));
}

static int vg_convert(const struct rescue *vg, struct cm_errmsg *err)
{
	char *text;
	int r;

	if (is_in_use(vg)) {
		cm_err_set(err, "it has active LVs or started locks on this machine");
		return -EBUSY;
	}
	for (const struct rescue_lv *lv = vg->lvs; lv; lv = lv->next) {
		lv_print(vg, lv);
		if (lv->needs_choice) {
			cm_err_set(err, "nothing was changed; name the PVs of the side to keep "
				   "with --from PV[,PV...]");
			return -EINVAL;
		}
	}
	(void)fflush(stdout);
	cm_err_set(err, "nothing was changed");
	if (!vg->call->is_confirmed &&
	    !ask_yes("WARNING: No other machine may use these disks. Each mirror keeps one leg,\n"
		     "lost snapshots are removed, and missing disks can never rejoin.\n"
		     "Make %s a local VG", vg->copies.vg_name))
		return -ECANCELED;
	text = rescue_edit(vg->model->text, &vg->copies, vg->lvs);
	r = text ? rescue_unmap(vg->copies.vg_uuid, err) ?: text_commit(vg, text, err) : -ENOMEM;
	if (!r)
		printf("%s is a local VG. To use it: vgchange -ay %s\n", vg->copies.vg_name,
		       vg->copies.vg_name);
	if (!r)
		outdated_pvs_warn(vg);
	free(text);
	return r;
}

int verb_rescue(const struct call *call, struct cm_errmsg *err)
{
	return vgs_run(call, vg_map, err);
}

int verb_rescue_overlay(const struct call *call, struct cm_errmsg *err)
{
	return vgs_run(call, vg_overlay, err);
}

int verb_rescue_stop(const struct call *, struct cm_errmsg *err)
{
	return rescue_unmap(NULL, err);
}

int verb_rescue_convert(const struct call *call, struct cm_errmsg *err)
{
	return vgs_run(call, vg_convert, err);
}
