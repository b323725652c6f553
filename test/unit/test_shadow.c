/* SPDX-License-Identifier: GPL-2.0-only */
/* test_shadow.c - the texts of the shadow VG, and their commit to metadata areas in files. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "lib/metadata/metadata_copies.h"
#include "lib/metadata/shadow_text.h"
#include "lib/metadata/vgtext_write.h"
#include "test/lib/tap.h"
#include "test/unit/metadata.h"

#define VG		"v-g"
#define HEADER_OFF	4096
#define FILE_BYTES	(24U << 10)	/* the text fits twice, so most commits wrap */

static struct cm_errmsg err;

static void test_move(const char *text, struct vgtext_pvs *real)
{
	struct vgtext_pv pv[] = { { .uuid = "shadow-0", .path = "/dev/loop0" },
				  { .uuid = "shadow-1", .path = "/dev/loop1" },
				  { .uuid = "shadow-2", .path = "/dev/loop2" } };
	struct vgtext_pvs shadow = { .vg_uuid = "shadow-vg", .count = 3, .pv = pv }, *read = NULL;
	char *moved = NULL, *back = NULL;

	if (!OK(!shadow_text_move(text, real, &shadow, &moved, &err) &&
		!shadow_text_move(moved, &shadow, real, &back, &err) &&
		!vgtext_pvs_from_text(back, VG, &read, &err), "there and back") || !read)
		exit(tap_done());
	OK(!strstr(moved, real->vg_uuid) && !strstr(moved, real->pv[1].uuid) &&
	   !strstr(moved, "MISSING"), "the shadow is complete, and has no real UUID");
	IS_U64(metadata_content_hash(back, VG), metadata_content_hash(text, VG), "the content");
	OK(!read->pv[0].is_flagged && read->pv[1].is_flagged, "the absent PV is flagged");
	IS_STR(read->pv[1].path, "[unknown]", "and does not count as written");
	shadow.count--;
	IS_INT(shadow_text_move(moved, &shadow, real, &back, &err), -ESTALE, "a further PV");
	vgtext_pvs_free(read);
	free(back);
	free(moved);
}

static void allocation_is(const char *text, const struct vgtext_pvs *pvs, const char *from,
			  const char *to, int expected, const char *what)
{
	char *after = metadata_replaced(text, from, to);

	IS_INT(shadow_text_check(text, after, VG, pvs, &err), expected, "%s", what);
	free(after);
}

#define ON(pv) "segment9 { extent_count=1 stripes=[\"" pv "\", 50] }"

static void test_check(const char *text, const struct vgtext_pvs *pvs)
{
	allocation_is(text, pvs, "m_mimage_1 {", "m_mimage_1 {" ON("pv1"), 0, "an absent leg");
	allocation_is(text, pvs, "m_mimage_0 {", "m_mimage_0 {" ON("pv1"), -ENOSPC,
		      "a present leg");
	pvs->pv[0].is_flagged = true;
	allocation_is(text, pvs, "m_mimage_0 {", "m_mimage_0 {" ON("pv1"), -ENOSPC,
		      "a current leg whose PV is still flagged");
	allocation_is(text, pvs, "m_mimage_0 {", "m_mimage_0 {" ON("pv0"), 0, "on that PV");
	pvs->pv[0].is_flagged = false;
	allocation_is(text, pvs, "lin {", "lin {" ON("pv1"), -ENOSPC, "a linear LV");
	allocation_is(text, pvs, "lin {", "new {" ON("pv1") "} lin {", -ENOSPC, "a new one");
	allocation_is(text, pvs, "lin {", "n_mimage_0 {" ON("pv1") "} n_mimage_1 {" ON("pv1")
		      "} lin {", -ENOSPC, "a new mirror without a present leg");
	allocation_is(text, pvs, "lin {", "n_mimage_0 {" ON("pv1") "} n_mimage_1 {" ON("pv0")
		      "} lin {", 0, "and with one");
}

static uint64_t seqno_on(struct vgtext_pvs *pvs, uint32_t index)
{
	struct vgtext_pvs one = { .count = 1, .pv = &pvs->pv[index] };
	uint64_t seqno = 0;
	char *text = NULL;
	int r = vgtext_read(&one, VG, pvs->vg_uuid, &text, &seqno, &err);

	free(text);
	return r ? 0 : seqno;
}

static int commit(const char *text, const struct vgtext_pvs *pvs, unsigned int seqno, int padding)
{
	char line[FILE_BYTES], *next;
	int r;

	(void)snprintf(line, sizeof(line), "seqno = %u%*s", seqno, padding, "");
	next = metadata_replaced(text, "seqno = 14", line);
	r = vgtext_write(pvs, next, &err);
	free(next);
	return r;
}

/* Makes files of the first and the third PV. */
static void pvs_format(const char *text, struct vgtext_pvs *pvs, int fd[3], char path[3][32])
{
	for (uint32_t i = 0; i < 3; i += 2) {
		fd[i] = memfd_create("pv", MFD_CLOEXEC);
		(void)snprintf(path[i], sizeof(path[i]), "/proc/self/fd/%d", fd[i]);
		pvs->pv[i].path = path[i];
		OK(!ftruncate(fd[i], FILE_BYTES) &&
		   !vgtext_format(fd[i], FILE_BYTES, pvs->pv[i].uuid, text), "a PV");
	}
}

static void test_write(const char *text, struct vgtext_pvs *pvs)
{
	static char path[3][32];
	bool is_atomic = true;
	char header[512], *next;
	int fd[3];

	pvs_format(text, pvs, fd, path);
	/* The old header, put back, is what a crash before the last write leaves. */
	for (unsigned int seqno = 15; seqno < 60; seqno++)
		is_atomic &= pread(fd[0], header, 512, HEADER_OFF) == 512 &&
			     !commit(text, pvs, seqno, (int)seqno * 23) &&
			     pwrite(fd[0], header, 512, HEADER_OFF) == 512 &&
			     seqno_on(pvs, 0) == seqno - 1 && seqno_on(pvs, 2) == seqno &&
			     !commit(text, pvs, seqno, (int)seqno * 23);
	OK(is_atomic, "a commit leaves the previous text intact");
	IS_INT(commit(text, pvs, 60, 8192), -ENOSPC, "a text that is too long");
	pvs->pv[2].path = path[0];
	IS_INT(commit(text, pvs, 60, 0), -ESTALE, "a PV that fails");
	IS_U64(seqno_on(pvs, 0), 59, "neither is committed anywhere");
	pvs->pv[2].is_offline = true;
	OK(!commit(text, pvs, 60, 0) && seqno_on(pvs, 0) == 60, "an offline PV may fail");
	pvs->pv[2].path = path[2];
	OK(!commit(text, pvs, 61, 0) && seqno_on(pvs, 2) == 61, "or else gets the text");
	next = metadata_replaced(text, "seqno = 14", "seqno = 62");
	IS_INT(vgtext_write_start(pvs, next, &err), VGTEXT_WRITE_UNFINISHED, "a first step");
	OK(seqno_on(pvs, 0) == 62 && seqno_on(pvs, 2) == 61, "leaves the offline PV out");
	vgtext_write_finish(pvs, next);
	IS_U64(seqno_on(pvs, 2), 62, "and the second gives it the text");
	free(next);
	pvs->pv[2].path = path[0];
	pvs->pv[2].is_offline = false;
	pvs->pv[2].is_flagged = true;
	OK(!commit(text, pvs, 63, 0) && seqno_on(pvs, 0) == 63, "a flagged PV may fail");
}

/* @mask has a bit for each copy that is to count as damaged. */
static void damage_check(const struct vgtext_pvs *pvs, uint32_t mask, const char *what)
{
	struct metadata_copies copies = { .vg_name = VG, .vg_uuid = pvs->vg_uuid };
	struct vgtext_survey survey = {};
	uint32_t damaged = 0;

	for (uint32_t i = 0; i < pvs->count; i++)
		if (metadata_copies_add(&copies, pvs->pv[i].uuid, pvs->pv[i].path))
			abort();
	(void)metadata_copies_read(&copies);
	for (uint32_t i = 0; i < pvs->count; i++)
		damaged |= (uint32_t)copies.copy[i].is_damaged << i;
	OK(!vgtext_survey(pvs, VG, pvs->vg_uuid, &survey, &err) && survey.has_damage == !!mask &&
	   damaged == mask, "%s", what);
	metadata_copies_free(&copies);
}

static void test_damage(const char *text, struct vgtext_pvs *pvs)
{
	static const struct {
		const char *what;
		off_t off;
		size_t bytes;
	} damage[] = {
		{ "a byte of the header", HEADER_OFF + 32, 1 },
		{ "a header of zeros", HEADER_OFF, 512 },
		{ "a sector of the text", HEADER_OFF + 1024, 512 },
		{ "an area of zeros", HEADER_OFF, FILE_BYTES - HEADER_OFF },
	};
	static const char zeros[FILE_BYTES];
	static char path[3][32];
	int fd[3];

	for (size_t i = 0; i < CM_ARRAY_COUNT(damage); i++) {
		pvs_format(text, pvs, fd, path);
		damage_check(pvs, 0, "a missing PV is not damaged");
		if (pwrite(fd[0], damage[i].bytes > 1 ? zeros : "x", damage[i].bytes,
			   damage[i].off) < 0)
			abort();
		damage_check(pvs, 1, damage[i].what);
		OK(!commit(text, pvs, 15, 0) && seqno_on(pvs, 0) == 15, "a commit replaces it");
		damage_check(pvs, 0, "and leaves no damage");
	}
}

int main(void)
{
	char *text = metadata_load("vg-new-mirror.txt");
	struct vgtext_pvs *pvs;

	if (vgtext_pvs_from_text(text, VG, &pvs, &err))
		abort();
	pvs->pv[1].path = "[unknown]";
	test_move(text, pvs);
	test_check(text, pvs);
	test_damage(text, pvs);
	test_write(text, pvs);
	vgtext_pvs_free(pvs);
	free(text);
	return tap_done();
}
