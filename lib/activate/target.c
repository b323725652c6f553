/* SPDX-License-Identifier: GPL-2.0-only */
/* target.c - see target.h. */
#include "lib/activate/target.h"

#include <inttypes.h>
#include <libdevmapper.h>
#include <stdlib.h>
#include <string.h>

#include "lib/activate/data_device.h"

#define PROC_FILE "/proc/cmirror"

const char *target_type_for(const char *params)
{
	struct mir_live live;

	if (mir_line_parse(params, &live) || live.client != MIR_CLIENT_MODULE)
		return "mirror";
	return "cmirror";
}

static void word_parse(const char *key, const char *value, struct target_status *status)
{
	struct target_leg *leg = &status->leg[status->leg_count];
	const struct {
		const char *key;
		uint64_t *to;
	} counts[] = {
		{ "reads", &leg->reads }, { "timed_reads", &leg->timed_reads },
		{ "timed_ns", &leg->timed_ns }, { "read_errors", &leg->read_errors },
		{ "write_errors", &leg->write_errors }, { "rewrites", &leg->rewrites },
		{ "recent_us", &leg->recent_us }, { "slow_write_us", &leg->slow_write_us },
	};
	char *end;
	uint64_t number = strtoull(value, &end, 10);

	for (size_t i = 0; i < CM_ARRAY_COUNT(counts); i++)
		if (!strcmp(key, counts[i].key))
			*counts[i].to = number;
	if (!strcmp(key, "copy_buffers")) {
		status->can_copy_buffers = true;
		status->copies_buffers = number;
	}
	if (!strcmp(key, "resync_unreadable")) {
		status->unreadable_legs |= 1U << status->leg_count;
		status->unreadable_sect = number;
	}
	if (!strcmp(key, "policy"))
		leg->policy = read_policy_from_name(value);
	else if (!strcmp(key, "health"))
		leg->is_alive = *value == 'A';
	else if (!strcmp(key, "slow"))
		leg->is_slow = number;
	else if (!strcmp(key, "newly_slow"))
		leg->is_newly_slow = number;
	else if (!strcmp(key, "balanced"))
		status->is_balancing = number;
	else if (!strcmp(key, "needs_resume"))
		status->needs_resume = number;
	else if (!strcmp(key, "bad") && *end == '+' && leg->bad_count < TARGET_BAD_RANGES)
		leg->bad[leg->bad_count++] =
			(struct target_range){ number, strtoull(end + 1, NULL, 10) };
}

void target_status_parse(FILE *file, struct mir_dev mirror, struct target_status *status)
{
	char line[1024], prefix[32];
	int len = snprintf(prefix, sizeof(prefix), "%u:%u leg=", mirror.major, mirror.minor);

	*status = (struct target_status){ .leg_count = 0 };
	while (fgets(line, sizeof(line), file)) {
		char *rest, *value;

		if (strncmp(line, prefix, (size_t)len) != 0)
			continue;
		/* During a resume the old table is still listed, before the new one. */
		if (!strtoul(line + len, &rest, 10))
			*status = (struct target_status){ .leg_count = 0 };
		if (status->leg_count == MIR_LEGS_MAX)
			continue;
		while ((value = strsep(&rest, " \n"))) {
			const char *key = strsep(&value, "=");

			if (value)
				word_parse(key, value, status);
		}
		status->leg_count++;
	}
}

void target_status_read(struct mir_dev mirror, struct target_status *status)
{
	FILE *file = fopen(PROC_FILE, "re");

	*status = (struct target_status){ .leg_count = 0 };
	if (!file)
		return;
	target_status_parse(file, mirror, status);
	(void)fclose(file);
}

/* "MAJOR:MINOR" -> its lines */
struct dm_hash_table *target_index_read(void)
{
	FILE *file = fopen(PROC_FILE, "re");
	struct dm_hash_table *index = file ? dm_hash_create(1024) : NULL;
	char line[1024], key[32], *lines;
	static char buffer[65536];	/* stdio reads /proc in pieces of 1 KiB */

	if (file)
		(void)setvbuf(file, buffer, _IOFBF, sizeof(buffer));
	while (index && fgets(line, sizeof(line), file) && sscanf(line, "%31s", key) == 1) {
		char *before = dm_hash_lookup(index, key);

		if (asprintf(&lines, "%s%s", before ?: "", line) >= 0)
			free(dm_hash_insert(index, key, lines) ? before : lines);
	}
	if (file)
		(void)fclose(file);
	return index;
}

void target_status_find(struct dm_hash_table *index, struct mir_dev mirror,
			struct target_status *status)
{
	char key[32], *lines;
	FILE *file;

	*status = (struct target_status){ .leg_count = 0 };
	(void)snprintf(key, sizeof(key), "%u:%u", mirror.major, mirror.minor);
	lines = index ? dm_hash_lookup(index, key) : NULL;
	file = lines ? fmemopen(lines, strlen(lines), "r") : NULL;
	if (!file)
		return;
	target_status_parse(file, mirror, status);
	(void)fclose(file);
}

void target_status_by_uuid(const char *dm_uuid, struct target_status *status)
{
	struct cm_errmsg ignored;
	struct dmdev_info info;

	*status = (struct target_status){ .leg_count = 0 };
	if (!dmdev_info(data_device_of(dm_uuid).uuid, &info, &ignored) && info.exists)
		target_status_read(info.dev, status);
}

bool target_has_bad_ranges(const struct target_status *status)
{
	for (uint32_t i = 0; i < status->leg_count; i++)
		if (status->leg[i].bad_count)
			return true;
	return false;
}

int target_set_policies(const char *dm_uuid, const struct target_status *wanted,
			struct cm_errmsg *err)
{
	char text[(MIR_LEGS_MAX + 1) * 16] = "read_policy";
	size_t len = strlen(text);

	for (uint32_t i = 0; i < wanted->leg_count; i++)
		len += (size_t)snprintf(text + len, sizeof(text) - len, " %s",
					read_policy_name(wanted->leg[i].policy));
	return wanted->leg_count ? dmdev_message(data_device_of(dm_uuid).uuid, text, err) : 0;
}

int target_set_copying(const char *dm_uuid, const struct target_status *status, bool copies,
		       struct cm_errmsg *err)
{
	if (!status->can_copy_buffers || status->copies_buffers == copies)
		return 0;
	return dmdev_message(data_device_of(dm_uuid).uuid,
			     copies ? "copy_buffers 1" : "copy_buffers 0", err);
}

int target_resolve_range(const char *dm_uuid, uint32_t leg, struct target_range range,
			 const char *result, struct cm_errmsg *err)
{
	char text[64];

	(void)snprintf(text, sizeof(text), "bad_range %u %" PRIu64 " %s", leg, range.start_sect,
		       result);
	return dmdev_message(data_device_of(dm_uuid).uuid, text, err);
}
