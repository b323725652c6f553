/* SPDX-License-Identifier: GPL-2.0-only */
#include "test/unit/small_vg.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include <libdevmapper.h>

#include "base/assert.h"

#define ID "id = \"%c00000-0000-0000-0000-0000-0000-000000\"\n"

const char *small_pv_path[SMALL_PVS_MAX] = { "/pv0", "/pv1", "/pv2", "/pv3", "/pv4", "/pv5" };

/* ---- pictures ---- */

struct small_vg small_vg_parse(const char *picture, int log_extents)
{
	struct small_vg vg = { .log_extents = log_extents };

	while (*picture) {
		struct small_pv *pv = &vg.pv[vg.pv_count++];
		size_t len;

		for (; *picture != ':'; picture++) {
			pv->is_offline |= *picture == '-';
			pv->is_closed |= *picture == '!';
			if (isalpha(*picture))
				*(isupper(*picture) ? &pv->domain : &pv->array) = *picture;
		}
		len = strcspn(++picture, " ");
		CM_ASSERT(len <= SMALL_EXTENTS_MAX && vg.pv_count <= SMALL_PVS_MAX);
		memcpy(pv->extent, picture, len);
		picture += len + (picture[len] == ' ');
	}
	return vg;
}

void small_vg_print(const struct small_vg *vg, FILE *out)
{
	for_each_small_pv(pv, vg)
		(void)fprintf(out, "%s%.1s%.1s%s%s:%s", pv == vg->pv ? "" : " ", &pv->domain,
			      &pv->array, pv->is_offline ? "-" : "", pv->is_closed ? "!" : "",
			      pv->extent);
}

int small_pv_count(const struct small_pv *pv, char owner)
{
	int count = 0;

	for (const char *extent = pv->extent; *extent; extent++)
		count += *extent == owner;
	return count;
}

int small_vg_count(const struct small_vg *vg, char owner)
{
	int count = 0;

	for_each_small_pv(pv, vg)
		count += small_pv_count(pv, owner);
	return count;
}

static int owner_count(const struct small_vg *vg, char first)
{
	int count = 0;

	while (small_vg_count(vg, (char)(first + count)))
		count++;
	return count;
}

int small_vg_legs(const struct small_vg *vg)
{
	return owner_count(vg, '0');
}

int small_vg_logs(const struct small_vg *vg)
{
	return owner_count(vg, 'a');
}

bool small_pvs_are_shared(const struct small_pv *one, const struct small_pv *other, bool by_array)
{
	return one == other || (one->domain && one->domain == other->domain) ||
	       (by_array && one->array && one->array == other->array);
}

/* ---- writing the metadata ---- */

/* An LV with @tags is visible. */
static void lv_begin(FILE *out, const char *name, char id, const char *tags)
{
	(void)fprintf(out, "%s {\n" ID "status = [\"READ\", \"WRITE\"%s]\nflags = []\n", name, id,
		      tags ? ", \"VISIBLE\"" : "");
	if (tags && *tags)
		(void)fprintf(out, "tags = [%s]\n", tags);
}

static int run_count(const struct small_vg *vg, char owner)
{
	int count = 0;

	for_each_small_pv(pv, vg)
		for (const char *extent = pv->extent; *extent; extent++)
			count += extent[0] == owner && extent[1] != owner;
	return count;
}

static void linear_write(FILE *out, const struct small_vg *vg, const char *name, char owner,
			 const char *tags)
{
	size_t done = 0, segments = 0;

	lv_begin(out, name, owner, tags);
	(void)fprintf(out, "segment_count = %d\n", run_count(vg, owner));
	for_each_small_pv(pv, vg) {
		for (const char *at = pv->extent; (at = strchr(at, owner));) {
			size_t len = strspn(at, (char[]){ owner, '\0' });

			(void)fprintf(out, "segment%zu {\nstart_extent = %zu\nextent_count = %zu\n"
				      "type = \"striped\"\nstripe_count = 1\n"
				      "stripes = [\"pv%td\", %td]\n}\n", ++segments, done, len,
				      pv - vg->pv, at - pv->extent);
			done += len;
			at += len;
		}
	}
	(void)fputs("}\n", out);
}

/* Writes the LV of the owners from @first on: "m", which has @tags, or else its log. */
static void images_write(FILE *out, const struct small_vg *vg, char first, const char *tags)
{
	const char *name = tags ? "m" : "m_mlog";
	int count = owner_count(vg, first);

	if (count == 1)
		linear_write(out, vg, name, first, tags);
	if (count <= 1)
		return;
	lv_begin(out, name, tags ? 'M' : 'L', tags);
	(void)fprintf(out, "segment_count = 1\nsegment1 {\nstart_extent = 0\nextent_count = %d\n"
		      "type = \"mirror\"\nmirror_count = %d\n%sregion_size = %d\nmirrors = [",
		      small_vg_count(vg, first), count,
		      tags && small_vg_logs(vg) ? "mirror_log = \"m_mlog\"\n" : "",
		      SMALL_REGION_SECT);
	for (int i = 0; i < count; i++)
		(void)fprintf(out, "\"%s_mimage_%d\", 0%s", name, i,
			      i + 1 < count ? ", " : "]\n}\n}\n");
	for (int i = 0; i < count; i++) {
		char image[32];

		(void)snprintf(image, sizeof(image), "%s_mimage_%d", name, i);
		linear_write(out, vg, image, (char)(first + i), NULL);
	}
}

static void pv_write(FILE *out, const struct small_pv *pv, int nr)
{
	(void)fprintf(out, "pv%d {\n" ID "device = \"%s\"\nstatus = [%s]\nflags = []\n"
		      "tags = [\"site%.1s\"%s]\ndev_size = 32768\npe_start = 8192\n"
		      "pe_count = %zu\n}\n", nr, 'A' + nr, small_pv_path[nr],
		      pv->is_closed ? "" : "\"ALLOCATABLE\"", &pv->domain,
		      pv->is_offline ? ", \"cmirror_offline\"" : "", strlen(pv->extent));
}

char *small_vg_text(const struct small_vg *vg, const char *tags)
{
	char *text;
	size_t size;
	FILE *out = open_memstream(&text, &size);

	CM_ASSERT(out);
	(void)fprintf(out, "v {\n" ID "seqno = 1\nformat = \"lvm2\"\n"
		      "status = [\"RESIZEABLE\", \"READ\", \"WRITE\"]\nflags = []\n"
		      "tags = [\"test\"", 'V');
	for_each_small_pv(pv, vg)
		if (pv->domain)
			(void)fprintf(out, ", \"cmirror_domain=site%c\"", pv->domain);
	/* The smallest log has 268 KiB. */
	(void)fprintf(out, "]\nextent_size = %d\nmax_lv = 0\nmax_pv = 0\nmetadata_copies = 0\n"
		      "physical_volumes {\n", 2048 >> vg->log_extents);
	for (int nr = 0; nr < vg->pv_count; nr++)
		pv_write(out, &vg->pv[nr], nr);
	(void)fputs("}\nlogical_volumes {\n", out);
	if (small_vg_count(vg, 'x'))
		linear_write(out, vg, "other", 'x', "");
	images_write(out, vg, '0', tags);
	images_write(out, vg, 'a', NULL);
	(void)fputs("}\n}\ncontents = \"Text Format Volume Group\"\nversion = 1\n"
		    "description = \"\"\ncreation_host = \"test\"\ncreation_time = 1\n", out);
	CM_ASSERT(!fclose(out));
	return text;
}

/* ---- reading it, without the parser that is under test ---- */

static const struct dm_config_value *values_of(const struct dm_config_node *lv, const char *path)
{
	const struct dm_config_node *node = lv ? dm_config_find_node(lv->child, path) : NULL;

	return node ? node->v : NULL;
}

/* Returns the position of @name among the images of @mirror, or -1. */
static int image_index(const struct dm_config_node *mirror, const char *name)
{
	const struct dm_config_value *image = values_of(mirror, "segment1/mirrors");

	for (int index = 0; image; image = image->next->next, index++)
		if (!strcmp(image->v.str, name))
			return index;
	return -1;
}

static char owner_of(const struct dm_config_node *lvs, const char *name)
{
	int leg = image_index(dm_config_find_node(lvs, "m"), name);
	int copy = image_index(dm_config_find_node(lvs, "m_mlog"), name);

	if (leg >= 0 || !strcmp(name, "m"))
		return (char)('0' + (leg < 0 ? 0 : leg));
	if (copy >= 0 || !strcmp(name, "m_mlog"))
		return (char)('a' + (copy < 0 ? 0 : copy));
	return 'x';
}

static bool segment_read(struct small_vg *vg, const struct dm_config_node *segment, char owner)
{
	const struct dm_config_value *stripe = values_of(segment, "stripes");

	for (; stripe; stripe = stripe->next->next, owner++) {
		char *extent = vg->pv[stripe->v.str[2] - '0'].extent;
		size_t start = (size_t)stripe->next->v.i;
		size_t len = (size_t)(values_of(segment, "extent_count")->v.i /
				      values_of(segment, "stripe_count")->v.i);

		if (start > strlen(extent) || strspn(extent + start, ".") < len)
			return false;
		memset(extent + start, owner, len);
	}
	return true;
}

bool small_vg_read(struct small_vg *vg, const char *text)
{
	struct dm_config_tree *tree = dm_config_from_string(text);
	const struct dm_config_node *lvs;
	bool is_sound = true;

	CM_ASSERT(tree);
	lvs = dm_config_find_node(tree->root, "v/logical_volumes");
	for_each_small_pv(pv, vg)
		memset(pv->extent, '.', strlen(pv->extent));
	for (const struct dm_config_node *lv = lvs ? lvs->child : NULL; lv; lv = lv->sib)
		for (const struct dm_config_node *segment = lv->child; segment;
		     segment = segment->sib)
			if (segment->child)
				is_sound &= segment_read(vg, segment,
							 owner_of(lvs->child, lv->key));
	dm_config_destroy(tree);
	return is_sound;
}

/* ---- chance ---- */

static bool one_in(uint64_t *state, int count)
{
	return random_between(state, 1, count) == 1;
}

static void extents_randomize(struct small_pv *pv, uint64_t *state, int log_extents)
{
	int count = one_in(state, 6) ? log_extents : random_between(state, 2, SMALL_EXTENTS_MAX);

	memset(pv->extent, one_in(state, 12) ? 'x' : '.', (size_t)count);
	for (int areas = random_between(state, 0, count / 4); areas; areas--) {
		int start = random_between(state, 0, count - 2);

		memset(pv->extent + start, 'x', (size_t)random_between(state, 1, 2));
	}
}

struct small_vg small_vg_random(uint64_t *state, int pv_count)
{
	struct small_vg vg = { .pv_count = pv_count, .log_extents = 1 };
	enum { BY_PV, BY_DOMAIN, BY_ARRAY } grouping = random_between(state, BY_PV, BY_ARRAY);

	if (one_in(state, 3))
		vg.log_extents = random_between(state, 2, 3);
	for_each_small_pv(pv, &vg) {
		extents_randomize(pv, state, vg.log_extents);
		if (grouping == BY_DOMAIN && !one_in(state, 5))
			pv->domain = (char)random_between(state, 'A', 'C');
		if (grouping == BY_ARRAY && !one_in(state, 5))
			pv->array = (char)random_between(state, 'p', 'r');
		pv->is_closed = one_in(state, 16);
		/* The first PV holds the metadata. */
		pv->is_offline = pv != vg.pv && one_in(state, 12);
	}
	return vg;
}

static bool is_near_other_leg(const struct small_vg *vg, const struct small_pv *pv, char leg)
{
	for_each_small_pv(other, vg)
		for (const char *extent = other->extent; *extent; extent++)
			if (isdigit(*extent) && *extent != leg &&
			    small_pvs_are_shared(pv, other, false))
				return true;
	return false;
}

/* The legs are on PVs that are in service, so the mirror is healthy. */
static bool leg_add(struct small_vg *vg, uint64_t *state, char leg, int extents)
{
	for (int tries = 0; extents && tries < SMALL_PVS_MAX; tries++) {
		struct small_pv *pv = &vg->pv[random_between(state, 0, vg->pv_count - 1)];

		if (pv->is_offline || is_near_other_leg(vg, pv, leg))
			continue;
		for (char *extent; extents && (extent = strchr(pv->extent, '.')); extents--)
			*extent = leg;
	}
	return !extents;
}

/* It goes beside @leg, or with 0 to any PV. */
static bool log_add(struct small_vg *vg, uint64_t *state, char log, char leg)
{
	int first = random_between(state, 0, vg->pv_count - 1);

	for (int i = 0; i < vg->pv_count; i++) {
		struct small_pv *pv = &vg->pv[(first + i) % vg->pv_count];
		char *room = strstr(pv->extent, &"..."[3 - vg->log_extents]);

		if (room && !pv->is_offline && strchr(pv->extent, leg)) {
			memset(room, log, (size_t)vg->log_extents);
			return true;
		}
	}
	return false;
}

bool small_vg_add_random_lv(struct small_vg *vg, uint64_t *state, int legs, int extents, int logs)
{
	for (int i = 0; i < legs; i++)
		if (!leg_add(vg, state, (char)('0' + i), extents))
			return false;
	for (int i = 0; i < logs; i++)
		if (!log_add(vg, state, (char)('a' + i), (char)(logs > 1 ? '0' + i : 0)))
			return false;
	return true;
}
