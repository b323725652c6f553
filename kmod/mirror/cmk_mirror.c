// SPDX-License-Identifier: GPL-2.0-only
/*
 * cmk_mirror.c - what dm-mirror says of itself: by its status function, for there is no other way.
 *
 * INFO:  LEGS DEVICE... SYNCED/ALL 1 HEALTH ...	HEALTH: a letter per leg
 * TABLE: ... [FEATURES "handle_errors" ...]
 */
#include <linux/slab.h>

#include "mirror/cmk.h"

#define INFO_BYTES	256	/* 9 legs of "major:minor" */
#define TABLE_BYTES	1024

int cmk_mirror_handles_errors(struct cmk_log *log)
{
	char *text = kmalloc(TABLE_BYTES, GFP_NOIO);
	bool has;

	if (!text)
		return -ENOMEM;
	*text = '\0';
	log->ti->type->status(log->ti, STATUSTYPE_TABLE, 0, text, TABLE_BYTES);
	has = strstr(text, " handle_errors");
	kfree(text);
	return has;
}

/* The word behind the first that has a '/', and one more. */
static const char *health_of(const char *info)
{
	const char *at = strchr(info, '/');
	int i;

	for (i = 0; at && i < 2; i++)
		at = strchr(at + 1, ' ');
	return at ? at + 1 : "";
}

/*
 * 'A': no error. 'R': of a read, 'S' of a copy, 'D' of a write or a flush, 'F' of dm-mirror's own
 * flush.
 */
bool cmk_mirror_has_failed(struct cmk_log *log, bool first_only)
{
	char info[INFO_BYTES] = "";
	const char *health;

	log->ti->type->status(log->ti, STATUSTYPE_INFO, 0, info, sizeof(info));
	health = health_of(info);
	return first_only ? *health != 'A' : health[strspn(health, "A")] != ' ';
}
