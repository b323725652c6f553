/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * memory_vg.h - replaces cmlvm_metadata.h with a small VG on loop devices over memory. The real LVM
 * runs each command, in a shadow VG, without lvmlockd or device-mapper. Only the first step of a
 * new mirror has a stand-in: memory_vg_create_mirror(). The arrays of the PVs are invented, and no
 * log is written.
 *
 * In a .c file, these definitions would replace the real ones in every unit test.
 */
#ifndef CM_TEST_MEMORY_VG_H
#define CM_TEST_MEMORY_VG_H

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "lib/activate/new_log.h"
#include "lib/daemon/creations.h"
#include "lib/device/array_id.h"
#include "lib/device/memory_disk.h"
#include "lib/metadata/shadow_vg.h"
#include "lib/metadata/vgtext_write.h"
#include "test/unit/small_vg.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_domains.h"

enum { MEMORY_DISK_BYTES = 256 << 10 };	/* so small that other LVM commands ignore it */

static struct {
	struct small_vg vg;		/* as it was loaded */
	struct vg_model *model;		/* as it is now */
	struct memory_disk disk[SMALL_PVS_MAX];
	int disk_count;
	char settings_dir[32];
} memory = { .settings_dir = "/tmp/cmirror-lvm-XXXXXX" };

/* If this fails, only the model is available. Close it in any case. */
static inline bool memory_vg_open(struct cm_errmsg *err)
{
	CM_ASSERT(mkdtemp(memory.settings_dir));
	/* Ending asynchronous I/O would take most of the time of each command. */
	CM_ASSERT(!file_printf(memory.settings_dir, "lvm.conf", FILE_CACHED,
			       "global/use_aio=0 global/notify_dbus=0 global/io_memory_size=1024 "
			       "devices/hints=\"none\" devices/multipath_component_detection=0 "
			       "devices/md_component_detection=0 activation/reserved_memory=0\n"));
	CM_ASSERT(!setenv("LVM_SYSTEM_DIR", memory.settings_dir, 1));
	for (; memory.disk_count < SMALL_PVS_MAX; memory.disk_count++) {
		if (memory_disk_open(&memory.disk[memory.disk_count], MEMORY_DISK_BYTES, err))
			return false;
		small_pv_path[memory.disk_count] = memory.disk[memory.disk_count].path;
	}
	return true;
}

static inline void memory_vg_close(void)
{
	char path[64];

	shadow_vg_close();
	stock_messages_free();
	vg_model_free(memory.model);
	while (memory.disk_count)
		memory_disk_close(&memory.disk[--memory.disk_count]);
	(void)snprintf(path, sizeof(path), "%s/lvm.conf", memory.settings_dir);
	(void)unlink(path);
	(void)rmdir(memory.settings_dir);
}

/* Frees @text. */
static inline void memory_vg_set(char *text)
{
	vg_model_free(memory.model);
	memory.model = vg_model_parse(text, "v", &(struct cm_errmsg){});
	CM_ASSERT(memory.model);
	free(text);
}

static inline void memory_vg_load(const struct small_vg *vg)
{
	memory.vg = *vg;
	domains_forget();
	memory_vg_set(small_vg_text(vg, ""));
}

static inline int memory_vg_run(const struct args *command)
{
	ARGS_AUTO words = args_of_list((const char *const *)command->word);
	const struct vgtext_pvs *pvs = memory.model->pvs;
	uint64_t seqno;
	char *text;
	int code;

	for (uint32_t i = 0; i < pvs->count; i++)
		CM_ASSERT(!vgtext_format(memory.disk[i].memory_fd, MEMORY_DISK_BYTES,
					 pvs->pv[i].uuid, i ? NULL : memory.model->text));
	args_add(&words, "--autobackup=n");
	shadow_vg_select("v", pvs);
	code = stock_run_by(shadow_vg_exec, &words);
	CM_ASSERT(code != STOCK_INVALID);
	if (code != STOCK_OK || args_hold(&words, "--test"))
		return code;
	CM_ASSERT(!vgtext_read(pvs, "v", pvs->vg_uuid, &text, &seqno, &(struct cm_errmsg){}));
	memory_vg_set(text);
	return STOCK_OK;
}

/*
 * LVM creates no mirror without device-mapper. It allocates stripes as it does legs, so this turns
 * the stripes of a new LV into legs. Unlike legs, they cannot be on offline PVs.
 */
static inline int memory_vg_create_mirror(const struct opts *opts, bool is_anywhere)
{
	ARGS_AUTO words = args_of("lvcreate", "--activate=n", "--zero=n", "--name=m", "v");
	long legs = strtol(opts_value(opts, "mirrors"), NULL, 10) + 1;
	struct small_vg vg = memory.vg;

	args_add_all(&words, "--stripesize=64k", is_anywhere ? "--alloc=anywhere" : NULL);
	args_addf(&words, "--stripes=%ld", legs);
	args_addf(&words, "--extents=%ld", legs * strtol(opts_value(opts, "extents"), NULL, 10));
	if (memory_vg_run(&words) != STOCK_OK)
		return STOCK_FAILED;
	CM_ASSERT(small_vg_read(&vg, memory.model->text));
	memory_vg_set(small_vg_text(&vg, "\"" MIR_TAG_NEW "\", \"" MIR_TAG_CREATING "\""));
	return STOCK_OK;
}

/* ---- cmlvm_metadata.h ---- */

char *metadata_cached(const char *, const char *, const struct opts *)
{
	return NULL;
}

const struct vg_model *metadata_model(const char *, const struct opts *)
{
	return memory.model;
}

const struct vg_model *metadata_model_quietly(const char *, const struct opts *)
{
	return memory.model;
}

struct vg_model *metadata_model_new(const char *vg, const struct opts *)
{
	return vg_model_parse(memory.model->text, vg, &(struct cm_errmsg){ "" });
}

bool vg_is_degraded(const char *, const struct opts *)
{
	return memory.model->has_offline_pv;
}

void metadata_back_up(const char *, const struct opts *)
{
}

int metadata_begin(const char *, const struct opts *, enum extent_use)
{
	return STOCK_OK;
}

void metadata_end(void)
{
}

int metadata_run(const char *, const struct args *words, const struct opts *opts)
{
	if (!strcmp(*words->word, "lvcreate") && args_hold(words, "--type=mirror"))
		return memory_vg_create_mirror(opts, args_hold(words, "--alloc=anywhere"));
	return memory_vg_run(words);
}

int metadata_commit(const char *, const char *text, const struct opts *)
{
	memory_vg_set(cmlvm_strdup(text));
	return STOCK_OK;
}

int metadata_edit(const char *, const struct opts *, metadata_edit_fn *edit, const void *ctx)
{
	char *edited;

	if (edit(ctx, memory.model->text, &edited, &(struct cm_errmsg){}))
		return STOCK_FAILED;
	memory_vg_set(edited);
	return STOCK_OK;
}

/* ---- what would need real disks, or write to /run ---- */

struct array_ids array_ids_of(const char *device)
{
	struct array_ids ids = {};

	for (int i = 0; i < memory.vg.pv_count; i++)
		if (memory.vg.pv[i].array && !strcmp(device, small_pv_path[i]))
			(void)snprintf(ids.text, sizeof(ids.text), "iqn:%c ",
				       memory.vg.pv[i].array);
	return ids;
}

int new_log_write(const struct mir *, const char *, enum log_start, struct cm_errmsg *)
{
	return 0;
}

void creation_begin(const char *, const char *)
{
}

#endif
