/* SPDX-License-Identifier: GPL-2.0-only */
/* collect_lvm.c - LVM's version, configuration and metadata. These work without a cluster. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>

#include "lib/lvm/autoextend.h"
#include "lib/lvm/lvm_cmd.h"
#include "lib/lvm/lvm_config.h"
#include "lib/metadata/mir.h"
#include "lib/report/collect/collect.h"

/* It takes no lock, writes no hints, and asks neither device-mapper nor a suspended device. */
#define REPORT(command, fields) \
	ARGV(LVM_PATH, command, "--readonly", "--shared", "--foreign", "--nameprefixes", \
	     "--noheadings", "--unquoted", "--reportformat", "basic", "--separator", " ", \
	     "--units", "b", "--nosuffix", "-o", fields, "--config", REPORT_CONFIG)
#define REPORT_CONFIG \
	("devices { ignore_suspended_devices = 1 hints = \"none\" } global { use_lvmlockd = 0 } " \
	 "report { compact_output = 0 columns_as_rows = 0 }")
#define PV_FIELDS \
	("pv_name,pv_major,pv_minor,pv_free,pv_tags,vg_name,vg_lock_type,vg_lock_args,vg_tags," \
	 "vg_extent_size")

int lvm_version_facts_read(struct node_facts *facts, struct cm_errmsg *err)
{
	TEXT_AUTO *text = NULL;
	int r = program_read(ARGV(LVM_PATH, "version"), &text, err);

	/* It also fails if it cannot ask the kernel for the driver's version. */
	FACT_SET(facts->lvm_version.text, text_after(text, "LVM version:"));
	return *facts->lvm_version.text ? 0 : r ?: -EPROTO;
}

int lvm_conf_facts_read(struct node_facts *facts, struct cm_errmsg *err)
{
	struct autoextend_policy policy;
	const struct dm_config_node *root;
	CONFIG_AUTO *tree = NULL;
	int r = lvm_config_read(NULL, &tree, err);

	if (r)
		return r;
	root = tree->root;
	policy = autoextend_policy_of(tree);
	facts->lvm_conf = (struct lvm_conf_facts){
		.use_lvmlockd = dm_config_find_bool(root, "global/use_lvmlockd", 0),
		.use_devicesfile = dm_config_find_bool(root, "devices/use_devicesfile", 0),
		.allow_mixed_block_sizes =
			dm_config_find_bool(root, "devices/allow_mixed_block_sizes", 0),
		.activation = dm_config_find_bool(root, "global/activation", 1),
		.monitoring = dm_config_find_bool(root, "activation/monitoring", 1),
		.test = dm_config_find_bool(root, "global/test", 0),
		.metadata_read_only = dm_config_find_bool(root, "global/metadata_read_only", 0),
		.scans_mirrors = dm_config_find_bool(root, "devices/scan_lvs", 0) &&
				 !dm_config_find_bool(root, "devices/ignore_lvm_mirrors", 1),
		.has_volume_list = dm_config_find_node(root, "activation/volume_list"),
		.has_cluster_locking_type = dm_config_find_int(root, "global/locking_type", 1) == 3,
		.extends_snapshots = autoextend_is_on(&policy),
		.snapshot_autoextend_threshold = policy.threshold,
	};
	FACT_SET(facts->lvm_conf.activation_mode,
		 dm_config_find_str(root, "activation/activation_mode", "degraded"));
	return 0;
}

static uint64_t number_of(const char *row, const char *field)
{
	char digits[24];

	WORD_SET(digits, row, field);
	return strtoull(digits, NULL, 10);
}

static struct vg_facts *vg_take(struct pvs_facts *pvs, const char *name, const char *row)
{
	struct vg_facts *vg;
	char type[16];

	EACH_OF(known, pvs, vg)
		if (!strcmp(known->name, name))
			return known;
	vg = APPEND_TO(pvs, vg);
	FACT_SET(vg->name, name);
	WORD_SET(vg->lock_args, row, "LVM2_VG_LOCK_ARGS");
	WORD_SET(vg->tags, row, "LVM2_VG_TAGS");
	WORD_SET(type, row, "LVM2_VG_LOCK_TYPE");
	if (!strcmp(type, "dlm"))
		vg->lock_type = LOCK_TYPE_DLM;
	else if (!strcmp(type, "sanlock"))
		vg->lock_type = LOCK_TYPE_SANLOCK;
	vg->extent_bytes = number_of(row, "LVM2_VG_EXTENT_SIZE");
	return vg;
}

/* The name tells whether a PV is seen. LVM's count of missing PVs includes one that is back. */
static void pv_take(struct pvs_facts *pvs, const char *row)
{
	struct vg_facts *vg = NULL;
	struct pv_facts pv = {};

	WORD_SET(pv.name, row, "LVM2_PV_NAME");
	WORD_SET(pv.vg, row, "LVM2_VG_NAME");
	WORD_SET(pv.tags, row, "LVM2_PV_TAGS");
	pv.free_bytes = number_of(row, "LVM2_PV_FREE");
	pv.dev = makedev((unsigned int)number_of(row, "LVM2_PV_MAJOR"),
			 (unsigned int)number_of(row, "LVM2_PV_MINOR"));
	if (*pv.vg)
		vg = vg_take(pvs, pv.vg, row);
	if (*pv.name == '/')
		*APPEND_TO(pvs, pv) = pv;
	else if (vg)
		vg->missing_count++;
}

void pvs_parse(char *text, struct pvs_facts *pvs)
{
	while (text)
		pv_take(pvs, strsep(&text, "\n"));
}

static bool has_tag(const char *row, const char *tag)
{
	char tags[4096];

	WORD_SET(tags, row, "LVM2_LV_TAGS");
	for (char *rest = tags; rest;)
		if (!strcmp(strsep(&rest, ","), tag))
			return true;
	return false;
}

void lvs_parse(char *text, struct lvs_facts *lvs)
{
	while (text) {
		const char *row = strsep(&text, "\n");
		struct lv_facts lv = {};

		WORD_SET(lv.vg, row, "LVM2_VG_NAME");
		WORD_SET(lv.name, row, "LVM2_LV_NAME");
		WORD_SET(lv.tags, row, "LVM2_LV_TAGS");
		lv.size_bytes = number_of(row, "LVM2_LV_SIZE");
		lv.is_incomplete = has_tag(row, MIR_TAG_NEW);
		if (*lv.name)
			*APPEND_TO(lvs, lv) = lv;
	}
}

int pvs_facts_read(struct node_facts *facts, struct cm_errmsg *err)
{
	TEXT_AUTO *text = NULL;
	int r = program_read(REPORT("pvs", PV_FIELDS), &text, err);

	if (!r)
		pvs_parse(text, &facts->pvs);
	return r;
}

int lvs_facts_read(struct node_facts *facts, struct cm_errmsg *err)
{
	TEXT_AUTO *text = NULL;
	int r = program_read(REPORT("lvs", "vg_name,lv_name,lv_tags,lv_size"), &text, err);

	if (!r)
		lvs_parse(text, &facts->lvs);
	return r;
}
