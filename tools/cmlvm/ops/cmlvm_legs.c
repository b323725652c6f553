/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_legs.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/format/disk.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"

/* ---- where they are ---- */

/* Rows of lvs -a: an LV, or one segment of it, and what it lies on. */
struct row {
	char *name, *devices;
	uint64_t extent_count;
};

struct rows {
	struct row *row;
	size_t count;
};

static void rows_add(void *ctx, const char *line)
{
	struct rows *rows = ctx;
	char *copy = cmlvm_strdup(line), *field[3];
	struct row *grown;

	if (vg_row_split(copy, field, 3)) {
		grown = realloc(rows->row, (rows->count + 1) * sizeof(*grown));
		if (grown) {
			rows->row = grown;
			grown[rows->count++] = (struct row){
				.name = cmlvm_strdup(vg_brackets_drop(field[0])),
				.extent_count = strtoull(field[1], NULL, 10),
				.devices = cmlvm_strdup(vg_brackets_drop(field[2])),
			};
		}
	}
	free(copy);
}

static void rows_free(struct rows *rows)
{
	for (size_t i = 0; i < rows->count; i++) {
		free(rows->row[i].name);
		free(rows->row[i].devices);
	}
	free(rows->row);
}

/* "/dev/sda(0),/dev/sdb(12)": append the names. */
static void devices_split(const char *devices, struct args *to)
{
	while (*devices) {
		size_t len = strcspn(devices, "(,");

		if (len)
			args_addf(to, "%.*s", (int)len, devices);
		devices += strcspn(devices, ",");
		devices += *devices == ',';
	}
}

/* The PVs under LV @name. */
static void pvs_add(const struct rows *rows, const char *name, struct args *to)
{
	for (size_t i = 0; i < rows->count; i++)
		if (!strcmp(rows->row[i].name, name))
			devices_split(rows->row[i].devices, to);
}

/* A linear LV is the only leg of what it may become. */
static void linear_read(const struct rows *rows, const struct vg_lv *lv, struct legs *legs)
{
	pvs_add(rows, lv->lv, &legs->leg_pv);
	legs->pv_end[0] = legs->leg_pv.count;
	legs->leg_count = 1;
}

static void log_read(const struct rows *rows, const struct vg_lv *lv, struct legs *legs)
{
	char name[VG_NAME_MAX + 8];

	snprintf(name, sizeof(name), "%s_mlog", lv->lv);
	pvs_add(rows, name, &legs->log_pv);
	if (!legs->log_pv.count || strncmp(legs->log_pv.word[0], name, strlen(name)) != 0)
		return;
	legs->log_copy = legs->log_pv;
	legs->log_pv = (struct args)ARGS_EMPTY;
	for (size_t i = 0; i < legs->log_copy.count && i < MIR_LOGS_MAX; i++) {
		pvs_add(rows, legs->log_copy.word[i], &legs->log_pv);
		legs->log_pv_end[i] = legs->log_pv.count;
	}
}

static void rows_read(const struct rows *rows, const struct vg_lv *lv, struct legs *legs)
{
	struct args *leg = &legs->leg_lv;

	for (size_t i = 0; i < rows->count; i++) {
		args_add(&legs->lv, rows->row[i].name);
		if (strcmp(rows->row[i].name, lv->lv) != 0)
			continue;
		legs->extent_count += rows->row[i].extent_count;
		if (!leg->count && !lv->is_linear)
			devices_split(rows->row[i].devices, leg);
	}
	legs->leg_count = (unsigned int)leg->count;
	if (lv->is_linear)
		linear_read(rows, lv, legs);
	for (size_t i = 0; i < leg->count && i < MIR_LEGS_MAX; i++) {
		pvs_add(rows, leg->word[i], &legs->leg_pv);
		legs->pv_end[i] = legs->leg_pv.count;
	}
	if (!lv->is_core_log)
		log_read(rows, lv, legs);
}

/* "inherit|normal|4194304|41943040|2097152": without regions there is no last number, or 0. */
static void sizes_row(void *ctx, const char *line)
{
	struct legs *legs = ctx;
	unsigned long long size[3] = { 0 };

	if (sscanf(line, " %15[^|]|%15[^|]|%llu|%llu|%llu", legs->lv_alloc, legs->vg_alloc,
		   &size[0], &size[1], &size[2]) < 4)
		return;
	legs->extent_bytes = size[0];
	legs->lv_bytes = size[1];
	legs->region_bytes = size[2];
}

int legs_read_sizes(const struct vg_lv *lv, const struct opts *opts, struct legs *legs)
{
	char name[2 * VG_NAME_MAX + 2];

	snprintf(name, sizeof(name), "%s/%s", lv->vg, lv->lv);
	return vg_report("lvs", "lv_allocation_policy,vg_allocation_policy,vg_extent_size,lv_size,"
			 "regionsize", name, opts, sizes_row, legs);
}

/* ---- the PVs that the arguments name ---- */

struct meaning {
	const struct opts *opts;
	struct legs *legs;
	bool *found; /* each argument */
};

static void named_row(void *ctx, const char *line)
{
	struct meaning *m = ctx;
	char *copy = cmlvm_strdup(line), *field[2];
	bool is_row = vg_row_split(copy, field, 2), is_named = false;

	for (size_t i = 1; is_row && i < m->opts->positional_count; i++)
		if (resolve_pv_matches(m->opts->positional[i], field[0], field[1]))
			m->found[i] = is_named = true;
	if (is_named)
		args_add(&m->legs->named, field[0]);
	free(copy);
}

static int named_read(const struct vg_lv *lv, const struct opts *opts, struct legs *legs)
{
	struct meaning m = { opts, legs, NULL };
	int code;

	if (opts->positional_count < 2)
		return STOCK_OK;
	m.found = cmlvm_alloc(opts->positional_count, sizeof(*m.found));
	code = vg_report("vgs", "pv_name,pv_tags", lv->vg, opts, named_row, &m);
	for (size_t i = 1; i < opts->positional_count; i++)
		if (!m.found[i])
			legs->unknown = opts->positional[i];
	free(m.found);
	return code;
}

int legs_read(const struct vg_lv *lv, const struct opts *opts, struct legs *legs)
{
	struct rows rows = { NULL, 0 };
	int code;

	memset(legs, 0, sizeof(*legs));
	code = vg_report("lvs", "lv_name,seg_size_pe,devices", lv->vg, opts, rows_add, &rows);
	if (code == STOCK_OK)
		rows_read(&rows, lv, legs);
	rows_free(&rows);
	if (code == STOCK_OK)
		code = named_read(lv, opts, legs);
	if (code == STOCK_OK)
		code = legs_read_sizes(lv, opts, legs);
	if (code == STOCK_OK && legs->leg_count && legs->extent_count && legs->extent_bytes)
		return STOCK_OK;
	stock_messages_print(STOCK_SHOW_ERRORS);
	fprintf(stderr, "  %s/%s: lvs did not report the PVs of its legs.\n", lv->vg, lv->lv);
	return STOCK_FAILED;
}

void legs_free(struct legs *legs)
{
	args_free(&legs->leg_lv);
	args_free(&legs->leg_pv);
	args_free(&legs->log_pv);
	args_free(&legs->log_copy);
	args_free(&legs->failed_pv);
	args_free(&legs->named);
	args_free(&legs->lv);
}

/* ---- which ones are meant ---- */

/* As stock lvm has it: one that is partly elsewhere is not meant. */
static bool leg_is_named(const struct legs *legs, size_t leg)
{
	for (size_t pv = leg ? legs->pv_end[leg - 1] : 0; pv < legs->pv_end[leg]; pv++)
		if (!args_hold(&legs->named, legs->leg_pv.word[pv]))
			return false;
	return true;
}

/* Without arguments none is named, and all are. */
static bool leg_is_meant(const struct legs *legs, size_t leg)
{
	return (!legs->named.count && !legs->unknown) || leg_is_named(legs, leg);
}

unsigned int legs_named_count(const struct legs *legs)
{
	unsigned int count = 0;

	for (size_t i = 0; i < legs->leg_lv.count && i < MIR_LEGS_MAX; i++)
		count += leg_is_meant(legs, i);
	return count;
}

void legs_leaving(const struct legs *legs, unsigned int count, struct args *leaving)
{
	for (int others = 0; others <= 1; others++)
		for (size_t i = legs->leg_lv.count; i-- && leaving->count < count;)
			if (i < MIR_LEGS_MAX && leg_is_meant(legs, i) != others)
				args_add(leaving, legs->leg_lv.word[i]);
}

int legs_log_copy_kept(const struct legs *legs)
{
	for (size_t i = 0, at = 0; i < MIR_LOGS_MAX && at < legs->log_pv_end[i];
	     at = legs->log_pv_end[i++]) {
		const char *pv = legs->log_pv.word[at];

		if (legs->named.count ? args_hold(&legs->named, pv) : !args_hold(&legs->leg_pv, pv))
			return (int)i;
	}
	return legs->named.count ? -1 : 0;
}

bool legs_log_moves(const struct legs *legs)
{
	for (size_t i = 0; legs->named.count && i < legs->log_pv.count; i++)
		if (!args_hold(&legs->named, legs->log_pv.word[i]))
			return true;
	return false;
}
