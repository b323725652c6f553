/* SPDX-License-Identifier: GPL-2.0-only */
/* mir_line.c - table lines: build and read back. */
#include "lib/mirror/mir_line.h"

#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/mirror/mir_legs.h"

struct line {
	char *at, *end;
	bool is_full;
};

static CM_PRINTF(2, 3) void line_add(struct line *line, const char *fmt, ...)
{
	size_t room = (size_t)(line->end - line->at);
	va_list args;
	int n;

	va_start(args, fmt);
	n = vsnprintf(line->at, room, fmt, args);
	va_end(args);
	if (n < 0 || (size_t)n >= room)
		line->is_full = true;
	else
		line->at += n;
}

static void log_add(struct line *line, const struct mir_live *live)
{
	const char *kind = live->has_log ? "disk" : "core";
	char legs[KABI_LEGS_BYTES];
	uint32_t words = 4u + live->has_log + live->is_nosync + kabi_legs_print(&live->legs, legs);

	if (live->client == MIR_CLIENT_MODULE)
		line_add(line, "cmirror-%s %u %s", kind, words, live->log_uuid);
	else
		line_add(line, "userspace %u %s integrated_flush clustered-%s", words + 2,
			 live->log_uuid, kind);
	if (live->has_log)
		line_add(line, " %u:%u", live->log.major, live->log.minor);
	line_add(line, " %u%s gen=%u legs=%016" PRIx64 " %s", live->region_size_sect,
		 live->is_nosync ? " nosync" : "", live->gen, live->legs_hash, legs);
}

static bool is_write_only(const struct mir_live *live, uint32_t nr)
{
	return live->legs.layout.write_only & leg_bit(nr);
}

void mir_line_print(const struct mir_live *live, char out[MIR_LINE_BYTES])
{
	struct line line = { .at = out, .end = out + MIR_LINE_BYTES };

	log_add(&line, live);
	line_add(&line, " %u", live->entry_count);
	for (uint32_t i = 0; i < live->entry_count; i++) {
		uint32_t nr = live->entry_leg[i];
		struct mir_dev dev = is_write_only(live, nr) ? live->write_only[nr] : live->leg[nr];

		line_add(&line, " %u:%u 0", dev.major, dev.minor);
	}
	line_add(&line, " 1 handle_errors");
	CM_ASSERT(!line.is_full);
}

void mir_live_set_layout(struct mir_live *live, struct leg_layout layout)
{
	uint32_t all = leg_bit(live->leg_count) - 1;

	if (layout.legs == all && !layout.source && !layout.write_only)
		layout.legs = 0;
	live->legs.layout = layout;
	live->entry_count = 0;
	if (layout.legs)
		live->entry_leg[live->entry_count++] = layout.source;
	for_each_leg(nr, layout.legs ? layout.legs & ~leg_bit(layout.source) : all)
		live->entry_leg[live->entry_count++] = nr;
	if (layout.legs && live->entry_count == 1)	/* dm-mirror needs two */
		live->entry_leg[live->entry_count++] = layout.source;
}

static void copies_list(struct mir_live *live)
{
	live->log_count = live->legs.set.logs ? 0 : live->has_log;
	for_each_leg(nr, live->legs.set.logs)
		live->log_copy[live->log_count++] = mir_live_log_of(live, nr);
}

void mir_live_describe(const struct mir *mir, const struct mir_devs *devs, enum mir_client client,
		       struct mir_live *live)
{
	struct mir_legs legs;

	*live = (struct mir_live){
		.is_ours = true, .client = client, .has_log = mir->has_log, .log = devs->log,
		.leg_count = mir->leg_count, .region_size_sect = mir->region_size_sect,
		.is_nosync = !mir->has_log && mir->is_synced, .legs_hash = mir_legs_hash(mir),
	};
	(void)snprintf(live->log_uuid, sizeof(live->log_uuid), "%s", mir->log_uuid);
	memcpy(live->leg, devs->leg, sizeof(live->leg));
	mir_legs_get(mir, &legs);
	live->gen = LEG_TABLE_GEN;
	live->legs.set = legs.set;
	for_each_leg(nr, legs.set.logs) {
		struct mir_dev dev = devs->log_copy[legs.copy[nr]];

		live->legs.log[nr] = (struct kabi_dev){ dev.major, dev.minor };
	}
	copies_list(live);
	mir_live_set_layout(live, live->legs.layout);
}

const char *mir_seg_target(const struct mir_seg *seg)
{
	return seg->area_count == 1 ? "linear" : "striped";
}

int mir_seg_line_build(const struct mir_seg *seg, const struct mir_dev *dev, char *out, size_t size)
{
	struct line line = { .at = out, .end = out + size };

	if (seg->area_count > 1)
		line_add(&line, "%u %u ", seg->area_count, seg->stripe_sect);
	for (uint32_t i = 0; i < seg->area_count; i++)
		line_add(&line, "%s%u:%u %" PRIu64, i ? " " : "", dev[i].major, dev[i].minor,
			 seg->area[i].off_sect);
	return line.is_full ? -ENOSPC : 0;
}

/* ---- reading ---- */

static const char *word_next(char **at)
{
	char *word = strtok_r(NULL, " ", at);

	return word ? word : "";
}

static bool dev_parse(const char *word, struct mir_dev *dev)
{
	unsigned long long major, minor;
	char rest;

	/* %llu takes a sign, and a number of any length for another one. */
	if (strspn(word, "0123456789:") != strlen(word) ||
	    sscanf(word, "%llu:%llu%c", &major, &minor, &rest) != 2 || major > UINT32_MAX ||
	    minor > UINT32_MAX)
		return false;
	dev->major = (uint32_t)major;
	dev->minor = (uint32_t)minor;
	return true;
}

static bool number_parse(const char *word, uint32_t max, uint32_t *value)
{
	char *end;
	unsigned long v;

	errno = 0;
	v = strtoul(word, &end, 10);
	if (*word < '0' || *word > '9' || *end || errno || v > max)
		return false;
	*value = (uint32_t)v;
	return true;
}

/* REGION [nosync] [NAME=VALUE]...; unknown words are skipped. */
static bool options_parse(char **at, uint32_t count, struct mir_live *live)
{
	struct cm_errmsg ignored;

	for (uint32_t i = 0; i < count; i++) {
		const char *word = word_next(at);

		if (!i)
			(void)number_parse(word, UINT32_MAX, &live->region_size_sect);
		else if (!strcmp(word, "nosync"))
			live->is_nosync = true;
		else if (!strncmp(word, "gen=", 4))
			(void)number_parse(word + 4, UINT32_MAX, &live->gen);
		else if (!strncmp(word, "legs=", 5))
			live->legs_hash = strtoull(word + 5, NULL, 16);
		else if (kabi_legs_parse_word(word, &live->legs, &ignored) < 0)
			return false;
	}
	return true;
}

/* UUID [integrated_flush] TYPE ...; @count words in all. Returns false when they are not of this
 * form. */
static bool userspace_parse(char **at, uint32_t count, struct mir_live *live)
{
	const char *word = word_next(at);
	uint32_t used = 1;

	if (count < 2 || strlen(word) >= sizeof(live->log_uuid) || !*word)
		return false;
	memcpy(live->log_uuid, word, strlen(word) + 1);
	word = word_next(at);
	used++;
	if (!strcmp(word, "integrated_flush") && used < count) {
		word = word_next(at);
		used++;
	}
	live->is_ours = !strcmp(word, "clustered-disk") || !strcmp(word, "clustered-core");
	if (!strcmp(word, "clustered-disk")) {
		if (used == count || !dev_parse(word_next(at), &live->log))
			return false;
		used++;
		live->has_log = true;
	}
	return options_parse(at, count - used, live);
}

/* UUID [DEV] REGION ...; @count words in all. */
static bool module_parse(char **at, const char *type, uint32_t count, struct mir_live *live)
{
	const char *word = word_next(at);
	uint32_t used = 1;

	if (count < 2 || strlen(word) >= sizeof(live->log_uuid) || !*word)
		return false;
	memcpy(live->log_uuid, word, strlen(word) + 1);
	live->is_ours = true;
	live->client = MIR_CLIENT_MODULE;
	live->has_log = !strcmp(type, "cmirror-disk");
	if (live->has_log && (used++ == count || !dev_parse(word_next(at), &live->log)))
		return false;
	return options_parse(at, count - used, live);
}

static bool log_parse(char **at, const char *type, struct mir_live *live)
{
	uint32_t count;

	if (!number_parse(word_next(at), 64, &count))
		return false;
	if (!strcmp(type, "userspace"))
		return userspace_parse(at, count, live);
	if (!strcmp(type, "cmirror-disk") || !strcmp(type, "cmirror-core"))
		return module_parse(at, type, count, live);
	for (uint32_t i = 0; i < count; i++) {
		const char *word = word_next(at);

		if (!i && !strcmp(type, "disk")) {
			if (!dev_parse(word, &live->log))
				return false;
			live->has_log = true;
		}
	}
	return true;
}

static bool entries_parse(char **at, struct mir_live *live)
{
	const struct kabi_legs *legs = &live->legs;
	uint32_t count;

	if (!number_parse(word_next(at), MIR_LEGS_MAX, &count) ||
	    (legs->layout.legs & ~legs->set.images))
		return false;
	live->leg_count = legs->set.images ? (uint32_t)__builtin_popcount(legs->set.images) : count;
	mir_live_set_layout(live, legs->layout);
	if (live->entry_count != count)
		return false;
	for (uint32_t i = 0; i < count; i++) {
		uint32_t nr = live->entry_leg[i];

		if (!dev_parse(word_next(at),
			       is_write_only(live, nr) ? &live->write_only[nr] : &live->leg[nr]))
			return false;
		live->has_offsets |= strcmp(word_next(at), "0") != 0;
	}
	return true;
}

int mir_line_parse(const char *params, struct mir_live *live)
{
	struct mir_live found = { .is_ours = false };
	char copy[MIR_LINE_BYTES * 2], *at;
	const char *type;

	if (strlen(params) >= sizeof(copy))
		return -EBADMSG;
	memcpy(copy, params, strlen(params) + 1);
	type = strtok_r(copy, " ", &at);
	if (!type || !log_parse(&at, type, &found) || !entries_parse(&at, &found))
		return -EBADMSG;
	copies_list(&found);
	*live = found;
	return 0;
}
