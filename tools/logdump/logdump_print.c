/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * logdump_print.c - a log device for people. What `show` prints and what `compare` compares are the
 * same rows, so that neither can leave out what the other has.
 */
#include "tools/logdump/logdump_print.h"

#include <inttypes.h>
#include <stdarg.h>
#include <string.h>
#include <time.h>

#define LABEL_COLUMNS	13
#define LINE_COLUMNS	79

/* In the order of printing. */
enum {
	ROW_FORMAT, ROW_DEVICE, ROW_UUID, ROW_REGIONS, ROW_EPOCH, ROW_LEGS, ROW_NOSYNC, ROW_FENCING,
	ROW_RECORD, ROW_LEG0, ROW_OOS = ROW_LEG0 + LEGS_MAX,
	ROW_SLOT0, ROW_TO_COPY = ROW_SLOT0 + DISK_SLOTS_MAX, ROW_COUNT
};

struct row {
	char label[LABEL_COLUMNS];	/* empty: this log has no such row */
	char text[256];
	const struct bits *regions;	/* or NULL */
};

static const char *const formats[] = {
	[LOGDUMP_UNUSABLE] = "none that can be used",
	[LOGDUMP_WIPED] = "none: wiped, or never a log",
	[LOGDUMP_NEW] = "the kernel's disk log, new: full resync required",
	[LOGDUMP_NEW_NOSYNC] = "the kernel's disk log, new: begins in sync",
	[LOGDUMP_REIMPORT] = "clustered, partly reinitialized: full resync required",
	[LOGDUMP_CLASSIC] = "the kernel's disk log: deactivated cleanly, or used by plain LVM",
	[LOGDUMP_CLUSTERED] = "clustered: active, or left by a crash",
};

/* ---- rows ---- */

static void CM_PRINTF(3, 4) row_set(struct row *row, const char *label, const char *fmt, ...)
{
	va_list args;

	(void)snprintf(row->label, sizeof(row->label), "%s", label);
	va_start(args, fmt);
	(void)vsnprintf(row->text, sizeof(row->text), fmt, args);
	va_end(args);
}

static void row_regions(struct row *row, const char *label, const struct bits *regions)
{
	row_set(row, label, "%" PRIu64 " of %" PRIu64 " regions", bits_weight(regions),
		regions->count);
	row->regions = regions;
}

/* As in /etc/machine-id and `journalctl --list-boots`. */
static void id_text(const uint8_t id[16], char text[33])
{
	unsigned int i;

	for (i = 0; i < 16; i++)
		(void)snprintf(text + 2 * i, 3, "%02x", id[i]);
}

/* Two boot ids are no boot's: cml_member.c and cml_decide.c write them. */
static const char *running_word(const char *boot)
{
	if (!boot[strspn(boot, "0")])
		return "left with dirty bits";
	return boot[strspn(boot, "f")] ? "running" : "may be running";
}

static void row_slot(struct row *row, const struct logdump *dump, uint32_t nr)
{
	const struct disk_slot *slot = &dump->sb.slot[nr];
	char label[LABEL_COLUMNS], machine[33], boot[33];

	(void)snprintf(label, sizeof(label), "slot %u", nr % 1000);
	if (slot->state == DISK_SLOT_CLEAN)
		row_set(row, label, "node %u, left cleanly", slot->nodeid);
	if (slot->state != DISK_SLOT_RUNNING)
		return;
	id_text(slot->machine_id, machine);
	id_text(slot->boot_id, boot);
	row_set(row, label, "node %u, %s, %" PRIu64 " marked\nmachine %s\nboot    %s",
		slot->nodeid, running_word(boot), bits_weight(&dump->marks[nr]), machine, boot);
	row->regions = &dump->marks[nr];
}

static void row_uuid(struct row *row, const char *uuid)
{
	char *c;

	row_set(row, "uuid", "%s", uuid);
	for (c = row->text; *c; c++)	/* they come from a disk, and go to a terminal */
		if (*c < ' ' || *c > '~')
			*c = '?';
}

static void rows_clustered(const struct logdump *dump, struct row *rows)
{
	const struct disk_sb *sb = &dump->sb;
	uint32_t nr;

	row_uuid(&rows[ROW_UUID], sb->uuid);
	row_set(&rows[ROW_REGIONS], "region size", "%u KiB", sb->region_size_sect / 2);
	row_set(&rows[ROW_EPOCH], "epoch", "%" PRIu64 "%s", sb->epoch,
		sb->state == DISK_SB_IMPORT ? ", its import is incomplete" : "");
	row_set(&rows[ROW_LEGS], "legs", "generation %u, hash %016" PRIx64, sb->gen, sb->legs_hash);
	if (sb->flags & DISK_SB_F_NOSYNC)
		row_set(&rows[ROW_NOSYNC], "nosync", "began without a header, taken as in sync");
	if (sb->flags & DISK_SB_F_NO_FENCING)
		row_set(&rows[ROW_FENCING], "fencing", "was off while this was written");
	for (nr = 0; nr < sb->slot_count; nr++)
		row_slot(&rows[ROW_SLOT0 + nr], dump, nr);
	row_regions(&rows[ROW_TO_COPY], "to copy", &dump->to_copy);
}

static void rows_legs(const struct leg_record *record, struct row *rows)
{
	const struct leg_states *states = &record->states;

	row_set(&rows[ROW_RECORD], "leg record", "log format 2, generation %" PRIu64, states->gen);
	for (uint32_t nr = 0; nr < record->count && nr < LEGS_MAX; nr++) {
		time_t since_s = (time_t)states->since_s[nr];
		char label[LABEL_COLUMNS], since[48] = "";
		struct tm tm;

		if (since_s && gmtime_r(&since_s, &tm))
			(void)strftime(since, sizeof(since), " since %F %T UTC", &tm);
		(void)snprintf(label, sizeof(label), "leg %u", nr);
		row_set(&rows[ROW_LEG0 + nr], label, "id %08x, %s%s%s%s", record->id[nr],
			leg_condition_name(leg_condition(states, nr)), since,
			states->untracked & leg_bit(nr) ? ", needs a full copy" : "",
			states->committed & ~states->live & leg_bit(nr) ? ", uncommitted" : "");
	}
}

static void rows_make(const struct logdump *dump, struct row rows[ROW_COUNT])
{
	memset(rows, 0, ROW_COUNT * sizeof(*rows));
	row_set(&rows[ROW_FORMAT], "format", "%s", formats[dump->kind]);
	row_set(&rows[ROW_DEVICE], "device size", "%" PRIu64 " bytes", dump->dev_bytes);
	if (dump->legs.count)
		rows_legs(&dump->legs, rows);
	if (dump->oos.count)
		row_regions(&rows[ROW_OOS], "out of sync", &dump->oos);
	if (dump->kind == LOGDUMP_CLUSTERED)
		rows_clustered(dump, rows);
}

/* ---- printing ---- */

static void text_print(FILE *out, const char *label, const char *text)
{
	int len;

	for (; *text; text += len + (text[len] == '\n'), label = "") {
		len = (int)strcspn(text, "\n");
		fprintf(out, "%-*s%.*s\n", LABEL_COLUMNS, label, len, text);
	}
}

static bool is_in(const struct bits *set, uint64_t region)
{
	return set && region < set->count && bits_test(set, region);
}

/* The next run [*lo, *hi) from *hi on that is in @set and not in @but; either may be NULL. */
static bool run_next(const struct bits *set, const struct bits *but, uint64_t *lo, uint64_t *hi)
{
	if (!set)
		return false;
	for (*lo = bits_next_set(set, *hi); is_in(set, *lo) && is_in(but, *lo);)
		*lo = bits_next_set(set, *lo + 1);
	for (*hi = *lo; is_in(set, *hi) && !is_in(but, *hi);)
		++*hi;
	return *hi > *lo;
}

static void word_print(FILE *out, const char *word, int *column)
{
	if (*column + 1 + (int)strlen(word) > LINE_COLUMNS)
		*column = fprintf(out, "\n%*s", LABEL_COLUMNS - 1, "") - 1;
	*column += fprintf(out, " %s", word);
}

static void runs_print(FILE *out, const char *label, const struct bits *set,
		       const struct bits *but, uint64_t runs_max)
{
	uint64_t lo, hi = 0, count = 0;
	char word[64];
	int column = 0;

	while (run_next(set, but, &lo, &hi)) {
		if (!count)
			column = fprintf(out, "%-*s", LABEL_COLUMNS - 1, label);
		if (count++ >= runs_max)
			continue;
		if (hi - lo == 1)
			(void)snprintf(word, sizeof(word), "%" PRIu64, lo);
		else
			(void)snprintf(word, sizeof(word), "%" PRIu64 "-%" PRIu64, lo, hi - 1);
		word_print(out, word, &column);
	}
	if (count > runs_max) {
		(void)snprintf(word, sizeof(word), "and %" PRIu64 " more (--all)",
			       count - runs_max);
		word_print(out, word, &column);
	}
	if (count)
		fputc('\n', out);
}

static bool faults_print(FILE *out, const char *name, const struct logdump *dump)
{
	uint32_t i;

	for (i = 0; i < dump->fault_count; i++)
		fprintf(out, "%s: %s\n", name, dump->fault[i].text);
	return !dump->fault_count;
}

bool logdump_show(FILE *out, const struct logdump *dump, uint64_t runs_max)
{
	struct row rows[ROW_COUNT];
	uint32_t i;

	rows_make(dump, rows);
	for (i = 0; i < ROW_COUNT; i++) {
		text_print(out, rows[i].label, rows[i].text);
		runs_print(out, "", rows[i].regions, NULL, runs_max);
	}
	return faults_print(out, "DAMAGED", dump);
}

bool logdump_verify(FILE *out, const char *name, const struct logdump *dump)
{
	if (!faults_print(out, name, dump))
		return false;
	if (dump->kind == LOGDUMP_CLUSTERED)
		fprintf(out, "%s: good: the header and %u pages, each by its checksum\n", name,
			dump->page_count);
	else if (dump->kind == LOGDUMP_WIPED || dump->kind == LOGDUMP_REIMPORT)
		fprintf(out, "%s: nothing to verify; format: %s\n", name, formats[dump->kind]);
	else
		fprintf(out, "%s: good, as far as can be checked: the kernel's disk log has no "
			"checksum\n", name);
	return true;
}

static bool row_compare(FILE *out, const struct row *a, const struct row *b, uint64_t runs_max)
{
	uint64_t lo, a_hi = 0, b_hi = 0;

	if (!strcmp(a->text, b->text) && !run_next(a->regions, b->regions, &lo, &a_hi) &&
	    !run_next(b->regions, a->regions, &lo, &b_hi))
		return true;
	fprintf(out, "%s\n", *a->label ? a->label : b->label);
	text_print(out, "  <", *a->text ? a->text : "-");
	text_print(out, "  >", *b->text ? b->text : "-");
	runs_print(out, "  only <", a->regions, b->regions, runs_max);
	runs_print(out, "  only >", b->regions, a->regions, runs_max);
	return false;
}

bool logdump_compare(FILE *out, const char *const name[2], const struct logdump dump[2],
		     uint64_t runs_max)
{
	struct row rows[2][ROW_COUNT];
	bool is_same = true;
	uint32_t i;

	for (i = 0; i < 2; i++) {
		rows_make(&dump[i], rows[i]);
		is_same &= faults_print(out, name[i], &dump[i]);
	}
	for (i = 0; i < ROW_COUNT; i++)
		is_same &= row_compare(out, &rows[0][i], &rows[1][i], runs_max);
	return is_same;
}
