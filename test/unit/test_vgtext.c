/* SPDX-License-Identifier: GPL-2.0-only */
/* Metadata of a volume group read from images of its physical volumes. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/buf.h"
#include "lib/device/pvdev.h"
#include "lib/metadata/vgtext.h"
#include "test/lib/tap.h"

#define IMAGE_BYTES	(64u << 10)
#define AREA_BYTES	8192u
#define AREA_1		4096u
#define AREA_2		(IMAGE_BYTES - AREA_BYTES)
#define HEADER_BYTES	512u
#define VG_UUID		"8uPrff-qdQz-QTUm-14hr-fAUG-Wxdk-E5oCov"
#define OTHER_UUID	"ndlw9h-Ri2V-BMAa-As1N-xnXc-LmzW-FYQIXe"
#define PV_UUID(nr)	"6Y0eU8-XFOs-tHX2-SBaC-MiXG-EZys-3dCb8" nr

struct image {
	char path[24];
	uint8_t bytes[IMAGE_BYTES];
};

/* A metadata area as its header describes it. */
struct area {
	uint64_t start, len, off, text_len;
	uint32_t version, flags;
	uint32_t crc_error;	/* added to the checksum of the text */
};

static char text[AREA_BYTES];
static size_t text_len;
static uint64_t seqno;
static struct cm_errmsg err;

/* Bit by bit, as the polynomial is defined. */
static uint32_t crc(const uint8_t *at, size_t len)
{
	uint32_t crc = 0xf597a6cf;

	while (len--) {
		crc ^= *at++;
		for (int i = 0; i < 8; i++)
			crc = crc >> 1 ^ (crc & 1 ? 0xedb88320 : 0);
	}
	return crc;
}

static void label_write(struct image *im, const char *id, uint64_t area_1, uint64_t area_2)
{
	struct buf_wr wr;

	wr_init(&wr, im->bytes + 512, 512);
	wr_bytes(&wr, "LABELONE", 8);
	wr_u64(&wr, 1);
	wr_u32(&wr, 0);
	wr_u32(&wr, 32);
	wr_bytes(&wr, "LVM2 001", 8);
	wr_bytes(&wr, id, 32);
	wr_u64(&wr, IMAGE_BYTES);
	wr_u64(&wr, 1 << 20);	/* data */
	wr_zero(&wr, 24);
	wr_u64(&wr, area_1);
	wr_u64(&wr, AREA_BYTES);
	wr_u64(&wr, area_2);
	wr_u64(&wr, AREA_BYTES);
	wr_zero(&wr, 16);
}

static void header_write(struct image *im, uint64_t at, const struct area *a, uint32_t text_crc)
{
	uint8_t *header = im->bytes + at;
	struct buf_wr wr;

	wr_init(&wr, header + 4, HEADER_BYTES - 4);
	wr_bytes(&wr, "\040\114\126\115\062\040\170\133\065\101\045\162\060\116\052\076", 16);
	wr_u32(&wr, a->version);
	wr_u64(&wr, a->start);
	wr_u64(&wr, a->len);
	wr_u64(&wr, a->off);
	wr_u64(&wr, a->text_len);
	wr_u32(&wr, text_crc);
	wr_u32(&wr, a->flags);
	wr_zero(&wr, HEADER_BYTES - 4 - wr_len(&wr));
	wr_init(&wr, header, 4);
	wr_u32(&wr, crc(header + 4, HEADER_BYTES - 4));
}

/* A text of exactly @len bytes with its NUL. */
static void text_make(const char *id, unsigned int nr, size_t len)
{
	int n = snprintf(text, sizeof(text), "vg {\nid = \"%s\"\nseqno = %u\n}\n#", id, nr);

	CM_ASSERT(n > 0 && (size_t)n < len && len <= sizeof(text));
	for (size_t i = (size_t)n; i < len; i++)
		text[i] = (char)('a' + i % 23);
	text[len - 1] = 0;
	text_len = len;
}

/* Put the text into the area at @at, from @a->off on, round its end. */
static void area_write(struct image *im, uint64_t at, const struct area *a)
{
	uint64_t to = a->off;

	for (size_t i = 0; i < text_len && to; i++, to++) {
		if (to == AREA_BYTES)
			to = HEADER_BYTES;
		im->bytes[at + to] = (uint8_t)text[i];
	}
	header_write(im, at, a, crc((uint8_t *)text, text_len) + a->crc_error);
}

static void image_store(struct image *im, size_t len)
{
	FILE *file = fopen(im->path, "we");

	CM_ASSERT(file && fwrite(im->bytes, 1, len, file) == len && !fclose(file));
}

static struct image *image_new(const char *id)
{
	static const struct image empty = { .path = "/tmp/cm-pv-XXXXXX" };
	struct image *im = malloc(sizeof(*im));
	int fd;

	CM_ASSERT(im);
	*im = empty;
	fd = mkstemp(im->path);
	CM_ASSERT(fd >= 0 && !close(fd));
	label_write(im, id, AREA_1, 0);
	return im;
}

static void image_free(struct image *im)
{
	(void)unlink(im->path);
	free(im);
}

#define AREA(at, text_off, bytes) \
	{ .start = (at), .len = AREA_BYTES, .off = (text_off), .text_len = (bytes), .version = 1 }
#define ID_1 "6Y0eU8XFOstHX2SBaCMiXGEZys3dCb81"
#define ID_2 "6Y0eU8XFOstHX2SBaCMiXGEZys3dCb82"

/* What vgtext_read() makes of up to two images; the text found must be the one in `text`. */
static int look(const struct image *one, const struct image *two)
{
	struct vgtext_pv pv[] = { { .uuid = PV_UUID("1"), .path = one->path },
				  { .uuid = PV_UUID("2"), .path = "[unknown]" } };
	struct vgtext_pvs pvs = { .count = 2, .pv = pv };
	char *got = NULL;
	int r;

	if (two)
		pv[1].path = two->path;
	seqno = 0;
	err.text[0] = 0;
	r = vgtext_read(&pvs, "vg", VG_UUID, &got, &seqno, &err);
	if (r)
		OK(!got && *err.text, "refused: %s", err.text);
	else
		IS_STR(got, text, "the text, seqno %u", (unsigned int)seqno);
	free(got);
	return r;
}

static void good(void)
{
	struct image *im = image_new(ID_1);
	struct area a = AREA(AREA_1, 512, 3000);

	text_make(VG_UUID, 7, 3000);
	area_write(im, AREA_1, &a);
	image_store(im, IMAGE_BYTES);
	OK(!look(im, NULL) && seqno == 7, "one area");
	for (unsigned int bytes = 7679; bytes <= 7680; bytes++) {
		a = (struct area)AREA(AREA_1, 7680, bytes);
		text_make(VG_UUID, bytes, bytes);
		area_write(im, AREA_1, &a);
		image_store(im, IMAGE_BYTES);
		OK(!look(im, NULL) && seqno == bytes, "it wraps, and fills the area but for %u",
		   7680 - bytes);
	}
	a = (struct area)AREA(AREA_1, 8192 - 1000, 1000);
	text_make(VG_UUID, 8, 1000);
	area_write(im, AREA_1, &a);
	image_store(im, IMAGE_BYTES);
	OK(!look(im, NULL) && seqno == 8, "it ends with the area");
	image_free(im);
}

static void two_areas(void)
{
	struct image *im = image_new(ID_1);
	struct area old = AREA(AREA_1, 512, 900), new = AREA(AREA_2, 1024, 900);

	label_write(im, ID_1, AREA_1, AREA_2);
	text_make(VG_UUID, 9, 900);
	area_write(im, AREA_1, &old);
	text_make(VG_UUID, 10, 900);
	area_write(im, AREA_2, &new);
	image_store(im, IMAGE_BYTES);
	OK(!look(im, NULL) && seqno == 10, "the second is newer");
	text_make(VG_UUID, 11, 900);
	area_write(im, AREA_1, &old);
	image_store(im, IMAGE_BYTES);
	OK(!look(im, NULL) && seqno == 11, "the first is newer");
	new.crc_error = 1;
	text_make(VG_UUID, 12, 900);
	area_write(im, AREA_2, &new);
	image_store(im, IMAGE_BYTES);
	text_make(VG_UUID, 11, 900);
	OK(!look(im, NULL) && seqno == 11, "a newer one that is torn does not count");
	image_free(im);
}

static void two_devices(void)
{
	struct image *one = image_new(ID_1), *two = image_new(ID_2);
	struct area a = AREA(AREA_1, 512, 900);

	text_make(VG_UUID, 3, 900);
	area_write(one, AREA_1, &a);
	image_store(one, IMAGE_BYTES);
	image_store(two, IMAGE_BYTES);
	IS_INT(look(one, two), 0, "the second has an empty area, which is broken");
	text_make(VG_UUID, 4, 900);
	area_write(two, AREA_1, &a);
	image_store(two, IMAGE_BYTES);
	OK(!look(one, two) && seqno == 4, "the second is newer");
	(void)unlink(one->path);
	OK(!look(one, two) && seqno == 4, "the first is not there");
	(void)unlink(two->path);
	IS_INT(look(one, two), -ENODEV, "none is there");
	image_store(one, IMAGE_BYTES);
	label_write(two, ID_1, AREA_1, 0);
	image_store(two, IMAGE_BYTES);
	text_make(VG_UUID, 3, 900);
	OK(!look(one, two) && seqno == 3, "the second is another PV than it was");
	image_free(one);
	image_free(two);
}

/* One area that is wrong in one way. */
static void refused(const char *what, int want, const char *id, const struct area *a)
{
	struct image *im = image_new(ID_1);

	text_make(id, 5, 900);
	area_write(im, AREA_1, a);
	image_store(im, IMAGE_BYTES);
	IS_INT(look(im, NULL), want, "%s", what);
	image_free(im);
}

static void bad_headers(void)
{
	static const struct {
		const char *what;
		int want;
		struct area area;
	} bad[] = {
		{ "a text that is not what its checksum says", CM_E_LVM_TEXT_CSUM,
		  { AREA_1, AREA_BYTES, 512, 900, 1, 0, 1 } },
		{ "version 2", CM_E_LVM_AREA_KIND, { AREA_1, AREA_BYTES, 512, 900, 2, 0, 0 } },
		{ "an ignored area", CM_E_LVM_NO_TEXT, { AREA_1, AREA_BYTES, 512, 900, 1, 1, 0 } },
		{ "no text yet", CM_E_LVM_NO_TEXT, { AREA_1, AREA_BYTES, 0, 0, 1, 0, 0 } },
		{ "the header of another place", CM_E_LVM_AREA,
		  { AREA_2, AREA_BYTES, 512, 900, 1, 0, 0 } },
		{ "an area without room", CM_E_LVM_AREA, { AREA_1, 512, 512, 900, 1, 0, 0 } },
		{ "an area one byte longer than the device", CM_E_LVM_AREA,
		  { AREA_1, IMAGE_BYTES - AREA_1 + 1, 512, 900, 1, 0, 0 } },
		{ "one of 2^64 - 4096 bytes", CM_E_LVM_AREA,
		  { AREA_1, -4096ull, 512, 900, 1, 0, 0 } },
		{ "a text longer than the area", CM_E_LVM_TEXT_SIZE,
		  { AREA_1, AREA_BYTES, 512, AREA_BYTES - 511, 1, 0, 0 } },
		{ "a text of 2^64 - 1 bytes", CM_E_LVM_TEXT_SIZE,
		  { AREA_1, AREA_BYTES, 512, -1ull, 1, 0, 0 } },
		{ "an empty text", CM_E_LVM_TEXT_SIZE, { AREA_1, AREA_BYTES, 512, 0, 1, 0, 0 } },
		{ "a text in the header", CM_E_LVM_TEXT_SIZE,
		  { AREA_1, AREA_BYTES, 511, 900, 1, 0, 0 } },
		{ "a text behind the area", CM_E_LVM_TEXT_SIZE,
		  { AREA_1, 4096, 4096, 900, 1, 0, 0 } },
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(bad); i++)
		refused(bad[i].what, bad[i].want, VG_UUID, &bad[i].area);
}

static void bad_texts(void)
{
	struct image *im = image_new(ID_1);
	struct area a = AREA(AREA_1, 7680, 900);

	refused("the id of another VG", CM_E_LVM_OTHER_VG, OTHER_UUID, &a);
	refused("no id", CM_E_LVM_TEXT, "", &a);
	text_make(VG_UUID, 6, 900);
	text[1] = 'h';
	area_write(im, AREA_1, &a);
	image_store(im, IMAGE_BYTES);
	IS_INT(look(im, NULL), CM_E_LVM_OTHER_VG, "the name of another VG");
	text[3] = '}';
	area_write(im, AREA_1, &a);
	image_store(im, IMAGE_BYTES);
	IS_INT(look(im, NULL), CM_E_LVM_TEXT, "no metadata");
	text_make(VG_UUID, 6, 900);
	area_write(im, AREA_1, &a);
	im->bytes[AREA_1 + HEADER_BYTES] ^= 1;
	image_store(im, IMAGE_BYTES);
	IS_INT(look(im, NULL), CM_E_LVM_TEXT_CSUM, "torn where it wraps");
	im->bytes[AREA_1 + 4] ^= 1;
	image_store(im, IMAGE_BYTES);
	IS_INT(look(im, NULL), CM_E_LVM_AREA_CSUM, "a torn header");
	image_free(im);
}

/* Files that end too early, and labels that lead nowhere. */
static void bad_devices(void)
{
	struct image *im = image_new(ID_1);
	struct area a = AREA(AREA_1, 512, 900);
	struct pvdev_area area[PVDEV_AREAS_MAX];
	uint32_t count = 9;

	text_make(VG_UUID, 6, 900);
	area_write(im, AREA_1, &a);
	image_store(im, AREA_1 + AREA_BYTES);
	IS_INT(look(im, NULL), 0, "a device that ends with its area");
	image_store(im, AREA_1 + AREA_BYTES - 1);
	IS_INT(look(im, NULL), CM_E_LVM_AREA, "one byte is missing");
	image_store(im, AREA_1 + 511);
	IS_INT(look(im, NULL), CM_E_LVM_AREA, "half a header");
	image_store(im, 4095);
	IS_INT(look(im, NULL), -ENODATA, "half a label");
	label_write(im, ID_1, -512ull, 0);
	image_store(im, IMAGE_BYTES);
	IS_INT(look(im, NULL), CM_E_LVM_AREA, "an area at the end of the world");
	label_write(im, ID_1, 0, 0);
	image_store(im, IMAGE_BYTES);
	IS_INT(look(im, NULL), CM_E_LVM_NO_TEXT, "a PV without metadata areas");
	OK(!pvdev_label_areas(im->bytes, area, &count) && !count, "its label says so");
	memset(im->bytes + 512 + 72, 1, 512 - 72);
	image_store(im, IMAGE_BYTES);
	IS_INT(look(im, NULL), CM_E_LVM_LABEL, "a list of areas without an end");
	im->bytes[512 + 20] = 480 & 0xff;
	im->bytes[512 + 21] = 480 >> 8;
	IS_INT(pvdev_label_areas(im->bytes, area, &count), -EBADMSG, "one behind its sector");
	image_free(im);
}

#define PV(nr, path) "pv" nr " {\nid = \"" PV_UUID(nr) "\"\ndevice = \"" path "\"\n" \
	"pe_start = 2048\npe_count = 63\n}\n"
#define LV(name, id, segment) name " {\nid = \"" PV_UUID(id) "\"\nsegment_count = 1\n" \
	"segment1 {\nstart_extent = 0\nextent_count = 4\n" segment "}\n}\n"
#define LEG(pv) "type = \"striped\"\nstripe_count = 1\nstripes = [\"pv" pv "\", 0]\n"
#define VG(pvs) "vg {\nid = \"" VG_UUID "\"\nseqno = 1\nextent_size = 8192\n" \
	"physical_volumes {\n" pvs "}\nlogical_volumes {\n" \
	LV("m", "a", "type = \"mirror\"\nmirror_count = 2\nmirror_log = \"l\"\n" \
	   "region_size = 1024\nmirrors = [\"a\", 0, \"b\", 0]\n") \
	LV("a", "b", LEG("1")) LV("b", "c", LEG("2")) LV("l", "d", LEG("3")) "}\n}\n"

static void places(void)
{
	static const char there[] = VG(PV("1", "/dev/x") PV("2", "/dev/y") PV("3", "/dev/z"));
	static const char here[] = VG(PV("3", "/dev/c") PV("2", "[unknown]") PV("1", "/dev/a"));
	static const char less[] = VG(PV("1", "/dev/a") PV("3", "/dev/c"));
	struct vgtext_pvs *pvs;
	struct mir *mir, *plain;

	CM_ASSERT(!mir_from_text(there, "vg", "m", &mir, &err));
	OK(!vgtext_pvs_from_text(here, "vg", &pvs, &err) && pvs->count == 3, "this node's list");
	OK(!vgtext_place(mir, pvs, &err), "found by uuid");
	vgtext_pvs_free(pvs);
	IS_STR(mir->leg[0].seg->area->pv_device, "/dev/a", "a leg");
	IS_STR(mir->log.seg->area->pv_device, "/dev/c", "the log");
	OK(!mir->leg[0].seg->area->is_missing && !mir->log.seg->area->is_missing, "both are here");
	OK(mir->leg[1].seg->area->is_missing, "one is missing here");
	OK(!vgtext_pvs_from_text(less, "vg", &pvs, &err), "a list of two");
	CM_ASSERT(!mir_any_from_text(there, "vg", "a", &plain, &err));
	OK(!vgtext_place(plain, pvs, &err), "an LV that is no mirror");
	IS_STR(plain->self.seg->area->pv_device, "/dev/a", "on this node's device");
	mir_free(plain);
	IS_INT(vgtext_place(mir, pvs, &err), -ENODEV, "the third is unknown");
	OK(strstr(err.text, PV_UUID("2")) != NULL, "by name: %s", err.text);
	vgtext_pvs_free(pvs);
	mir_free(mir);
	IS_INT(vgtext_pvs_from_text(here, "v", &pvs, &err), -ENOENT, "another VG");
	IS_INT(vgtext_pvs_from_text("vg {\n", "vg", &pvs, &err), -EBADMSG, "half a text");
	IS_INT(vgtext_pvs_from_text("vg {\n}\n", "vg", &pvs, &err), -EBADMSG, "no list");
	IS_INT(vgtext_pvs_from_text("vg { physical_volumes { pv0 { id = \"x\" } } }", "vg", &pvs,
				    &err), -EBADMSG, "a PV without a uuid");
}

int main(void)
{
	good();
	two_areas();
	two_devices();
	bad_headers();
	bad_texts();
	bad_devices();
	places();
	return tap_done();
}
