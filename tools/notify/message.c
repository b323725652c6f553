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

json_t *message_test_change(void)
{
	return json_pack("{ss ss ss sn s[] ss sn sb}", "event", "test", "kind", "test",
			 "severity", "ok", "subject", "names", "text", "this is a test message",
			 "advice", "is_present", false);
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

static void headline_put(FILE *out, const json_t *change, size_t max)
{
	const char *word = doc_text(change, doc_is(change, "event", "test") ? "event" : "severity");

	if (doc_is(change, "event", "end")) {
		fputs("ENDED: ", out);
		text_put(out, doc_text(change, "kind"), 32);
		fputs(" of ", out);
		text_put(out, doc_list(doc_get(change, "names"), NAMES_SHOWN).text, max);
		return;
	}
	for (size_t i = 0; islower((unsigned char)word[i]) && i < 16; i++)
		fputc(toupper((unsigned char)word[i]), out);
	fputs(": ", out);
	text_put(out, doc_text(change, "text"), max);
}

static const json_t *most_urgent(const json_t *changes)
{
	DOC_EACH(change, changes)
		if (doc_is(change, "event", "begin") && doc_is(change, "severity", "critical"))
			return change;
	return json_array_get(changes, 0);
}

static void headers_put(FILE *out, const struct notify_conf *conf, const json_t *changes,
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
	if (json_array_size(changes) > 1)
		fprintf(out, " (and %zu more)", json_array_size(changes) - 1);
	fputs("\nAuto-Submitted: auto-generated\n\n", out);
}

static void change_put(FILE *out, const json_t *change)
{
	headline_put(out, change, BODY_TEXT_MAX);
	fputc('\n', out);
	if (doc_is(change, "event", "end"))
		line_put(out, "  It was: ", doc_text(change, "text"));
	else if (doc_is(change, "event", "begin") && !doc_flag(change, "is_present"))
		fputs("  This is not present at the moment.\n", out);
	if (doc_get(change, "advice"))
		line_put(out, "  Advice: ", doc_text(change, "advice"));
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

char *message_mail(const struct notify_conf *conf, const json_t *changes, const json_t *view)
{
	char *text = NULL;
	size_t bytes;
	FILE *out = open_memstream(&text, &bytes);

	if (!out)
		return NULL;
	headers_put(out, conf, changes, view);
	DOC_EACH(change, changes)
		change_put(out, change);
	view_put(out, view);
	if (!fclose(out))
		return text;
	free(text);
	return NULL;
}

char *message_json(const json_t *change, const json_t *view)
{
	json_auto_t *input = json_object();
	char *json, *line = NULL;

	doc_set_number(input, "format", 1);
	doc_copy(input, change, "event", "severity", "kind", "subject", "names", "text", "advice",
		 "is_present", NULL);
	doc_copy(input, view, "time", "node", "health", NULL);
	json = json_dumps(input, DOC_DUMP_FLAGS);
	if (!json || asprintf(&line, "%s\n", json) < 0)
		line = NULL;
	free(json);
	return line;
}
