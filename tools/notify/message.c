/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/notify/message.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define SUBJECT_TEXT_MAX	120
#define BODY_TEXT_MAX		900	/* a line of mail has at most 998 characters */
#define NAMES_SHOWN		8
#define PROBLEMS_SHOWN		20

const char *change_event_word(enum change_event event)
{
	return (const char *[]){ "begin", "end", "test" }[event];
}

static json_t *names_of(const struct change *change)
{
	json_t *names = json_array();

	DOC_EACH_MEMBER(name, change->names)
		doc_append(names, json_incref(name));
	return names;
}

/* A text may come from another node. It must not end its line or start a header. */
static void text_put(FILE *out, const char *text, size_t max)
{
	for (size_t i = 0; text[i] && i < max; i++)
		fputc(text[i] >= ' ' && text[i] <= '~' ? text[i] : '?', out);
	if (strlen(text) > max)
		fputs("...", out);
}

static void line_put(FILE *out, const char *label, const char *text)
{
	fputs(label, out);
	text_put(out, text, BODY_TEXT_MAX);
	fputc('\n', out);
}

static void headline_put(FILE *out, const struct change *change, size_t max)
{
	const char *word = change->event == EVENT_TEST ? "test" :
							 severity_word(change->what.severity);

	if (change->event == EVENT_END) {
		json_auto_t *names = names_of(change);

		fputs("ENDED: ", out);
		text_put(out, change->what.kind, 32);
		fputs(" of ", out);
		text_put(out, doc_list(names, NAMES_SHOWN).text, max);
		return;
	}
	for (; *word; word++)
		fputc(toupper((unsigned char)*word), out);
	fputs(": ", out);
	text_put(out, change->what.text, max);
}

static const struct change *most_urgent(const struct changes *changes)
{
	EACH_OF(change, changes, change)
		if (change->event == EVENT_BEGIN && change->what.severity == SEVERITY_CRITICAL)
			return change;
	return changes->change;
}

static void headers_put(FILE *out, const struct notify_conf *conf, const struct changes *changes,
			const json_t *view)
{
	const char *separator = "To: ";

	if (*conf->mail_from)
		fprintf(out, "From: %s\n", conf->mail_from);
	for (char *rest = strdupa(conf->mail); rest;) {
		const char *address = strsep(&rest, NOTIFY_ADDRESS_SEPARATORS);

		if (!*address)
			continue;
		fprintf(out, "%s%s", separator, address);
		separator = ", ";
	}
	fputs("\nSubject: cmirror on ", out);
	text_put(out, doc_text(view, "node"), 64);
	fputs(": ", out);
	headline_put(out, most_urgent(changes), SUBJECT_TEXT_MAX);
	if (changes->change_count > 1)
		fprintf(out, " (and %zu more)", changes->change_count - 1);
	fputs("\nAuto-Submitted: auto-generated\n\n", out);
}

static void change_put(FILE *out, const struct change *change)
{
	headline_put(out, change, BODY_TEXT_MAX);
	fputc('\n', out);
	if (change->event == EVENT_END)
		line_put(out, "  It was: ", change->what.text);
	else if (change->event == EVENT_BEGIN && !change->is_present)
		fputs("  This is not present at the moment.\n", out);
	if (change->what.advice)
		line_put(out, "  Advice: ", change->what.advice);
	fputc('\n', out);
}

static void view_put(FILE *out, const json_t *view)
{
	const json_t *problems = doc_get(view, "problems");
	time_t time_s = (time_t)doc_number(view, "time");
	char label[80] = "Health of the cluster: ";
	struct tm tm;

	if (gmtime_r(&time_s, &tm))
		(void)strftime(label, sizeof(label), "Health of the cluster at %F %T UTC: ", &tm);
	line_put(out, label, doc_text(view, "health"));
	for (size_t i = 0; i < json_array_size(problems) && i < PROBLEMS_SHOWN; i++)
		line_put(out, "  ", doc_text(json_array_get(problems, i), "text"));
	if (json_array_size(problems) > PROBLEMS_SHOWN)
		fprintf(out, "  and %zu more\n", json_array_size(problems) - PROBLEMS_SHOWN);
	fputs("\nFor the details, run cmirrorctl cluster on any node.\n", out);
}

char *message_mail(const struct notify_conf *conf, const struct changes *changes,
		   const json_t *view)
{
	char *text = NULL;
	size_t bytes;
	FILE *out = open_memstream(&text, &bytes);

	if (!out)
		return NULL;
	headers_put(out, conf, changes, view);
	EACH_OF(change, changes, change)
		change_put(out, change);
	view_put(out, view);
	if (!fclose(out))
		return text;
	free(text);
	return NULL;
}

char *message_json(const struct change *change, const json_t *view)
{
	const struct wording *what = &change->what;
	json_auto_t *input = json_pack("{si ss ss ss ss? so ss ss? sb}", "format", 1,
		"event", change_event_word(change->event),
		"severity", severity_word(what->severity), "kind", what->kind,
		"subject", what->subject, "names", names_of(change), "text", what->text,
		"advice", what->advice, "is_present", change->is_present);
	char *json, *line = NULL;

	doc_copy(input, view, "time", "node", "health", NULL);
	json = json_dumps(input, DOC_DUMP_FLAGS);
	if (!json || asprintf(&line, "%s\n", json) < 0)
		line = NULL;
	free(json);
	return line;
}
