/* SPDX-License-Identifier: GPL-2.0-only */
#include <string.h>

#include "lib/report/overview/doc.h"
#include "tools/ctl/ctl_doctor.h"

#define VERDICT_COLUMNS	9
#define CHECK_COLUMNS	14
#define INDENT		(VERDICT_COLUMNS + CHECK_COLUMNS)
#define COLUMNS_MIN	50u
#define SHOWN_MAX	6u	/* of one verdict of one check: 256 mirrors fail alike */
#define ARROW		"-> "

static const struct {
	const char *word;
	enum ink ink;
} verdicts[VERDICT_COUNT] = {
	[VERDICT_OK] = { "ok", INK_GOOD },
	[VERDICT_SKIPPED] = { "skipped", INK_PLAIN },
	[VERDICT_NOTICE] = { "notice", INK_PLAIN },
	[VERDICT_WARNING] = { "warning", INK_BUSY },
	[VERDICT_PROBLEM] = { "problem", INK_BAD },
};

/* From column @indent on, where the cursor is. A word is never cut: it may be one to type. */
static void text_print(FILE *out, const char *text, int indent, unsigned int columns)
{
	size_t room = columns - 1 - (size_t)indent, len;

	while (strlen(text) > room) {
		for (len = room; len && text[len] != ' ';)
			len--;
		len = len ? len : strcspn(text, " ");
		if (!text[len])
			break;
		fprintf(out, "%.*s\n%*s", (int)len, text, indent, "");
		text += len + 1;
	}
	fprintf(out, "%s\n", text);
}

static void finding_print(const struct screen *screen, const struct finding *f)
{
	const char *word = verdicts[f->verdict].word;
	unsigned int columns = screen->columns;
	FILE *out = screen->out;

	screen_ink(screen, verdicts[f->verdict].ink, "%s", word);
	fprintf(out, "%*s%-*s", VERDICT_COLUMNS - (int)strlen(word), "", CHECK_COLUMNS,
		check_name(f->check));
	if (!screen->is_terminal || columns < COLUMNS_MIN) {
		fprintf(out, "%s%s%s\n", f->text, *f->advice ? " " ARROW : "", f->advice);
		return;
	}
	text_print(out, f->text, INDENT, columns);
	if (!*f->advice)
		return;
	fprintf(out, "%*s" ARROW, INDENT, "");
	text_print(out, f->advice, INDENT + (int)strlen(ARROW), columns);
}

static void sum_print(FILE *out, const size_t total[VERDICT_COUNT], const char *first)
{
	size_t problems = total[VERDICT_PROBLEM], warnings = total[VERDICT_WARNING];
	size_t notices = total[VERDICT_NOTICE];

	fprintf(out, "\n%zu problem%s, %zu warning%s", problems, problems == 1 ? "" : "s", warnings,
		warnings == 1 ? "" : "s");
	if (notices)
		fprintf(out, ", %zu notice%s", notices, notices == 1 ? "" : "s");
	fprintf(out, "%s%s\n", problems > 1 ? "; begin with " : "", problems > 1 ? first : "");
}

/* Only for a terminal: programs may rely on the lines that they have always got. */
static void risks_print(const struct screen *screen, const struct findings *findings)
{
	const char *front = "\nTo accept what is intended, give its kind to cmirrorctl "
			    "accept-risk:\n";
	bool is_named[FINDING_END] = { false };

	EACH_OF(f, findings, finding) {
		if (!finding_is_risk(f) || f->verdict == VERDICT_OK || is_named[f->id])
			continue;
		is_named[f->id] = true;
		fprintf(screen->out, "%s%*s%-*s%s\n", front, VERDICT_COLUMNS, "", CHECK_COLUMNS,
			check_name(f->check), f->kind);
		front = "";
	}
}

void findings_print(const struct screen *screen, const struct findings *findings)
{
	size_t total[VERDICT_COUNT] = { 0 }, of_check[VERDICT_COUNT] = { 0 }, hidden = 0;
	const struct finding *end = findings->finding + findings->finding_count;
	const char *first = "";

	EACH_OF(f, findings, finding) {
		if (!total[f->verdict]++ && f->verdict == VERDICT_PROBLEM)
			first = check_name(f->check);
		if (of_check[f->verdict]++ < SHOWN_MAX)
			finding_print(screen, f);
		else
			hidden++;
		if (f + 1 < end && f[1].check == f->check)
			continue;
		if (hidden)
			fprintf(screen->out, "%*sand %zu more (--json)\n", INDENT, "", hidden);
		memset(of_check, 0, sizeof(of_check));
		hidden = 0;
	}
	if (screen->is_terminal)
		risks_print(screen, findings);
	sum_print(screen->out, total, first);
}

/* ---- for programs ---- */

/* Format 1 has no verdict for a notice, so only the severity tells it from a warning. */
static const char *json_word(enum verdict verdict)
{
	return verdicts[verdict == VERDICT_NOTICE ? VERDICT_WARNING : verdict].word;
}

void findings_print_json(FILE *out, const struct findings *findings)
{
	enum verdict worst = findings_worst(findings);
	json_auto_t *json = json_pack("{si ss s[]}", "format", 1, "verdict",
				      json_word(worst == VERDICT_SKIPPED ? VERDICT_OK : worst),
				      "findings");

	EACH_OF(f, findings, finding) {
		json_t *item = doc_append(doc_get(json, "findings"), json_object());

		doc_set_text(item, "check", check_name(f->check));
		doc_set_text(item, "verdict", json_word(f->verdict));
		doc_set(item, "text", doc_unicode(f->text));
		doc_set(item, "cure", doc_unicode(f->advice));
		if (*f->kind)
			doc_set_text(item, "kind", f->kind);
		if (finding_is_risk(f))
			doc_set_text(item, "risk", *f->advice ? "open" : "accepted");
		if (f->verdict == VERDICT_NOTICE || f->severity == SEVERITY_UNKNOWN)
			doc_set_text(item, "severity", severity_word(f->severity));
	}
	doc_write(out, json);
}
