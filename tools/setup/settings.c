/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/setup/settings.h"

#include <stdlib.h>
#include <string.h>

#include "lib/device/mount_table.h"

static const char *first_word(const char *line)
{
	line += strspn(line, TEXT_BLANKS);
	return text_part(line, strcspn(line, TEXT_BLANKS "\r={"));
}

const char *setting_get(const char *text, const char *key)
{
	const char *value = NULL;

	TEXT_EACH_LINE(line, text) {
		const char *at = strchr(line, '=');

		if (at && !strcmp(first_word(line), key))
			value = text_trim(text_part(at + 1, strcspn(at + 1, "#")), " \t\r\"'");
	}
	return value;
}

const char *setting_append(const char *text, const char *line)
{
	bool is_open = text && *text && text[strlen(text) - 1] != '\n';

	return text_printf("%s%s%s\n", text ?: "", is_open ? "\n" : "", line);
}

/* @text with @new in place of the line at @start. */
static const char *line_replace(const char *text, const char *start, const char *new)
{
	return text_printf("%.*s%s%s", (int)(start - text), text, new, strchrnul(start, '\n'));
}

/* The start of the last line that begins with the word @key, after a '#' if @is_comment. */
static const char *line_find(const char *text, const char *key, bool is_comment)
{
	const char *start = text, *found = NULL;

	TEXT_EACH_LINE(line, text) {
		const char *at = line + strspn(line, TEXT_BLANKS);

		if ((*at == '#') == is_comment && strpbrk(at, "={") &&
		    !strcmp(first_word(at + is_comment), key))
			found = start;
		start = line_rest;
	}
	return found;
}

const char *setting_put(const char *text, const char *line)
{
	const char *key = first_word(line), *start = line_find(text, key, false);

	if (!start)
		return setting_append(text, line);
	return text_equal(setting_get(text, key), setting_get(line, key)) ? text :
	       line_replace(text, start, line);
}

const char *setting_put_string(const char *text, const char *key, const char *value)
{
	if (value)
		return setting_put(text, text_printf("%s = \"%s\"", key, value));
	for (const char *start; (start = line_find(text, key, false));) {
		const char *end = strchrnul(start, '\n');

		text = text_printf("%.*s%s", (int)(start - text), text, end + !!*end);
	}
	return text;
}

const char *setting_put_lvm(const char *text, const char *section, const char *setting)
{
	const char *line = text_printf("\t%s", setting), *key = first_word(setting);
	const char *head = line_find(text, section, false);
	const char *start = line_find(text, key, false);

	if (!head)
		return setting_append(text, text_printf("%s {\n%s\n}", section, line));
	start = start ?: line_find(text, key, true);
	if (start > head)
		return line_replace(text, start, line);
	start = strchr(head, '{');
	return !start ? text : text_printf("%.*s\n%s%s%s", (int)(start + 1 - text), text, line,
					   start[1] == '\n' ? "" : "\n", start + 1);
}

static bool is_of_own_device(const char *line)
{
	(void)text_next_word(&line, TEXT_BLANKS);
	return !strcmp(first_word(line), FENCE_DEVICE);
}

/* The order of the devices is the one in which dlm_controld tries them. */
const char *setting_fence_devices(const char *text, const char *device)
{
	const char *options = "", *devices = "";
	bool has_own = false;

	TEXT_EACH_LINE(line, text) {
		const char *word = first_word(line), *gap = *devices ? "\n" : "";

		if (!*word || text_has_word("fence_all unfence_all enable_fencing "
					    "enable_startup_fencing", word))
			continue;
		if (!text_has_word("device connect unfence", word)) {
			text_add(&options, "%s\n", line);
		} else if (!is_of_own_device(line) || !strcmp(word, "unfence")) {
			text_add(&devices, "%s%s\n", strcmp(word, "device") ? "" : gap, line);
		} else if (!strcmp(word, "device")) {
			text_add(&devices, "%s%s", gap, device);
			has_own = true;
		}
	}
	return text_printf("%s%s", options, has_own ? devices : device);
}

const char *setting_fence_argument(const char *text, unsigned int id, const char *key)
{
	const char *prefix = text_printf("%s=", key);

	TEXT_EACH_LINE(line, text) {
		if (strcmp(first_word(line), id ? "connect" : "device") != 0 ||
		    !is_of_own_device(line) ||
		    (id && !text_has_word(line, text_printf("node=%u", id))))
			continue;
		TEXT_EACH_WORD(word, line, TEXT_BLANKS)
			if (text_starts(word, prefix))
				return word + strlen(prefix);
	}
	return NULL;
}

unsigned int setting_fence_node(const char *text, const char *arguments)
{
	unsigned int id = 0, count = 0;

	TEXT_EACH_LINE(line, text) {
		const char *node = strstr(line, " node=");
		bool matches = node && !strcmp(first_word(line), "connect") &&
			       is_of_own_device(line);

		TEXT_EACH_WORD(word, arguments, " ")
			matches &= text_has_word(line, word);
		if (matches) {
			id = (unsigned int)strtoul(node + strlen(" node="), NULL, 10);
			count++;
		}
	}
	return count == 1 ? id : 0;
}

const char *setting_fstab_device(const char *text, const char *mount_point)
{
	MOUNT_EACH_IN(entry, strdup(text ?: ""), MNT_ITER_FORWARD)
		if (mnt_fs_streq_target(entry.fs, mount_point))
			return text_printf("%s", entry.source);
	return NULL;
}
