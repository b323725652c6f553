/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Metadata texts that LVM 2.03.16 wrote (data/vg-*.txt, by vgcfgbackup), what we read in them, the
 * table lines made of it, and the same texts cut short and damaged.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/device/dmdev.h"
#include "lib/lvm/lvm_version.h"
#include "lib/metadata/mir.h"
#include "lib/mirror/mir_line.h"
#include "test/lib/tap.h"
#include "test/unit/metadata.h"

#define LEG_ARGS "images=2 ids=010017a4,d39f1a82,fc1beab6 logs=-,-,254:0"

static void line_build(const struct mir *mir, const struct mir_devs *devs, enum mir_client client,
		       char *line)
{
	struct mir_live live;

	mir_live_describe(mir, devs, client, &live);
	mir_line_print(&live, line);
}

static void disk_mirror(const char *text)
{
	struct mir_devs devs = { .leg = { { 254, 1 }, { 254, 2 } }, .log = { 254, 0 } };
	char line[MIR_LINE_BYTES], want[MIR_LINE_BYTES];
	struct cm_errmsg err = { .text = "" };
	struct mir *m;

	if (!OK(!mir_from_text(text, "v-g", "m", &m, &err), "mirror with a disk log is read %s",
		err.text))
		return;
	IS_STR(m->vg_uuid, "8uPrff-qdQz-QTUm-14hr-fAUG-Wxdk-E5oCov", "VG uuid");
	IS_STR(m->lv_uuid, "ndlw9h-Ri2V-BMAa-As1N-xnXc-LmzW-FYQIXe", "LV uuid");
	IS_STR(m->lock_type, "dlm", "lock type");
	IS_STR(m->vg_lock_args, "1.0.0:rig", "lock args of the VG");
	IS_STR(m->lv_lock_args, "dlm", "lock args of the LV");
	IS_U64(m->lvm_version, LVM_VERSION(2, 3, 16), "the LVM that printed it");
	IS_U64(m->seqno, 8, "seqno");
	IS_INT((int)m->read_ahead_sect, -1, "readahead is the kernel's choice");
	IS_STR(m->dm_name, "v--g-m", "dm name as dmsetup showed it");
	IS_STR(m->dm_uuid, "LVM-8uPrffqdQzQTUm14hrfAUGWxdkE5oCovndlw9hRi2VBMAaAs1NxnXcLmzWFYQIXe",
	       "dm uuid likewise");
	IS_STR(m->leg[1].dm_name, "v--g-m_mimage_1", "dm name of a leg");
	OK(!strcmp(m->leg[1].dm_uuid + strlen(m->dm_uuid), "-cm"),
	   "its uuid is none that stock lvm looks for: %s", m->leg[1].dm_uuid);
	IS_STR(m->log.dm_uuid,
	       "LVM-8uPrffqdQzQTUm14hrfAUGWxdkE5oCovieRwHfQbM5YJ33DRrGUvjN81Ak9dHbzD",
	       "of the log");
	IS_STR(m->log_uuid, m->log.dm_uuid, "the log is named by the log LV");
	IS_U64(m->len_sect, 32768, "length");
	IS_U64(m->region_size_sect, 4096, "region size");
	IS_U64(mir_region_count(m), 8, "regions");
	IS_U64(m->leg_count, 2, "legs");
	OK(m->is_visible && !m->is_read_only && m->may_autoactivate && !m->is_new, "flags");
	OK(!mir_check_complete(m, &err), "all physical volumes are there");
	IS_U64(m->leg[0].seg_count, 1, "one segment");
	IS_U64(m->leg[0].seg[0].area[0].off_sect, 2048, "where the kernel's table had it");
	IS_STR(m->leg[0].seg[0].area[0].pv_device, "/dev/ubda", "device");
	line_build(m, &devs, MIR_CLIENT_STOCK, line);
	(void)snprintf(want, sizeof(want),
		       "userspace 10 %s integrated_flush clustered-disk 254:0 4096 gen=2 "
		       "legs=%016llx " LEG_ARGS " 2 254:1 0 254:2 0 1 handle_errors",
		       m->log.dm_uuid, (unsigned long long)mir_legs_hash(m));
	IS_STR(line, want, "table line");
	line_build(m, &devs, MIR_CLIENT_MODULE, line);
	(void)snprintf(want, sizeof(want),
		       "cmirror-disk 8 %s 254:0 4096 gen=2 legs=%016llx " LEG_ARGS " 2 254:1 0 "
		       "254:2 0 1 handle_errors",
		       m->log.dm_uuid, (unsigned long long)mir_legs_hash(m));
	IS_STR(line, want, "table line with the module");
	mir_free(m);
}

#define CORE_ARGS "images=3 ids=6e69a367,0cc67e9e,6b246ae8 logs=-,-,-"

static void core_mirror(const char *text)
{
	struct mir_devs devs = { .leg = { { 254, 4 }, { 254, 5 }, { 254, 6 } } };
	char line[MIR_LINE_BYTES], want[MIR_LINE_BYTES];
	struct cm_errmsg err = { .text = "" };
	struct mir *m;

	if (!OK(!mir_from_text(text, "v-g", "c-1", &m, &err), "mirror with a core log is read %s",
		err.text))
		return;
	OK(!m->has_log, "no log LV");
	IS_STR(m->dm_name, "v--g-c--1", "dm name with dashes doubled");
	IS_STR(m->log_uuid, m->dm_uuid, "the log is named by the mirror");
	IS_U64(m->leg_count, 3, "legs");
	IS_U64(m->leg[2].seg[0].area[0].off_sect, 10240, "offset on the third");
	line_build(m, &devs, MIR_CLIENT_STOCK, line);
	(void)snprintf(want, sizeof(want),
		       "userspace 9 %s integrated_flush clustered-core 4096 gen=2 "
		       "legs=%016llx " CORE_ARGS " 3 254:4 0 254:5 0 254:6 0 1 handle_errors",
		       m->dm_uuid, (unsigned long long)mir_legs_hash(m));
	IS_STR(line, want, "table line");
	line_build(m, &devs, MIR_CLIENT_MODULE, line);
	(void)snprintf(want, sizeof(want),
		       "cmirror-core 7 %s 4096 gen=2 legs=%016llx " CORE_ARGS
		       " 3 254:4 0 254:5 0 254:6 0 1 handle_errors",
		       m->dm_uuid, (unsigned long long)mir_legs_hash(m));
	IS_STR(line, want, "table line with the module");
	m->is_synced = true;
	line_build(m, &devs, MIR_CLIENT_MODULE, line);
	(void)snprintf(want, sizeof(want), "cmirror-core 8 %s 4096 nosync gen=2 ", m->dm_uuid);
	OK(!strncmp(line, want, strlen(want)), "one that is in sync says so: %s", line);
	mir_free(m);
}

/* A leg read as if it were an LV of its own: what a mirror becomes with -m0. */
static void plain_lv(const char *text)
{
	struct cm_errmsg err = { .text = "" };
	struct mir *m;

	IS_INT(mir_from_text(text, "v-g", "m_mimage_0", &m, &err), -ENOTSUP, "%s", err.text);
	if (!OK(!mir_any_from_text(text, "v-g", "m_mimage_0", &m, &err), "a linear LV %s",
		err.text))
		return;
	OK(m->is_plain && !m->leg_count && !m->has_log, "is no mirror");
	IS_U64(m->len_sect, 32768, "its length");
	IS_U64(m->self.seg_count, 1, "its segments");
	IS_U64(m->self.seg[0].area[0].off_sect, 2048, "where they are");
	mir_free(m);
}

static void renamed(const char *text)
{
	static const char uuid[] = "ndlw9h-Ri2V-BMAa-As1N-xnXc-LmzW-FYQIXe";
	char name[32] = "", little[1] = "";

	IS_INT(mir_name_from_text(text, "v-g", uuid, name, sizeof(name)), 0, "an LV by its uuid");
	IS_STR(name, "m", "its name");
	IS_INT(mir_name_from_text(text, "v-g", uuid, little, sizeof(little)), -ENAMETOOLONG,
	       "no room for it");
	IS_INT(mir_name_from_text(text, "v-g", "ndlw9h", name, sizeof(name)), -ENOENT, "no such");
	IS_INT(mir_name_from_text(text, "vg", uuid, name, sizeof(name)), -ENOENT, "another VG");
	IS_INT(mir_name_from_text("vg {", "vg", uuid, name, sizeof(name)), -ENOENT, "a cut text");
}

static void read_ahead(const char *text)
{
	static const struct {
		const char *line;
		int64_t sect;
	} t[] = { { "read_ahead = 1024\n", 1024 }, { "read_ahead = -1\n", 0 } };
	struct cm_errmsg err = { .text = "" };
	struct mir *m;

	for (size_t i = 0; i < CM_ARRAY_COUNT(t); i++) {
		char with[128], *changed;

		(void)snprintf(with, sizeof(with),
			       "id = \"ndlw9h-Ri2V-BMAa-As1N-xnXc-LmzW-FYQIXe\"\n%s", t[i].line);
		changed = metadata_replaced(text, "id = \"ndlw9h-Ri2V-BMAa-As1N-xnXc-LmzW-FYQIXe\"",
					    with);
		if (OK(!mir_from_text(changed, "v-g", "m", &m, &err), "%s %s", t[i].line,
		       err.text)) {
			IS_INT((int)m->read_ahead_sect, (int)t[i].sect, "sectors");
			mir_free(m);
		}
		free(changed);
	}
}

static void new_mirror(const char *text)
{
	struct cm_errmsg err = { .text = "" };
	struct mir *m;

	if (!OK(!mir_from_text(text, "v-g", "x", &m, &err), "mirror being made is read %s",
		err.text))
		return;
	OK(m->is_new, "tag cmirror_new");
	OK(!m->may_autoactivate, "autoactivation off");
	IS_U64(m->tag_count, 1, "tags");
	IS_STR(m->tag[0], "cmirror_new", "the tag");
	OK(mir_vg_tags(m) == m->tag + 1, "it is not among those of the VG");
	mir_free(m);
}

static void refused(const char *text, const char *lv, int want, const char *what)
{
	struct cm_errmsg err = { .text = "" };
	struct mir *m = NULL;
	int r = mir_from_text(text, "v-g", lv, &m, &err);

	IS_INT(r, want, "refused: %s (%s)", what, err.text);
	OK(!m && *err.text, "with a line of text, and nothing written");
}

static void refused_with(const char *text, const char *from, const char *to, int want,
			 const char *what)
{
	char *changed = metadata_replaced(text, from, to);

	refused(changed, "m", want, what);
	free(changed);
}

static void refusals(const char *text)
{
	refused(text, "nope", -ENOENT, "no such LV");
	refused(text, "lin", -ENOTSUP, "a linear LV");
	refused("", "m", -EBADMSG, "empty text");
	refused("v-g { ", "m", -EBADMSG, "cut text");
	refused_with(text, "region_size = 4096", "region_size = 4095", -EBADMSG, "region size");
	refused_with(text, "mirror_count = 2", "mirror_count = 3", -EBADMSG, "number of legs");
	refused_with(text, "\"m_mimage_1\", 0", "\"m_mimage_1\", 1", -ENOTSUP,
		     "a leg that begins later");
	refused_with(text, "\"m_mimage_1\", 0", "\"gone\", 0", -EBADMSG, "a leg that is not there");
	refused_with(text, "mirror_log = \"m_mlog\"", "mirror_log = \"m\"", -ENOTSUP,
		     "a log that has a log itself");
	refused_with(text, "extent_size = 8192", "extent_size = 0", -EBADMSG, "extent size");
	refused_with(text, "ndlw9h-Ri2V", "ndlw9hRi2V-", -EBADMSG, "malformed uuid");
	refused_with(text, "\"pv0\", 0", "\"pv0\", 63", -EBADMSG, "extent behind the end");
	refused_with(text, "\"pv0\", 0", "\"pv7\", 0", -EBADMSG, "unknown physical volume");
	refused_with(text, "type = \"striped\"\n\t\t\t\tstripe_count = 1\t# linear",
		     "type = \"snapshot\"\n origin = \"m\"\nstripe_count = 1", -EBADMSG,
		     "a snapshot without a store");
}

static void missing_pv(const char *text)
{
	char *changed = metadata_replaced(text, "device = \"/dev/ubdb\"", "device = \"[unknown]\"");
	struct cm_errmsg err = { .text = "" };
	struct mir *m;

	if (OK(!mir_from_text(changed, "v-g", "m", &m, &err), "text with a missing PV is read")) {
		IS_INT(mir_check_complete(m, &err), -ENODEV, "but not complete");
		IS_STR(err.text,
		       "physical volume Ny4ljR-KjaB-5ftb-pH5w-kzuZ-MVwp-shvA9H of "
		       "v-g/m_mimage_1 is missing",
		       "and names what is missing");
		mir_free(m);
	}
	free(changed);
}

static void striped_leg(const char *text)
{
	char *changed = metadata_replaced(
		text, "stripe_count = 1\t# linear\n\n\t\t\t\tstripes = [\n\t\t\t\t\t\"pv1\", 0\n",
		"stripe_count = 2\nstripe_size = 128\nstripes = [ \"pv1\", 0, \"pv2\", 9 ");
	const struct mir_dev dev[2] = { { 98, 16 }, { 98, 32 } };
	struct cm_errmsg err = { .text = "" };
	char line[256], little[8];
	struct mir *m;

	if (OK(!mir_from_text(changed, "v-g", "m", &m, &err), "striped leg is read %s", err.text)) {
		const struct mir_seg *seg = &m->leg[1].seg[0];

		IS_STR(mir_seg_target(seg), "striped", "its target");
		OK(!mir_seg_line_build(seg, dev, line, sizeof(line)), "its line");
		IS_STR(line, "2 128 98:16 2048 98:32 75776", "its line");
		IS_INT(mir_seg_line_build(seg, dev, little, sizeof(little)), -ENOSPC, "no room");
		mir_free(m);
	}
	free(changed);
}

/* Whatever the bytes: an error, or a mirror that is whole. The sanitizers look on. */
static void damage(const char *text)
{
	size_t len = strlen(text);
	unsigned int bad = 0, done = 0;
	char *copy = strdup(text);
	struct cm_errmsg err;
	struct mir *m;

	for (size_t i = 0; i < len; i += 1) {
		static const char other[] = { '\0', '"', '}', '9', '-' };
		char c = copy[i];

		copy[i] = other[i % sizeof(other)];
		if (!mir_from_text(copy, "v-g", "m", &m, &err)) {
			bad += !m->leg_count || !m->region_size_sect || !m->dm_uuid;
			mir_free(m);
		}
		copy[i] = c;
		done++;
	}
	IS_U64(bad, 0, "%u damaged texts: an error or a whole mirror", done);
	free(copy);
}

int main(void)
{
	char *three = metadata_load("vg-three-mirrors.txt");
	char *new = metadata_load("vg-new-mirror.txt");

	dmdev_log_to(NULL);
	disk_mirror(three);
	core_mirror(three);
	plain_lv(three);
	renamed(three);
	read_ahead(three);
	new_mirror(new);
	refusals(three);
	missing_pv(three);
	striped_leg(three);
	damage(three);
	free(three);
	free(new);
	return tap_done();
}
