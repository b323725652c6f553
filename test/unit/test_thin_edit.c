/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * test_thin_edit.c - thin pools in the metadata text, and their messages to a model of dm-thin.
 *
 * With the argument "print", it prints a text with every kind of volume, for LVM to read.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/edit/thin_edit.h"
#include "lib/metadata/pool_layer.h"
#include "lib/metadata/thin_transaction.h"
#include "lib/metadata/vg_model.h"
#include "test/lib/random.h"
#include "test/lib/tap.h"
#include "test/unit/metadata.h"

#define VG		"v-g"
#define DEVICES_MAX	16U
#define NAMES		8
#define SEEDS		20
#define STEPS		60

static struct cm_errmsg err;
static char *text, *edited;

/* A successful edit replaces the text. */
static int kept(int r)
{
	if (!r) {
		free(text);
		text = edited;
	}
	return r;
}

static void replace(const char *from, const char *to)
{
	edited = metadata_replaced(text, from, to);
	(void)kept(0);
}

/* The mirror c-1 is read-only, so it can be a template. */
static void mirrors_load(void)
{
	edited = metadata_load("vg-three-mirrors.txt");
	(void)kept(0);
	replace("FYQIXe\"\n", "FYQIXe\"\ntags = [\"web\", \"cmirror_writemostly=x\"]\n");
	replace("AhHWwL\"\n\t\t\tstatus = [\"READ\", \"VISIBLE\"]\n"
		"\t\t\tflags = [\"WRITE_LOCKED\"]",
		"AhHWwL\"\nstatus = [\"READ\", \"VISIBLE\"]\nflags = []");
}

static int pool_create(const char *data, const char *metadata, uint32_t chunk_sect)
{
	const struct thin_pool_request request = {
		data, metadata, chunk_sect, true, THIN_DISCARDS_PASSDOWN,
	};

	return kept(thin_edit_create_pool(text, VG, &request, &edited, &err));
}

static int add_queued(const char *name, const char *source, uint64_t extents)
{
	const struct thin_volume_request request = {
		name, source, extents, .host = "n1", .time_s = 1800000000,
	};

	return kept(thin_edit_add_volumes(text, VG, "m", &request, 1, &edited, &err));
}

static int end(void)
{
	return kept(thin_edit_end_transaction(text, VG, "m", NULL, &edited, &err));
}

static int add(const char *name, const char *source, uint64_t extents)
{
	return add_queued(name, source, extents) ?: end();
}

static int remove_queued(const char *name)
{
	return kept(thin_edit_remove_volume(text, VG, name, &edited, &err));
}

static int roll_back_queued(const char *name)
{
	return kept(thin_edit_roll_back(text, VG, (const char *[]){ name, NULL }, &edited, &err));
}

static void pool_load(void)
{
	mirrors_load();
	CM_ASSERT(!pool_create("m", "ns", 128) && !add("disk", NULL, 100) &&
		  !add("mon", "disk", 0) && !add("root", "c-1", 0));
}

static struct thin_pool *described(void)
{
	struct thin_pool *pool;

	CM_ASSERT(!thin_pool_from_text(text, VG, "m", &pool, &err));
	return pool;
}

/* Each volume as NAME:ID:MIB, then <ORIGIN and @TEMPLATE. */
static void volumes_are(const char *want)
{
	THIN_POOL_AUTO *pool = described();
	char *got;
	size_t bytes;
	FILE *out = open_memstream(&got, &bytes);

	for (const struct thin_volume *v = pool->volume; v < pool->volume + pool->volume_count; v++)
		(void)fprintf(out, "%s%s:%u:%" PRIu64 "%s%s%s%s", v == pool->volume ? "" : " ",
			      v->name, v->device_id, v->len_sect >> 11, v->origin ? "<" : "",
			      v->origin ? v->origin->name : "", v->template_name ? "@" : "",
			      v->template_name ?: "");
	(void)fclose(out);
	IS_STR(got, want, "the volumes are %s", want);
	free(got);
}

static void refused(int r, int want, const char *words)
{
	OK(r == want && strstr(err.text, words), "%d, \"%s\"", r, err.text);
}

static void test_creation(void)
{
	MIR_AUTO *before = NULL;
	THIN_POOL_AUTO *pool = NULL;
	struct vg_model *model;

	mirrors_load();
	CM_ASSERT(!mir_from_text(text, VG, "m", &before, &err));
	IS_INT(pool_create("m", "ns", 128), 0, "two mirrors become a pool");
	pool = described();
	IS_STR(pool->data.leg[1].lv_name, "m_tdata_mimage_1", "with LVM's names for the legs");
	IS_STR(pool->metadata.log_name, "m_tmeta_mlog", "and for the logs");
	IS_STR(pool->data.dm_uuid, before->dm_uuid, "the mirror keeps its UUID");
	IS_U64(mir_legs_hash(&pool->data), mir_legs_hash(before), "and so do its legs");
	OK(strcmp(pool->dm_uuid, before->dm_uuid) != 0, "the pool has a new one");
	OK(!pool->data.is_visible && !pool->metadata.is_visible, "the mirrors are hidden");
	OK(!*pool->data.lv_lock_args && !*pool->metadata.lv_lock_args, "and have no lock");
	OK(pool->data.lv_tag_count == 1 && !strcmp(pool->data.tag[0], "cmirror_writemostly=x"),
	   "the mirror keeps our tag");
	model = vg_model_parse(text, VG, &err);
	IS_STR(vg_model_lv_tags(model, vg_model_lv(model, "m")), "web", "and the pool the user's");
	vg_model_free(model);
	OK(!strstr(text, "NOTSYNCED"), "no LV claims to be unsynchronized");
	OK(pool->zeroes_new_chunks && pool->discards == THIN_DISCARDS_PASSDOWN &&
	   pool->chunk_sect == THIN_CHUNK_MIN_SECT && !pool->transaction_id, "its settings");
}

static void test_creation_refusals(void)
{
	mirrors_load();
	refused(pool_create("m", "m", 128), -EINVAL, "two different");
	refused(pool_create("m", "ns", 192), -EINVAL, "of 64 KiB");
	refused(pool_create("m", "ns", 65536), -EINVAL, "smaller");
	refused(pool_create("m", "lin", 128), -ENOTSUP, "not a mirror");
	refused(pool_create("m", "no", 128), -ENOENT, "no logical");
	refused(pool_create("m", "c-1", 128), -EPERM, "read-only");
	replace("flags = []\n\t\t\tcreation", "flags = [\"WRITE_LOCKED\"]\ncreation");
	refused(pool_create("c-1", "ns", 128), -EPERM, "core log");
	replace("\"web\"", "\"" MIR_TAG_NEW "\"");
	refused(pool_create("m", "ns", 128), -EPERM, "being created");
	mirrors_load();
	replace("\"m_mimage_1\", 0", "\"m_mimage_0\", 0");
	refused(pool_create("m", "ns", 128), -EBADMSG, "twice");
	pool_load();
	refused(pool_create("m_tdata", "m_tmeta", 128), -EPERM, "belongs to another LV");
}

static void test_volumes(void)
{
	const struct thin_volume_request set[] = {
		{ "a", "disk", .host = "n1" }, { "b", "root", .host = "n1" },
	};

	pool_load();
	volumes_are("disk:1:400 mon:2:400<disk root:3:20@c-1");
	IS_INT(remove_queued("mon") ?: end(), 0, "a removal");
	IS_INT(kept(thin_edit_add_volumes(text, VG, "m", set, 2, &edited, &err)) ?: end(), 0,
	       "a set");
	volumes_are("disk:1:400 a:2:400<disk root:3:20@c-1 b:4:20<root@c-1");
	IS_INT(add("c", "a", 200) ?: add("d", "disk", 300), 0, "larger snapshots");
	IS_INT(roll_back_queued("d") ?: end(), 0, "a rollback takes the snapshot's size");
	IS_INT(roll_back_queued("b") ?: end(), 0, "and keeps the template");
	volumes_are("a:2:400<disk root:4:20@c-1 c:5:800<a disk:6:1200");
	IS_INT(add("passdown", "c", 0) ?: roll_back_queued("c") ?: end(), 0, "from the middle");
	volumes_are("passdown:1:800<a root:4:20@c-1 a:5:800<disk disk:6:1200");
	IS_INT(remove_queued("a") ?: end(), 0, "an origin is removed before its snapshot");
	volumes_are("passdown:1:800 root:4:20@c-1 disk:6:1200");
	IS_INT(remove_queued("passdown"), 0, "a word of the pool's segment is no use of a volume");
}

static void test_volume_refusals(void)
{
	pool_load();
	refused(add("disk", NULL, 1), -EEXIST, "exists already");
	refused(add("a\" }", NULL, 1), -EINVAL, "cannot be the name");
	refused(add("a", NULL, 0), -EINVAL, "between 1 and");
	refused(add("a", NULL, 1ULL << 32), -EINVAL, "between 1 and");
	refused(add("a", "disk", 99), -EINVAL, "smaller than its source");
	refused(add("a", "none", 0), -ENOENT, "does not exist");
	refused(add("a", "lin", 0), -EPERM, "nor a mirror");
	refused(add("a", "m_tdata", 0), -EPERM, "nor a mirror");
	refused(remove_queued("m"), -EINVAL, "not a thin volume");
	refused(remove_queued("lin"), -ENOTSUP, "not a thin pool");
	refused(roll_back_queued("root"), -EINVAL, "no snapshot");

	CM_ASSERT(!add_queued("a", NULL, 1));
	refused(add("b", "a", 0), -EBUSY, "unfinished");
	refused(remove_queued("a"), -EBUSY, "unfinished");
	refused(roll_back_queued("mon"), -EBUSY, "unfinished");

	pool_load();
	CM_ASSERT(!add("tue", "disk", 0));
	replace("device_id=2", "device_id=2 merge=\"disk\"");
	refused(add("a", "disk", 0), -EPERM, "waits for a merge");
	refused(remove_queued("mon"), -EPERM, "waits for a merge");
	refused(roll_back_queued("tue"), -EPERM, "waits for a merge");
	IS_INT(roll_back_queued("mon"), 0, "the merge of plain LVM is finished");
	volumes_are("disk:2:400 root:3:20@c-1 tue:4:400<disk");

	mirrors_load();
	replace("flags = []\n\t\t\tcreation", "flags = [\"WRITE_LOCKED\"]\ncreation");
	CM_ASSERT(!pool_create("m", "ns", 128));
	refused(add("a", "c-1", 0), -EPERM, "must be read-only");
}

static void thick_snapshot_add(const char *origin, const char *store)
{
	char section[512];

	(void)snprintf(section, sizeof(section), "logical_volumes {\nsnapshot0 { segment1 { "
		       "type = \"snapshot\" origin = \"%s\" cow_store = \"%s\" } }", origin, store);
	replace("logical_volumes {", section);
}

static void test_thick_snapshots(void)
{
	pool_load();
	thick_snapshot_add("disk", "lin");
	refused(roll_back_queued("mon"), -EPERM, "thick snapshot");
	refused(remove_queued("disk"), -EPERM, "in use");
	pool_load();
	thick_snapshot_add("c-1", "lin");
	refused(add("a", "c-1", 0), -EPERM, "could change");
	pool_load();
	thick_snapshot_add("lin", "c-1");
	refused(add("a", "c-1", 0), -EPERM, "could change");
}

static void test_damage(void)
{
	static const char *const cases[][3] = {
		{ "device_id=2", "device_id=1", "the device id of another" },
		{ "device_id=2", "device_id=16777216", "out of range" },
		{ "extent_count=100", "extent_count=0", "out of range" },
		{ "origin=\"disk\"", "origin=\"mon\"", "no other volume" },
		{ "origin=\"disk\"", "origin=\"lin\"", "no other volume" },
		{ "device_id=2", "device_id=2 merge=\"root\"", "not its origin" },
		{ "external_origin=\"c-1\"", "external_origin=\"lin\"", "missing or writable" },
		{ "thin_pool=\"m\"", "thin_pool=\"lin\"", "no pool" },
		{ "chunk_size=128", "chunk_size=100", "chunk size" },
		{ "\"passdown\"", "\"often\"", "mode of discards" },
		{ "pool=\"m_tdata\"", "pool=\"m_tmeta\"", "the same LV" },
		{ "pool=\"m_tdata\"", "pool=\"none\"", "no data or metadata" },
		{ "zero_new_blocks=1", "message1 { delete=2 }", "a volume in use" },
		{ "zero_new_blocks=1", "message1 { create=\"lin\" }", "none of its volumes" },
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++) {
		struct thin_pool *pool;

		pool_load();
		replace(cases[i][0], cases[i][1]);
		refused(thin_pool_from_text(text, VG, "disk", &pool, &err), -EBADMSG, cases[i][2]);
	}
}

/* ---- a model of dm-thin ---- */

struct device {
	uint64_t transaction_id;
	int content[DEVICES_MAX];	/* by device id; 0 if there is none */
	int messages_left;		/* before the node crashes */
	bool fails_commit, is_read_only;
};

#define ZEROS 1

static int device_message(void *ctx, const char *message)
{
	struct device *device = ctx;
	char *rest = strchr(message, ' ');
	uint64_t id = strtoull(rest, &rest, 10), second = strtoull(rest, NULL, 10);

	if (!device->messages_left--)
		return -EIO;
	if (*message == 's') {
		CM_ASSERT(id == device->transaction_id);
		device->transaction_id = second;
		device->is_read_only = device->fails_commit;
		return 0;
	}
	CM_ASSERT(id < DEVICES_MAX && second < DEVICES_MAX);
	if (*message == 'd' && !device->content[id])
		return -ENODATA;
	if (*message == 'c' && device->content[id])
		return -EEXIST;
	if (strstr(message, "snap") && !device->content[second])
		return -ENODATA;
	if (*message == 'd')
		device->content[id] = 0;
	else
		device->content[id] = strstr(message, "snap") ? device->content[second] : ZEROS;
	return 0;
}

static int device_status(void *ctx, struct thin_status *status)
{
	const struct device *device = ctx;

	*status = (struct thin_status){ device->transaction_id, !device->is_read_only };
	return 0;
}

static int run_on(struct device *device, typeof(thin_transaction_finish) step)
{
	THIN_POOL_AUTO *pool = described();

	return step(pool, &(struct thin_device){ device_message, device_status, device }, &err);
}

/* The node crashes at random moments, also after the last message. */
static void transaction_run(struct device *device, uint64_t *seed)
{
	THIN_POOL_AUTO *pool = described();
	int r;

	/* Plain LVM has left a device with the id of the new volume. */
	if (pool->message_count && pool->message->created && !random_between(seed, 0, 3))
		device->content[pool->message->device_id] = -1;
	device->messages_left = -1;
	CM_ASSERT(!pool->message_count || !run_on(device, thin_transaction_prepare));
	do {
		device->messages_left = random_between(seed, 0, 4);
		r = run_on(device, thin_transaction_finish);
		CM_ASSERT(!r || r == -EIO);
	} while (r || !random_between(seed, 0, 3));
	CM_ASSERT(!end());
}

static int number_of(const struct thin_volume *volume)
{
	return volume->name[0] - 'a';
}

/* @want has the content of each volume, by its name from "a" on. */
static void random_step(struct device *device, int *want, uint64_t *seed)
{
	THIN_POOL_AUTO *pool = described();
	int nr = random_between(seed, 0, NAMES - 1), other = random_between(seed, 0, NAMES - 1);
	const char name[] = { (char)('a' + nr), 0 }, source[] = { (char)('a' + other), 0 };
	const struct thin_volume *volume = thin_volume_find(pool, name);
	int choice = random_between(seed, 0, 3);

	if (!volume) {
		CM_ASSERT(!add_queued(name, want[other] ? source : NULL, 1));
		want[nr] = want[other] ?: ZEROS;
	} else if (choice < 2) {
		want[nr] = device->content[volume->device_id] = random_between(seed, 2, 1 << 30);
	} else if (choice == 2 && volume->origin) {
		CM_ASSERT(!roll_back_queued(name));
		want[number_of(volume->origin)] = want[nr];
		want[nr] = 0;
	} else {
		CM_ASSERT(!remove_queued(name));
		want[nr] = 0;
	}
	transaction_run(device, seed);
}

/* Has each volume its own data, and the pool no further device? */
static bool is_consistent(const struct device *device, const int *want)
{
	THIN_POOL_AUTO *pool = described();
	size_t devices = 0, volumes = 0, right = 0;

	for (size_t id = 0; id < DEVICES_MAX; id++)
		devices += device->content[id] != 0;
	for (int nr = 0; nr < NAMES; nr++)
		volumes += want[nr] != 0;
	for (const struct thin_volume *v = pool->volume; v < pool->volume + pool->volume_count; v++)
		right += device->content[v->device_id] == want[number_of(v)];
	return right == volumes && devices == volumes && pool->volume_count == volumes &&
	       pool->transaction_id == device->transaction_id;
}

static void test_random_changes(uint64_t seed)
{
	struct device device = {};
	int want[NAMES] = {}, step = 0;
	uint64_t state = seed << 32;

	mirrors_load();
	CM_ASSERT(!pool_create("m", "ns", 128));
	for (; step < STEPS && is_consistent(&device, want); step++)
		random_step(&device, want, &state);
	IS_INT(step, STEPS, "seed %" PRIu64 ": every volume has its data after each change", seed);
}

/* The pool of pool_load(), at transaction @id. */
static struct device device_at(uint64_t id)
{
	return (struct device){ id, { 0, 11, 12, 13 }, .messages_left = -1 };
}

static void test_other_transactions(void)
{
	struct device older = device_at(2), newer = device_at(4);

	pool_load();
	refused(run_on(&newer, thin_transaction_finish), -ESTALE, "at transaction 4");
	refused(run_on(&older, thin_transaction_finish), -ESTALE, "at transaction 2");
	CM_ASSERT(!add_queued("a", NULL, 1));
	refused(run_on(&older, thin_transaction_finish), -ESTALE, "at transaction 2");
	refused(run_on(&older, thin_transaction_prepare), -ESTALE, "at transaction 2");
	refused(run_on(&newer, thin_transaction_prepare), -ESTALE, "at transaction 4");
	OK(older.messages_left == -1 && newer.messages_left == -1, "neither has got a message");
}

static void test_failing_pools(void)
{
	struct device device = device_at(3);

	pool_load();
	device.is_read_only = true;
	IS_INT(run_on(&device, thin_transaction_finish), 0, "a read-only pool can still be used");
	CM_ASSERT(!add_queued("a", "mon", 0));
	refused(run_on(&device, thin_transaction_prepare), -EROFS, "read-only");
	device = device_at(3);
	device.fails_commit = true;
	refused(run_on(&device, thin_transaction_finish), -EROFS, "read-only");
	refused(run_on(&device, thin_transaction_finish), -EROFS, "read-only");

	device = device_at(3);
	device.content[2] = 0;
	refused(run_on(&device, thin_transaction_finish), -ENODATA, "refuses");
	IS_INT(kept(thin_edit_abandon_creations(text, VG, "m", &edited, &err)) ?:
	       run_on(&device, thin_transaction_finish) ?: end(), 0, "that snapshot is given up");
	volumes_are("disk:1:400 mon:2:400<disk root:3:20@c-1");
	IS_U64(device.transaction_id, 4, "within its transaction");

	pool_load();
	device = device_at(2);
	replace("zero_new_blocks=1", "message1 { delete=3 } message2 { create=\"root\" }");
	IS_INT(run_on(&device, thin_transaction_finish), 0, "plain LVM has reused an id at once");
	IS_INT(device.content[3], ZEROS, "for a new device");
}

static void test_graph(void)
{
	struct vg_model *model;
	MIR_AUTO *data = NULL;
	THIN_POOL_AUTO *pool = NULL;
	const struct lv_node *lv;

	pool_load();
	pool = described();
	model = vg_model_parse(text, VG, &err);
	lv = vg_model_lv(model, "m");
	data = vg_model_mir(model, "m_tdata");
	OK(lv_clustered_pool(model->graph, lv) == lv &&
	   lv_clustered_pool(model->graph, vg_model_lv(model, "mon")) == lv &&
	   !lv_clustered_pool(model->graph, vg_model_lv(model, "m_tdata")),
	   "the pool and its volumes lead to the pool");
	IS_STR(lv_owner(vg_model_lv(model, "m_tmeta_mimage_0"))->name, "m_tmeta",
	       "its mirrors are LVs in their own right");
	IS_STR(data->pool_dm_uuid, pool->dm_uuid, "and have the lock of the pool");
	IS_STR(lv_first_clone(model->graph, vg_model_lv(model, "c-1"))->name, "root",
	       "a template has its clone");
	OK(!lv_first_clone(model->graph, vg_model_lv(model, "disk")), "an origin has none");
	OK(!strstr(mir_stem_of("m_tdata").text, "_tdata") && !strcmp(mir_stem_of("m").text, "m"),
	   "temporary LVs avoid the names that LVM reserves");
	vg_model_free(model);
}

static void test_layer(void)
{
	char *bare, *unchanged;
	THIN_POOL_AUTO *pool = NULL;
	MIR_AUTO *data = NULL;

	pool_load();
	bare = pool_layer_remove(text, VG, "m_tdata");
	CM_ASSERT(!mir_from_text(bare, VG, "m_tdata", &data, &err));
	OK(!strstr(bare, "thin") && data->is_visible && *data->lv_lock_args && !data->pool_dm_uuid,
	   "without the layer, LVM sees an ordinary mirror");
	unchanged = pool_layer_remove(text, VG, "c-1");
	IS_STR(unchanged, text, "any other LV leaves the text as it is");
	edited = pool_layer_restore(bare, text, VG, "m_tdata");
	(void)kept(0);
	pool = described();
	volumes_are("disk:1:400 mon:2:400<disk root:3:20@c-1");
	OK(!pool->data.is_visible && !*pool->data.lv_lock_args && !pool->metadata.is_visible,
	   "the mirrors are hidden again");
	free(unchanged);
	free(bare);
}

static void test_sets(void)
{
	static const char *const both[] = { "mon", "root_mon", NULL };
	static const char *const chain[] = { "mon", "copy", NULL };
	struct vg_model *model;

	pool_load();
	CM_ASSERT(!add_queued("root_mon", "root", 0) &&
		  !kept(thin_edit_end_transaction(text, VG, "m", "whole", &edited, &err)));
	model = vg_model_parse(text, VG, &err);
	IS_STR(vg_model_lv_tags(model, vg_model_lv(model, "root_mon")), "whole",
	       "the end of a transaction tags its new volume");
	IS_STR(vg_model_lv_tags(model, vg_model_lv(model, "mon")), "", "and no other");
	vg_model_free(model);
	CM_ASSERT(!add("copy", "mon", 0));
	refused(thin_edit_roll_back(text, VG, chain, &edited, &err), -EINVAL, "another one");
	IS_INT(kept(thin_edit_roll_back(text, VG, both, &edited, &err)) ?: end(), 0,
	       "two snapshots are merged in one transaction");
	volumes_are("disk:2:400 root:4:20@c-1 copy:5:400<disk");
}

static void test_extension(void)
{
	pool_load();
	IS_INT(kept(thin_edit_extend_volume(text, VG, "root", 9, &edited, &err)), 0,
	       "a clone grows beyond its template");
	volumes_are("disk:1:400 mon:2:400<disk root:3:36@c-1");
	refused(thin_edit_extend_volume(text, VG, "root", 9, &edited, &err), -EINVAL, "below that");
	refused(thin_edit_extend_volume(text, VG, "root", 1ULL << 32, &edited, &err), -EINVAL,
		"so many");
}

static void test_stale_pool(void)
{
	struct vg_model *model;

	mirrors_load();
	replace("\"web\"", "\"" STALE_TAG_SKIP "\"");
	CM_ASSERT(!pool_create("m", "ns", 128) && !add("disk", NULL, 100));
	model = vg_model_parse(text, VG, &err);
	OK(lv_has_tag(vg_model_lv(model, "m"), STALE_TAG_SKIP) &&
	   !lv_has_tag(vg_model_lv(model, "m_tdata"), STALE_TAG_SKIP),
	   "a new pool takes the mark of a stale leg from its data");
	OK(mir_src_has_word(vg_model_lv(model, "disk")->section, "flags", "ACTIVATION_SKIP"),
	   "and plain LVM skips a new volume");
	vg_model_free(model);
}

/* The third mirror becomes writable, and gets the linear LV as its log. */
static void spare_add(void)
{
	replace("AhHWwL\"\nstatus = [\"READ\", ", "AhHWwL\"\nstatus = [\"READ\", \"WRITE\", ");
	replace("mirror_count = 3", "mirror_count = 3\nmirror_log = \"c-1_mlog\"");
	replace("\tlin {", "\tc-1_mlog {");
	replace("PqgKtP\"\n\t\t\tstatus = [\"READ\", \"VISIBLE\"]",
		"PqgKtP\"\nstatus = [\"READ\"]");
}

static int swap(void)
{
	return kept(thin_edit_swap_metadata(text, VG, "m", "c-1", &edited, &err));
}

static void test_swap(void)
{
	THIN_POOL_AUTO *before = NULL;
	THIN_POOL_AUTO *after = NULL;
	MIR_AUTO *spare = NULL;
	MIR_AUTO *old = NULL;

	mirrors_load();
	CM_ASSERT(!pool_create("m", "ns", 128) && !add("disk", NULL, 100));
	refused(swap(), -EPERM, "read-only");
	mirrors_load();
	spare_add();
	CM_ASSERT(!pool_create("m", "ns", 128) && !add("disk", NULL, 100));
	before = described();
	CM_ASSERT(!mir_from_text(text, VG, "c-1", &spare, &err));
	IS_INT(swap(), 0, "a mirror takes the place of the metadata");
	after = described();
	CM_ASSERT(!mir_from_text(text, VG, "c-1", &old, &err));
	IS_STR(after->metadata.dm_uuid, spare->dm_uuid, "with its UUID");
	IS_STR(after->metadata.leg[1].lv_name, "m_tmeta_mimage_1", "and LVM's names");
	IS_STR(old->dm_uuid, before->metadata.dm_uuid, "the old metadata has its name");
	OK(old->is_visible && *old->lv_lock_args && !after->metadata.is_visible &&
	   !*after->metadata.lv_lock_args, "its visibility and its lock");
	volumes_are("disk:1:400");
}

int main(int argc, char **argv)
{
	if (argc > 1 && !strcmp(argv[1], "print")) {
		pool_load();
		CM_ASSERT(!add("tue", "disk", 0) && !roll_back_queued("mon"));
		(void)fputs(text, stdout);
		free(text);
		return 0;
	}
	test_creation();
	test_creation_refusals();
	test_volumes();
	test_volume_refusals();
	test_thick_snapshots();
	test_damage();
	test_graph();
	test_layer();
	test_sets();
	test_extension();
	test_stale_pool();
	test_swap();
	test_other_transactions();
	test_failing_pools();
	for (uint64_t seed = 1; seed <= SEEDS; seed++)
		test_random_changes(seed);
	free(text);
	return tap_done();
}
