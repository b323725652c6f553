/* SPDX-License-Identifier: GPL-2.0-only */
/* format_level.c - see format_level.h. */
#include "daemons/clvmd/common/format_level.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "lib/daemon/paths.h"

#define CACHE_FILE CM_RUN_DIR "/format-level"
#define STATE_FILE CM_STATE_DIR "/format-level"

static uint32_t level_parse(char digit)
{
	return digit == '1' || digit == '2' ? (uint32_t)(digit - '0') : LOG_FORMAT_UNKNOWN;
}

const char *format_tally_add(struct format_tally *tally, const char *offer)
{
	char *text = NULL;
	unsigned long format = strtoul(offer, &text, 10);
	uint32_t configured = (uint32_t)strtoul(text, &text, 10), level;

	text += strspn(text, " ");
	tally->objections += format == 1;
	if (format < 2)
		return text;
	tally->consents++;
	tally->configured = MAX(tally->configured, configured);
	if (strncmp(text, FORMAT_LEVEL_KEY, strlen(FORMAT_LEVEL_KEY)) != 0)
		return NULL;
	tally->level_count++;
	level = level_parse(text[strlen(FORMAT_LEVEL_KEY)]);
	if (level && tally->level != 1)
		tally->level = level;
	return NULL;
}

bool format_tally_is_unanimous(const struct format_tally *tally)
{
	return tally->consents && tally->consents >= MAX(tally->members, tally->configured);
}

uint32_t format_tally_level(const struct format_tally *tally)
{
	if (tally->objections)
		return 1;
	return format_tally_is_unanimous(tally) ? 2 : tally->level;
}

bool format_tally_allows_mirrored_log(const struct format_tally *tally)
{
	return tally->level_count && format_tally_level(tally) != 1;
}

uint32_t format_tally_format(const struct format_tally *tally)
{
	if (tally->objections || format_tally_is_unanimous(tally))
		return format_tally_level(tally);
	/* A member that knows no levels must arrive at the same format. */
	if (tally->level_count < tally->members || !format_tally_allows_mirrored_log(tally))
		return LOG_FORMAT_UNKNOWN;
	return tally->level == 2 ? 2 : LOG_FORMAT_PRESUMED;
}

static uint32_t file_read(const char *path)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	uint32_t level;
	char digit;

	if (fd < 0)
		return LOG_FORMAT_UNKNOWN;
	level = read(fd, &digit, 1) == 1 ? level_parse(digit) : LOG_FORMAT_UNKNOWN;
	(void)close(fd);
	return level;
}

/* In place, because one byte cannot be torn. */
static int file_write(const char *path, uint32_t level)
{
	const char line[] = { (char)('0' + level), '\n' };
	int r, fd = open(path, O_WRONLY | O_CREAT | O_SYNC | O_CLOEXEC, 0600);

	if (fd < 0)
		return -errno;
	r = write(fd, line, sizeof(line)) < 0 ? -errno : 0;
	(void)close(fd);
	return r;
}

uint32_t format_level_read(void)
{
	uint32_t level = file_read(CACHE_FILE);

	return level ? level : file_read(STATE_FILE);
}

int format_level_cache(uint32_t level)
{
	return file_write(CACHE_FILE, level);
}

int format_level_store(void)
{
	uint32_t level = file_read(CACHE_FILE);

	return level && level != file_read(STATE_FILE) ? file_write(STATE_FILE, level) : 0;
}
