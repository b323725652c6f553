/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/shadow_command.h"

#include <ctype.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "lib/device/memory_disk.h"
#include "lib/lvm/lvm_settings.h"
#include "lib/metadata/shadow_vg.h"

#define WORDS_MAX 63U	/* liblvm2cmd drops the rest */
/* A command that waits for the caller's VG lock may hold LVM's lock files, so these are others. */
#define SETTINGS "global/locking_dir=/run/lvm/cmirror-shadow " \
	"backup/backup=0 backup/archive=0 devices/pv_min_size=512 " \
	"devices/issue_discards=0 devices/obtain_device_list_from_udev=0 " \
	"devices/external_device_info_source=none metadata/check_pv_device_sizes=0"
#define SCAN " devices/scan=[ /dev ]"
#define SCAN_HIDDEN " devices/scan=[ /dev , " MEMORY_DISK_DIR " ]"

/* Each message is a byte with its level, the text, and a NUL. */
static struct {
	const struct shadow_command *command;
	FILE *file;
	char *bytes;
	size_t size;
} kept;

static bool begins(const char *text, const char *prefix)
{
	return !strncmp(text, prefix, strlen(prefix));
}

const char *shadow_command_option(const struct shadow_command *command, const char *option)
{
	for (size_t i = command->count; i-- > 1;)
		if (begins(command->word[i], option))
			return command->word[i] + strlen(option);
	return NULL;
}

static void message_keep(int level, const char *text)
{
	const struct vgtext_pvs *shadow = kept.command->shadow;

	if (kept.command->is_silent)
		return;
	/* The effects of SETTINGS and --lockopt. */
	if (strstr(text, "NOT backed up") || strstr(text, "Activation disabled") ||
	    strstr(text, " lock in lvmlockd"))
		return;
	(void)fputc('0' + level, kept.file);
	for (const char *at; (at = strchr(text, '/'));) {
		uint32_t i = 0;

		while (i < shadow->count && (!begins(at, shadow->pv[i].path) ||
		       isdigit((unsigned char)at[strlen(shadow->pv[i].path)])))
			i++;
		(void)fprintf(kept.file, "%.*s%s", (int)(at - text), text,
			      i < shadow->count ? kept.command->real->pv[i].path : "/");
		text = at + (i < shadow->count ? strlen(shadow->pv[i].path) : 1);
	}
	(void)fprintf(kept.file, "%s%c", text, '\0');
}

void shadow_command_report(lvm_message_fn *message)
{
	for (size_t at = 0; message && at < kept.size; at += strlen(kept.bytes + at) + 1)
		message(kept.bytes[at] - '0', kept.bytes + at + 1);
	free(kept.bytes);
	kept.bytes = NULL;
	kept.size = 0;
}

/* "DEVICE[:RANGE]..." gets the device of the shadow PV. Any other word stays. */
static void argument_write(const struct shadow_command *command, const char *word, FILE *out)
{
	const char *ranges = word, *device = "";
	struct stat named, pv;
	char path[PATH_MAX];
	size_t len = 0;

	for (; *ranges && *ranges != ':' && len + 1 < sizeof(path); ranges++) {
		ranges += begins(ranges, "\\:") || begins(ranges, "\\@");
		path[len++] = *ranges;
	}
	path[len] = '\0';
	if (strchr(path, '/') && !stat(path, &named) && S_ISBLK(named.st_mode))
		for (uint32_t i = 0; i < command->real->count; i++)
			if (!stat(command->real->pv[i].path, &pv) && pv.st_rdev == named.st_rdev)
				device = command->shadow->pv[i].path;
	(void)fprintf(out, "%s%s%c", device, *device ? ranges : word, '\0');
}

static void words_write(const struct shadow_command *command, FILE *out)
{
	bool is_hidden = begins(command->shadow->pv->path, MEMORY_DISK_DIR);
	/* LVM insists on it for a new mirror, but activates nothing if that has a core log. */
	bool needs_driver = !strcmp(command->word[0], "lvcreate") &&
			    shadow_command_option(command, "--type=mirror");
	char ours[sizeof(SETTINGS SCAN_HIDDEN) + 32], *config;

	(void)snprintf(ours, sizeof(ours), SETTINGS "%s global/activation=%d",
		       is_hidden ? SCAN_HIDDEN : SCAN, needs_driver);
	config = lvm_settings_merge(shadow_command_option(command, "--config="), ours);
	(void)fprintf(out, "%s%c--config=%s%c", command->word[0], '\0', config, '\0');
	free(config);
	(void)fprintf(out, "--lockopt=skiplv,skipvg,skipgl%c--devices=", '\0');
	for (uint32_t i = 0; i < command->shadow->count; i++)
		(void)fprintf(out, "%s%c", command->shadow->pv[i].path,
			      i + 1 < command->shadow->count ? ',' : '\0');
	for (size_t i = 1; i < command->count; i++) {
		const char *word = command->word[i];

		if (begins(word, "--file="))
			(void)fprintf(out, "--file=%s%c", command->file, '\0');
		else if (!begins(word, "--config=") && !begins(word, "--lockopt=") &&
			 !begins(word, "--devices") && !begins(word, "--autobackup=") &&
			 !begins(word, SHADOW_ABSENT_LEGS) &&
			 !(command->drops_test && !strcmp(word, "--test")))
			argument_write(command, word, out);
	}
}

static int words_run(const char *bytes, size_t size, struct cm_errmsg *err)
{
	const char *word[WORDS_MAX];
	size_t count = 0;
	int r;

	for (size_t at = 0; at < size; at += strlen(bytes + at) + 1) {
		if (count == WORDS_MAX) {
			cm_err_set(err, "too many arguments: name the PVs by a tag");
			return -E2BIG;
		}
		word[count++] = bytes + at;
	}
	if (kept.command->is_silent)
		return lvm_here_exec(word, count, message_keep, err);
	kept.file = open_memstream(&kept.bytes, &kept.size);
	if (!kept.file)
		return -ENOMEM;
	r = lvm_here_exec(word, count, message_keep, err);
	return fclose(kept.file) && !r ? -ENOMEM : r;
}

int shadow_command_run(const struct shadow_command *command, struct cm_errmsg *err)
{
	char *bytes = NULL;
	size_t size;
	FILE *words = open_memstream(&bytes, &size);
	int r;

	if (!command->is_silent)
		shadow_command_report(NULL);
	cm_err_set(err, "out of memory");
	if (!words)
		return -ENOMEM;
	words_write(command, words);
	kept.command = command;
	r = fclose(words) ? -ENOMEM : words_run(bytes, size, err);
	kept.command = NULL;
	free(bytes);
	return r;
}
