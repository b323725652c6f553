/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/checkpoint.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/metadata/metadata_parse.h"

/* The end of a text. LVM skips a comment, and drops it at its next commit. */
#define CONFIRMATION "\n# cmirror: all PVs have stored the previous version\n"
#define TIME_KEY "\ncreation_time = "

static size_t unconfirmed_len(const char *text)
{
	size_t len = strlen(text), extra = strlen(CONFIRMATION);

	return len > extra && !strcmp(text + len - extra, CONFIRMATION) ? len - extra : len;
}

static uint64_t time_of(const char *text)
{
	CONFIG_AUTO *tree = metadata_parse(text);
	uint64_t time_s = 0;

	if (tree)
		(void)dm_config_get_uint64(tree->root, "creation_time", &time_s);
	return time_s;
}

/* Only the VG's name and UUID precede the number, and neither can contain this key. */
static const char *seqno_find(const char *text)
{
	for (const char *at = text; (at = strstr(at, "seqno"));) {
		at += strlen("seqno");
		at += strspn(at, " ");
		if (*at == '=')
			return at + 1 + strspn(at + 1, " ");
	}
	return NULL;
}

char *checkpoint_next_text(const struct metadata_copy *copy, bool confirms)
{
	const char *text = copy->text, *number = seqno_find(text);
	char *rest, *next;

	if (!number || strtoull(number, &rest, 10) != copy->seqno ||
	    asprintf(&next, "%.*s%" PRIu64 "%.*s%s", (int)(number - text), text, copy->seqno + 1,
		     (int)(text + unconfirmed_len(text) - rest), rest,
		     confirms ? CONFIRMATION : "") < 0)
		return NULL;
	return next;
}

/* The LVs have the same key, but the VG's section comes first on a PV. */
static const char *time_find(const char *text)
{
	const char *found = NULL;

	while ((text = strstr(text, TIME_KEY)))
		found = text += strlen(TIME_KEY);
	return found;
}

char *checkpoint_skip_text(const struct metadata_copy *copy, struct checkpoint to)
{
	const char *text = copy->text, *number = seqno_find(text), *date = time_find(text);
	const char *middle, *rest;
	char *next;

	if (!number || !date || date < number)
		return checkpoint_next_text(copy, false);
	middle = number + strspn(number, "0123456789");
	rest = date + strcspn(date, "\n");
	if (asprintf(&next, "%.*s%" PRIu64 "%.*s%" PRIu64 "%.*s", (int)(number - text), text,
		     to.seqno, (int)(date - middle), middle, to.time_s,
		     (int)(text + unconfirmed_len(text) - rest), rest) < 0)
		return NULL;
	return next;
}

struct checkpoint checkpoint_learn(struct checkpoint known, const struct metadata_copy *newest,
				   bool is_uniform)
{
	/* All arrays were restored together, or the metadata was. */
	if (is_uniform && newest->seqno < known.seqno)
		known.seqno = 0;
	if (newest->seqno > known.seqno + 1 && newest->text[unconfirmed_len(newest->text)])
		known = (struct checkpoint){ newest->seqno - 1, time_of(newest->text) };
	return known;
}

struct checkpoint checkpoint_adopt(struct checkpoint known, struct checkpoint other,
				   const struct metadata_copy *newest)
{
	bool is_undone = other.seqno > newest->seqno || other.time_s < known.time_s ||
			 (!known.seqno && other.time_s == known.time_s);

	return other.seqno > known.seqno && !is_undone ? other : known;
}

/* vgcfgrestore also lowers the number, but its text is younger. */
bool checkpoint_shows_rollback(struct checkpoint known, const struct metadata_copy *newest,
			       const struct metadata_copy *copy)
{
	return copy->text && copy->seqno < known.seqno && newest->seqno >= known.seqno &&
	       time_of(copy->text) <= known.time_s;
}
