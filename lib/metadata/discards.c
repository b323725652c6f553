/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/discards.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <linux/fs.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <unistd.h>

#include "lib/device/pvdev.h"
#include "lib/metadata/free_extents.h"

#define RANGES_PER_TAG	40U	/* a tag has up to 1,024 characters */
#define TAGS_AT_ONCE	40U

struct command {
	FILE *out;
	char *words;
	size_t size;
	uint32_t tag_count, range_count;
};

static bool command_begin(struct command *command, const char *vg)
{
	*command = (struct command){ .out = NULL };
	command->out = open_memstream(&command->words, &command->size);
	return command->out && fprintf(command->out, "vgchange\t%s", vg);
}

static char *command_end(struct command *command)
{
	if (!fclose(command->out) && command->tag_count)
		return command->words;
	free(command->words);
	return NULL;
}

static void ranges_add(struct command *command, const struct mir_sub *sub,
		       const struct vgtext_pv *pv, uint64_t extent_sect)
{
	for_each_sub_area(area, sub) {
		if (strcmp(area->pv_uuid, pv->uuid) != 0)
			continue;
		if (!(command->range_count++ % RANGES_PER_TAG) && ++command->tag_count)
			(void)fprintf(command->out, "\t--addtag=" DISCARD_TAG "%s", pv->uuid);
		(void)fprintf(command->out, ":%" PRIu64 "+%" PRIu64,
			      (area->off_sect - pv->start_sect) / extent_sect,
			      seg->len_sect / seg->area_count / extent_sect);
	}
}

char *discards_command(const struct mir *mir, const struct vgtext_pvs *pvs, bool only_absent)
{
	struct command command;

	if (!command_begin(&command, mir->vg_name))
		return NULL;
	for (const struct vgtext_pv *pv = pvs->pv; pv < pvs->pv + pvs->count; pv++) {
		bool is_due = !only_absent || vgtext_pv_is_absent(pv);

		command.range_count = 0;
		if (is_due && mir->is_plain)
			ranges_add(&command, &mir->self, pv, pvs->extent_sect);
		for (uint32_t i = 0; is_due && i < mir_sub_count(mir); i++)
			ranges_add(&command, mir_sub_at(mir, i), pv, pvs->extent_sect);
		/* LVM's lvremove leaves a mirrored store to clvmd. */
		for (uint32_t i = 0; i < mir->snapshot_count; i++)
			for_each_store_sub(sub, &mir->snapshot[i])
				if (is_due || mir->snapshot[i].mirror)
					ranges_add(&command, sub, pv, pvs->extent_sect);
	}
	return command_end(&command);
}

/* *@pv is NULL if the PV has left the VG. */
static bool tag_is_due(const struct dm_config_value *tag, const struct vgtext_pvs *pvs,
		       const struct vgtext_pv **pv)
{
	const size_t len = strlen(DISCARD_TAG);

	if (tag->type != DM_CFG_STRING || strncmp(tag->v.str, DISCARD_TAG, len) != 0)
		return false;
	for (*pv = pvs->pv; *pv < pvs->pv + pvs->count; (*pv)++)
		if (!strncmp(tag->v.str + len, (*pv)->uuid, strlen((*pv)->uuid)))
			return !vgtext_pv_is_absent(*pv);
	*pv = NULL;
	return true;
}

bool discards_are_due(const struct vg_model *model)
{
	const struct vgtext_pv *pv;

	for (const struct dm_config_value *v = mir_src_list(model->src.vg, "tags"); v; v = v->next)
		if (tag_is_due(v, model->pvs, &pv))
			return true;
	return false;
}

static bool range_discard(int fd, const struct vgtext_pv *pv, uint64_t extent_sect,
			  const struct bits *free_map, struct extent_range range)
{
	for (uint64_t at = (uint64_t)range.start, end; at < (uint64_t)range.end; at = end) {
		bool is_free = bits_test(free_map, at);
		uint64_t bytes[2] = { (pv->start_sect + at * extent_sect) * 512 };

		end = is_free ? bits_next_zero(free_map, at) : bits_next_set(free_map, at);
		end = MIN(end, (uint64_t)range.end);
		bytes[1] = (end - at) * extent_sect * 512;
		if (is_free && ioctl(fd, BLKDISCARD, bytes))
			return errno == EOPNOTSUPP;
	}
	return true;
}

static bool tag_settle(const struct mir_src *src, const struct vgtext_pv *pv, const char *tag)
{
	const struct dm_config_node *node = mir_src_pv(src, pv->uuid);
	struct cm_errmsg ignored;
	struct bits free_map;
	bool is_done;
	int fd;

	if (!node || free_extents_map(src, node, &free_map))
		return false;
	fd = pvdev_open_with(pv->path, pv->uuid, O_WRONLY, &ignored);
	/* A power cut must not bring back the LV that had these extents. */
	is_done = fd >= 0 && !fsync(fd);
	for (const char *at = strchr(tag, ':'); is_done && at; at = strchr(at + 1, ':'))
		is_done = range_discard(fd, pv, src->extent_sect, &free_map,
					extent_range_parse(at + 1, (int64_t)free_map.count));
	is_done = is_done && !fsync(fd);
	if (fd >= 0)
		(void)close(fd);
	bits_free(&free_map);
	return is_done;
}

char *discards_issue(const char *text, const char *vg, const struct vgtext_pvs *pvs)
{
	struct cm_errmsg err;
	struct vg_model *model = strstr(text, DISCARD_TAG) ? vg_model_parse(text, vg, &err) : NULL;
	const struct vgtext_pv *pv;
	struct command command;

	if (!model || !command_begin(&command, vg)) {
		vg_model_free(model);
		return NULL;
	}
	for (const struct dm_config_value *v = mir_src_list(model->src.vg, "tags"); v; v = v->next)
		if (tag_is_due(v, pvs ?: model->pvs, &pv) &&
		    (!pv || tag_settle(&model->src, pv, v->v.str)) &&
		    command.tag_count++ < TAGS_AT_ONCE)
			(void)fprintf(command.out, "\t--deltag=%s", v->v.str);
	vg_model_free(model);
	return command_end(&command);
}
