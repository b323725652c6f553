/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * LVs that become legs of a mirror, or its log, and legs that leave it. data/vg-legs.txt: LVM
 * 2.03.16 wrote it (vgcfgbackup), with a mirror of three legs that lvcreate made, to compare with.
 * data/vg-legs-adopted.txt: what LVM made of our text of a-b.c+d with two new legs, by vgcfgrestore
 * and again vgcfgbackup.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <libdevmapper.h>

#include "lib/device/dmdev.h"
#include "lib/edit/mir_edit.h"
#include "lib/metadata/mir.h"
#include "test/lib/tap.h"
#include "test/unit/metadata.h"

#define VG	"v-g.1+x"
#define LV	"a-b.c+d"

struct shape {
	const char *lv_name;	/* NULL: all of the VG */
	bool is_inside;
	char text[1 << 16];
};

static bool begins(const char *line, const char *word)
{
	return !strncmp(line, word, strlen(word));
}

/*
 * A line of the text. Of the whole VG all but its seqno is kept; of one LV and its parts everything
 * but ids, times and extents, with @lv_name as "@".
 */
static int shape_line(const char *line, void *arg)
{
	struct shape *s = arg;
	size_t at = strlen(s->text), depth = strspn(line, "\t"), len;
	const char *word = line + depth;

	if (!s->lv_name) {
		s->is_inside |= begins(line, VG " {");
		if (s->is_inside && !begins(line, "\tseqno="))
			(void)snprintf(s->text + at, sizeof(s->text) - at, "%s\n", line);
		return 1;
	}
	len = strlen(s->lv_name);
	if (depth == 2)
		s->is_inside = (begins(word, s->lv_name) && strchr(" _", word[len])) ||
			       (s->is_inside && *word == '}');
	if (depth < 2 || !s->is_inside || begins(word, "id=") || begins(word, "creation_time=") ||
	    begins(word, "stripes="))
		return 1;
	for (; *word && at + 2 < sizeof(s->text); word++) {
		bool is_name = begins(word, s->lv_name) && strchr(" _", word[len]);

		s->text[at++] = is_name ? '@' : *word;
		word += is_name ? len - 1 : 0;
	}
	s->text[at] = '\n';
	return 1;
}

static const char *shape(struct shape *s, const char *text, const char *lv_name)
{
	struct dm_config_tree *tree = dm_config_from_string(text);

	memset(s, 0, sizeof(*s));
	s->lv_name = lv_name;
	CM_ASSERT(tree && dm_config_write_node(tree->root, shape_line, s));
	dm_config_destroy(tree);
	return s->text;
}

/* Compares the first line that differs. */
static void same_lines(const char *got, const char *want, const char *what)
{
	size_t line = 0;
	char a[128], b[128];

	for (size_t at = 0; got[at] && got[at] == want[at]; at++)
		if (got[at] == '\n')
			line = at + 1;
	(void)snprintf(a, sizeof(a), "%.*s", (int)strcspn(got + line, "\n"), got + line);
	(void)snprintf(b, sizeof(b), "%.*s", (int)strcspn(want + line, "\n"), want + line);
	IS_STR(a, b, "%s", what);
}

/* free() it; NULL when that failed. */
static char *adopted_by(const char *text, const char *const *leg, uint32_t count,
			const char *log)
{
	struct cm_errmsg err;
	char *out = NULL;
	int r = mir_edit_adopt(text, VG, LV, leg, count, log, &out, &err);

	OK(!r, "%u new legs%s%s%s", count, log ? " and a log" : "", r ? ": " : "",
	   r ? err.text : "");
	return out;
}

static void as_lvm_does(const char *text, const char *adopted)
{
	static const char *const one[] = { "leg" }, *const two[] = { "leg", "legs" };
	static struct shape got, want;
	char *out = adopted_by(text, one, 1, NULL);

	if (out) {
		OK(strlen(shape(&want, text, "three")) > 500, "a mirror that lvcreate made");
		same_lines(shape(&got, out, LV), want.text,
			   "ours differs in ids and extents only");
		free(out);
	}
	out = adopted_by(text, two, 2, NULL);
	if (out) {
		OK(strlen(shape(&want, adopted, NULL)) > 1000, "the text that LVM wrote then");
		same_lines(shape(&got, out, NULL), want.text, "says what ours says");
		free(out);
	}
}

static void read_again(const char *text)
{
	static const char *const leg[] = { "leg" };
	char *taken = metadata_replaced(text, "\todd {", "\t" LV "_mimage_2 {");
	char *out = adopted_by(taken, leg, 1, NULL);
	struct mir *before = NULL, *m = NULL;
	struct cm_errmsg err;

	if (out && OK(!mir_from_text(text, VG, LV, &before, &err) &&
			      !mir_from_text(out, VG, LV, &m, &err),
		      "the mirror is read again")) {
		IS_U64(m->leg_count, 3, "legs");
		IS_STR(m->leg[1].uuid, before->leg[1].uuid, "old ones first");
		IS_STR(m->leg[2].lv_name, LV "_mimage_3", "the next name that is free");
		IS_U64(m->seqno, before->seqno, "seqno stays: vgcfgrestore counts");
	}
	mir_free(before);
	mir_free(m);
	free(out);
	free(taken);
}

static void refused(const char *text, const char *leg, int want, const char *what)
{
	const char *const legs[] = { leg };
	struct cm_errmsg err = { .text = "" };
	char *out = NULL;
	int r = mir_edit_adopt(text, VG, LV, legs, 1, NULL, &out, &err);

	IS_INT(r, want, "refused: %s (%s)", what, err.text);
	OK(!out && *err.text, "with a line of text, and nothing written");
}

static void refused_with(const char *text, const char *from, const char *to, int want,
			 const char *what)
{
	char *changed = metadata_replaced(text, from, to);

	refused(changed, "leg", want, what);
	free(changed);
}

static void refusals(const char *text)
{
	static const char *const seven[7] = { "leg", "legs", "1", "2", "3", "4", "5" };
	static const char *const twice[] = { "leg", "leg" };
	struct cm_errmsg err;
	char *out;

	refused(text, "nope", -ENOENT, "no such LV");
	refused(text, "short", -EINVAL, "another size");
	refused(text, "odd", -ENOTSUP, "a fixed minor number");
	refused(text, "three_mimage_0", -ENOTSUP, "a leg of another mirror");
	refused(text, "three", -ENOTSUP, "a mirror");
	refused(text, LV, -ENOTSUP, "the mirror itself");
	refused("", "leg", -EBADMSG, "empty text");
	refused_with(text, "\"cmirror_new\"", "\"mine\"", -EPERM, "no tag: it may have data");
	refused_with(text, "lock_type = \"dlm\"", "lock_type = \"sanlock\"", -ENOTSUP, "sanlock");
	refused_with(text, "type = \"mirror\"", "type = \"snapshot\"\norigin = \"leg\"", -EBUSY,
		     "an origin");
	refused_with(text, "type = \"mirror\"", "type = \"x\"\nparts = [ 1, \"leg\" ]", -EBUSY,
		     "a part of what we do not know");
	refused_with(text, "\tshort {", "\t\"sh ort\" {", -EBADMSG, "a name that needs quotes");
	IS_INT(mir_edit_adopt(text, VG, LV, seven, 7, NULL, &out, &err), -E2BIG, "nine legs: %s",
	       err.text);
	IS_INT(mir_edit_adopt(text, VG, LV, twice, 2, NULL, &out, &err), -ENOENT,
	       "one LV twice: %s", err.text);
}

/* ---- a log ---- */

#define LOG_ID	"\t\t\tid = \"3Vw027-tQp9-9hOm-OIzy-o5qz-JMUj-rpb9nv\"\n"
#define LOG_KEY	"\t\t\t\tmirror_log = \"" LV "_mlog\"\n"

/* The mirror with a core log, and its log LV as lvcreate would have made it. */
static char *with_core_log(const char *text)
{
	char *core = metadata_replaced(text, LOG_KEY, "");
	char *out = metadata_replaced(core,
				      "\t" LV "_mlog {\n" LOG_ID "\t\t\tstatus = [\"READ\"]\n"
				      "\t\t\tflags = [\"WRITE_LOCKED\"]\n",
				      "\tnewlog {\n" LOG_ID "status = [\"READ\", \"VISIBLE\"]\n"
				      "flags = [\"WRITE_LOCKED\", \"NOAUTOACTIVATE\"]\n"
				      "tags = [\"cmirror_new\"]\nlock_args = \"dlm\"\n");

	free(core);
	return out;
}

static void new_log(const char *text)
{
	static const char *const one[] = { "leg" };
	static struct shape got, want;
	char *core = with_core_log(text), *out = adopted_by(core, NULL, 0, "newlog");

	if (out) {
		(void)shape(&want, text, NULL);
		same_lines(shape(&got, out, NULL), want.text, "the text that LVM wrote for it");
		free(out);
	}
	out = adopted_by(core, one, 1, "newlog");
	if (out) {
		(void)shape(&want, text, "three");
		same_lines(shape(&got, out, LV), want.text, "differs in ids and extents only");
		free(out);
	}
	out = adopted_by(core, NULL, 0, "short");
	if (out) {
		OK(strstr(out, "\t" LV "_mlog {") > strstr(out, "\t" LV "_mimage_1 {"),
		   "behind the legs, wherever it was");
		free(out);
	}
	free(core);
}

/* The old one is gone, all else is there. */
static void other_log(const char *text)
{
	char *out = adopted_by(text, NULL, 0, "short");
	struct mir *before = NULL, *after = NULL;
	struct cm_errmsg err;

	if (out && !mir_from_text(text, VG, LV, &before, &err) &&
	    !mir_from_text(out, VG, LV, &after, &err)) {
		IS_STR(after->log.lv_name, before->log.lv_name, "it has the name of the old one");
		OK(strcmp(after->log.uuid, before->log.uuid) && !strstr(out, before->log.uuid),
		   "which is gone");
		OK(!strstr(out, "\tshort {") && strstr(text, "\tshort {"), "and is no LV any more");
		IS_INT((int)after->leg_count, (int)before->leg_count, "the legs stay");
	} else {
		OK(false, "another log can be read");
	}
	mir_free(before);
	mir_free(after);
	free(out);
}

static void log_refused(const char *text, const char *from, const char *to, const char *log,
			int want, const char *what)
{
	char *core = with_core_log(text), *changed = metadata_replaced(core, from, to), *out = NULL;
	struct cm_errmsg err = { .text = "" };

	IS_INT(mir_edit_adopt(changed, VG, LV, NULL, 0, log, &out, &err), want,
	       "no log: %s (%s)", what, err.text);
	OK(!out && *err.text, "with a line of text, and nothing written");
	free(changed);
	free(core);
}

static void log_refusals(const char *text)
{
	static const char *const leg[] = { "leg" };
	struct cm_errmsg err;
	char *out;

	IS_INT(mir_edit_adopt(text, VG, LV, leg, 1, "leg", &out, &err), -ENOENT,
	       "a leg and the log at once: %s", err.text);
	log_refused(text, "\todd {", "\t" LV "_mlog {", "newlog", -EEXIST, "its name is taken");
	log_refused(text, "\todd {", "\todd {", "nope", -ENOENT, "no such LV");
	log_refused(text, "\todd {", "\todd {", "legs", -ENOTSUP, "stripes");
	log_refused(text, "\todd {", "\todd {", "three_mlog", -ENOTSUP, "the log of another");
	log_refused(text, "[\"WRITE_LOCKED\", \"NOAUTOACTIVATE\"]\ntags", "[]\ntags", "newlog",
		    -ENOTSUP, "read-only");
	log_refused(text, "[\"cmirror_new\"]\nlock", "[]\nlock", "newlog", -EPERM, "no tag");
}

/* ---- legs that leave ---- */

static char *left_by(const char *text, const char *lv, const char *leg, const char *new_lv)
{
	struct cm_errmsg err;
	char *out = NULL;
	int r = mir_edit_leave(text, VG, lv, &leg, 1, new_lv, &out, &err);

	OK(!r, "%s leaves%s%s", leg, r ? ": " : "", r ? err.text : "");
	return out;
}

static struct mir *read_any(const char *text, const char *lv)
{
	struct cm_errmsg err;
	struct mir *m = NULL;
	int r = text ? mir_any_from_text(text, VG, lv, &m, &err) : -EINVAL;

	OK(!r, "%s is read again", lv);
	return m;
}

static void log_leaves(const char *text)
{
	char *out = left_by(text, "three", "three_mlog", NULL);
	struct mir *m = read_any(out, "three");

	OK(m && m->leg_count == 3 && !m->has_log && !strstr(out, "three_mlog"), "a core log");
	mir_free(m);
	free(out);
}

static void leg_leaves(const char *text)
{
	static struct shape got, want;
	char *out = left_by(text, "three", "three_mimage_0", NULL);
	struct mir *m = read_any(out, "three");

	if (m) {
		IS_U64(m->leg_count, 2, "two are left");
		IS_STR(m->leg[0].lv_name, "three_mimage_1", "the second is the first");
		OK(m->has_log && !strstr(out, "three_mimage_0"), "the log stays, its LV does not");
		(void)shape(&want, text, LV);
		same_lines(shape(&got, out, LV), want.text, "nothing else has changed");
	}
	mir_free(m);
	free(out);
}

static void becomes_linear(const char *text)
{
	char *out = left_by(text, LV, LV "_mimage_0", NULL);
	struct mir *before = read_any(text, LV), *m = read_any(out, LV);

	if (before && m) {
		const struct mir_seg *seg = m->self.seg, *was = before->leg[1].seg;

		OK(m->is_plain && !m->is_read_only && m->is_visible, "it is linear, and writable");
		IS_U64(m->self.seg_count, before->leg[1].seg_count, "with the segments");
		OK(!strcmp(seg->area[0].pv_uuid, was->area[0].pv_uuid) &&
			   seg->area[0].off_sect == was->area[0].off_sect,
		   "of the leg that is left");
		OK(!strstr(out, "\t" LV "_m"), "and has no parts");
	}
	mir_free(before);
	mir_free(m);
	free(out);
}

static void becomes_mirror(const char *text)
{
	static const char *const leg[] = { "leg" };
	static struct shape got, want;
	char *linear = left_by(text, LV, LV "_mimage_1", NULL), *one = NULL, *two, *none;
	char *core = left_by(text, LV, LV "_mlog", NULL);
	struct mir *before = read_any(text, LV), *m;
	struct cm_errmsg err;

	CM_ASSERT(linear && before);
	IS_INT(mir_edit_wrap(text, VG, LV, 8, &none, &err), -EBUSY, "a mirror is one already");
	IS_INT(mir_edit_wrap(text, VG, LV "_mlog", 8, &none, &err), -EBUSY, "its log becomes none");
	IS_INT(mir_edit_wrap(linear, VG, LV, 24, &none, &err), -EINVAL, "odd regions");
	IS_INT(mir_edit_wrap(linear, VG, LV, before->region_size_sect, &one, &err), 0, "linear");
	two = one ? adopted_by(one, leg, 1, NULL) : NULL;
	m = read_any(two, LV);
	if (m) {
		const struct mir_area *area = m->leg[0].seg->area, *was = before->leg[0].seg->area;

		same_lines(shape(&got, two, LV), shape(&want, core, LV), "as lvcreate makes it");
		IS_STR(m->lv_uuid, before->lv_uuid, "it keeps its id");
		OK(strcmp(m->leg[0].uuid, m->lv_uuid), "which is not that of its leg");
		OK(!strcmp(area->pv_uuid, was->pv_uuid) && area->off_sect == was->off_sect,
		   "the data are in the first leg");
	}
	mir_free(before);
	mir_free(m);
	free(linear);
	free(core);
	free(one);
	free(two);
}

static void strays(const char *text)
{
	static const struct {
		const char *lv, *called;
		bool is_tagged;
		uint32_t count;
	} row[] = {
		{ "\tleg {", "\t" LV "_newleg_0 {", true, 1 },
		{ "\tleg {", "\t" LV "_newlog_12 {", true, 1 },
		{ "\tleg {", "\t" LV "_mimage_7 {", false, 1 },
		{ "\tleg {", "\t" LV "_newleg_0 {", false, 0 },
		{ "\tleg {", "\t" LV "_newleg_ {", true, 0 },
		{ "\tleg {", "\t" LV "_newleg_0x {", true, 0 },
		{ "\tleg {", "\t" LV "2_newleg_0 {", true, 0 },
		{ "\tthree {", "\t" LV "_mimage_7 {", true, 0 },	/* a mirror */
		{ "\tthree_mlog {", "\t" LV "_mimage_7 {", true, 0 },	/* hidden */
	};
	char *untagged = metadata_replaced(text, MIR_TAG_NEW, "mine");

	for (size_t i = 0; i < CM_ARRAY_COUNT(row); i++) {
		char *with = metadata_replaced(row[i].is_tagged ? text : untagged, row[i].lv,
					       row[i].called);
		struct mir *m = read_any(with, LV);

		OK(m && m->stray_count == row[i].count, "row %zu: %u strays", i, row[i].count);
		mir_free(m);
		free(with);
	}
	free(untagged);
}

static void is_split_off(const char *text)
{
	char *out = left_by(text, "three", "three_mimage_1", "part");
	struct mir *before = read_any(text, "three"), *m = read_any(out, "part");

	if (before && m) {
		OK(m->is_plain && m->is_visible && !m->is_read_only && m->may_autoactivate,
		   "an ordinary LV");
		IS_STR(m->lv_uuid, before->leg[1].uuid, "the leg that it was");
		IS_STR(m->lv_lock_args, "dlm", "with a lock");
	}
	mir_free(before);
	mir_free(m);
	free(out);
}

/* Two of three legs: a mirror of its own, and what is left is linear. */
static void are_split_off(const char *text)
{
	static const char *const two[] = { "three_mimage_1", "three_mimage_2" };
	struct mir *before = read_any(text, "three"), *m, *rest;
	struct cm_errmsg err;
	char *out = NULL;

	IS_INT(mir_edit_leave(text, VG, "three", two, 2, "part", &out, &err), 0, "two leave");
	m = read_any(out, "part");
	rest = read_any(out, "three");
	if (before && m && rest) {
		IS_U64(m->leg_count, 2, "the new mirror has both");
		OK(!m->has_log && !m->is_read_only && m->is_visible, "an ordinary one, core log");
		IS_STR(m->leg[0].lv_name, "part_mimage_0", "its legs have its name");
		IS_STR(m->leg[1].uuid, before->leg[2].uuid, "and are what they were");
		IS_STR(m->lv_lock_args, "dlm", "it has a lock");
		OK(strlen(m->lv_uuid) == strlen(before->lv_uuid) &&
			   strcmp(m->lv_uuid, before->lv_uuid), "and an id: %s", m->lv_uuid);
		OK(rest->is_plain, "the other is linear");
	}
	mir_free(before);
	mir_free(m);
	mir_free(rest);
	free(out);
	IS_INT(mir_edit_leave(text, VG, "three", two, 2, "leg", &out, &err), -EEXIST, "%s",
	       err.text);
}

static void regions_change(const char *text)
{
	static const uint32_t bad[] = { 0, 4, 4097, 1u << 31 | 1 };
	struct cm_errmsg err;
	char *out = NULL, *huge;
	struct mir *m;

	OK(!mir_edit_regions(text, VG, LV, 64, &out, &err), "regions of 32 KiB");
	m = read_any(out, LV);
	if (m)
		IS_U64(m->region_size_sect, 64, "are that large");
	mir_free(m);
	free(out);
	IS_INT(mir_edit_regions(text, VG, LV, 4096, &out, &err), -EALREADY, "%s", err.text);
	for (size_t i = 0; i < CM_ARRAY_COUNT(bad); i++)
		IS_INT(mir_edit_regions(text, VG, LV, bad[i], &out, &err), -EINVAL, "%u: %s",
		       bad[i], err.text);
	huge = metadata_replaced(text, "extent_size = 8192", "extent_size = 1073741824");
	IS_INT(mir_edit_regions(huge, VG, LV, 8, &out, &err), -EINVAL, "2 TiB: %s", err.text);
	free(huge);
}

static void not_left(const char *text, const char *leg, const char *new_lv, int want,
		     const char *what)
{
	struct cm_errmsg err = { .text = "" };
	char *out = NULL;

	IS_INT(mir_edit_leave(text, VG, LV, &leg, 1, new_lv, &out, &err), want,
	       "it stays: %s (%s)", what, err.text);
	OK(!out && *err.text, "with a line of text, and nothing written");
}

static void leave_refusals(const char *text)
{
	static const char *const both[] = { LV "_mimage_0", LV "_mimage_1" };
	char *lacks_pv = metadata_replaced(text, "flags = []", "flags = [\"MISSING\"]");
	struct cm_errmsg err;
	char *out;

	IS_INT(mir_edit_leave(text, VG, LV, both, 2, NULL, &out, &err), -EINVAL, "all legs: %s",
	       err.text);
	not_left(text, "three_mimage_0", NULL, -ENOENT, "a leg of another mirror");
	not_left(text, both[0], "leg", -EEXIST, "a name that is taken");
	not_left(text, both[0], "", -EINVAL, "no name");
	not_left(text, both[0], "a b", -EINVAL, "a blank");
	not_left(text, both[0], "x_mlog", -EINVAL, "a name for parts");
	not_left(text, both[0], "pvmove0", -EINVAL, "a name for moves");
	IS_INT(mir_edit_leave(lacks_pv, VG, LV, both, 1, NULL, &out, &err), 0, "a missing PV");
	free(out);
	free(lacks_pv);
}

/* 0: it cannot be read; 1: it is linear. */
static uint32_t legs_of(const char *text, const char *lv)
{
	struct cm_errmsg err;
	struct mir *m;
	uint32_t count;

	if (mir_any_from_text(text, VG, lv, &m, &err))
		return 0;
	count = m->is_plain ? 1 : m->leg_count;
	mir_free(m);
	return count;
}

/* All legs but one leave: an error, or whole LVs. */
static void leave_damaged(const char *text, const char *lv, const char *const *leg, uint32_t count)
{
	static const char other[] = { '\0', '"', '}', '9', '-', '=', '{' };
	char *copy = strdup(text), *out;
	unsigned int bad = 0, done = 0;
	struct cm_errmsg err;

	for (size_t i = 0, len = strlen(text); i < len; i += 3, done++) {
		const char *new_lv = i % 2 ? "part" : NULL;
		char c = copy[i];

		copy[i] = other[i % sizeof(other)];
		if (!mir_edit_leave(copy, VG, lv, leg, count, new_lv, &out, &err)) {
			bad += legs_of(out, lv) != 1 || (new_lv && legs_of(out, new_lv) != count);
			free(out);
		}
		copy[i] = c;
	}
	IS_U64(bad, 0, "%u damaged texts: an error or whole LVs", done);
	free(copy);
}

/* Whatever the bytes: an error, or a mirror that has the new parts. The sanitizers look on. */
static void damage(const char *text, uint32_t leg_count, const char *log)
{
	static const char other[] = { '\0', '"', '}', '9', '-', '=', '{' };
	static const char *const leg[] = { "leg" };
	size_t len = strlen(text);
	unsigned int bad = 0, done = 0;
	char *copy = strdup(text), *out;
	struct cm_errmsg err;
	struct mir *m;

	for (size_t i = 0; i < len; i += 3, done++) {
		char c = copy[i];

		copy[i] = other[i % sizeof(other)];
		if (!mir_edit_adopt(copy, VG, LV, leg, leg_count, log, &out, &err)) {
			if (mir_from_text(out, VG, LV, &m, &err)) {
				bad++;
			} else {
				bad += m->leg_count != 2 + leg_count || (log && !m->has_log);
				mir_free(m);
			}
			free(out);
		}
		copy[i] = c;
	}
	IS_U64(bad, 0, "%u damaged texts: an error or a whole mirror", done);
	free(copy);
}

int main(void)
{
	char *text = metadata_load("vg-legs.txt"), *adopted = metadata_load("vg-legs-adopted.txt");
	static const char *const one[] = { LV "_mimage_0" };
	static const char *const two[] = { "three_mimage_0", "three_mimage_2" };
	char *core = with_core_log(text);

	dmdev_log_to(NULL);
	as_lvm_does(text, adopted);
	read_again(text);
	refusals(text);
	new_log(text);
	other_log(text);
	log_refusals(text);
	leg_leaves(text);
	log_leaves(text);
	becomes_linear(text);
	becomes_mirror(text);
	strays(text);
	is_split_off(text);
	are_split_off(text);
	regions_change(text);
	leave_refusals(text);
	leave_damaged(text, LV, one, 1);
	leave_damaged(text, "three", two, 2);
	damage(text, 1, NULL);
	damage(core, 0, "newlog");
	free(core);
	free(text);
	free(adopted);
	return tap_done();
}
