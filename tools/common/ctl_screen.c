/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/common/ctl_screen.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

#include "lib/report/report.h"

#define COLUMNS_MIN	40u
#define COLUMNS_MAX	1000u

static const char *env(const char *name)
{
	const char *value = getenv(name);

	return value ? value : "";
}

void screen_measure(struct screen *screen)
{
	struct winsize size = {.ws_col = 0};
	unsigned long columns = strtoul(env("COLUMNS"), NULL, 10);

	if (!ioctl(fileno(screen->out), TIOCGWINSZ, &size) && size.ws_col)
		columns = size.ws_col;
	screen->columns = !columns ? 80 : columns < COLUMNS_MIN ? COLUMNS_MIN :
			  columns > COLUMNS_MAX ? COLUMNS_MAX : (unsigned int)columns;
	screen->rows = size.ws_row ? size.ws_row : 24;
}

/* By its name: the terminal is another machine's, whose locale need not be installed here. */
static bool is_utf8(void)
{
	const char *name = *env("LC_ALL") ? env("LC_ALL") :
			   *env("LC_CTYPE") ? env("LC_CTYPE") : env("LANG");

	return strcasestr(name, "utf-8") || strcasestr(name, "utf8");
}

bool screen_open(struct screen *screen, const char *colour)
{
	*screen = (struct screen){.out = stdout, .has_utf8 = is_utf8()};
	screen->is_terminal = isatty(STDOUT_FILENO) && strcmp(env("TERM"), "dumb");
	screen->has_colour = !strcmp(colour, "always") ||
			     (!strcmp(colour, "auto") && screen->is_terminal && !*env("NO_COLOR"));
	screen_measure(screen);
	return !strcmp(colour, "auto") || !strcmp(colour, "always") || !strcmp(colour, "never");
}

void screen_ink(const struct screen *screen, enum ink ink, const char *fmt, ...)
{
	static const char *const sgr[] = {
		[INK_HEAD] = "1", [INK_GOOD] = "32", [INK_BUSY] = "1;35", [INK_BAD] = "1;31",
		[INK_COPY] = "30;43", [INK_DIRTY] = "30;46",
	};
	bool is_inked = screen->has_colour && ink != INK_PLAIN;
	va_list args;

	if (is_inked)
		fprintf(screen->out, "\033[%sm", sgr[ink]);
	va_start(args, fmt);
	vfprintf(screen->out, fmt, args);
	va_end(args);
	if (is_inked)
		fputs("\033[m", screen->out);
}

/* As much of @text as fits, up to a blank; a word that is too long, whole. */
static size_t fitting(const char *text, size_t room)
{
	const char *blank;

	if (strlen(text) <= room)
		return strlen(text);
	blank = memrchr(text, ' ', room + 1);
	return blank && blank > text ? (size_t)(blank - text) : 1 + strcspn(text + 1, " ");
}

void screen_note(const struct screen *screen, unsigned int indent, enum ink ink, const char *fmt,
		 ...)
{
	char text[2048];
	unsigned int left = indent;
	va_list args;
	size_t len;

	va_start(args, fmt);
	(void)vsnprintf(text, sizeof(text), fmt, args);
	va_end(args);
	for (const char *at = text; *at; at += len + (at[len] == ' '), left = indent + 2) {
		len = screen->is_terminal ? fitting(at, screen->columns - left) : strlen(at);
		fprintf(screen->out, "%*s", (int)left, "");
		screen_ink(screen, ink, "%.*s", (int)len, at);
		fputc('\n', screen->out);
	}
}

void screen_bar(const struct screen *screen, unsigned int width, uint64_t done, uint64_t all)
{
	unsigned int full = (unsigned int)((double)done / (double)all * width);

	for (unsigned int i = 0; i < width; i++)
		if (i < full)
			screen_ink(screen, INK_GOOD, screen->has_utf8 ? "█" : "#");
		else
			fputs(screen->has_utf8 ? "░" : ".", screen->out);
}

struct word size_text(uint64_t bytes)
{
	static const char *const unit[] = {"B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"};
	double value = (double)bytes;
	struct word word;
	size_t i = 0;

	for (; value >= 1023.5; i++)
		value /= 1024;
	(void)snprintf(word.text, sizeof(word.text), "%.*f %s",
		       value < 99.95 && value != (double)(unsigned int)value, value, unit[i]);
	return word;
}

struct word time_text(uint64_t seconds)
{
	unsigned int minutes = (unsigned int)((seconds % 172800 + 30) / 60);
	struct word word;

	if (seconds < 120)
		(void)snprintf(word.text, sizeof(word.text), "%u s", (unsigned int)seconds);
	else if (seconds >= 172800)
		(void)snprintf(word.text, sizeof(word.text), "%llu days",
			       (unsigned long long)(seconds / 86400));
	else if (minutes < 120)
		(void)snprintf(word.text, sizeof(word.text), "%u min", minutes);
	else
		(void)snprintf(word.text, sizeof(word.text), "%u h %u min", minutes / 60,
			       minutes % 60);
	return word;
}

struct word date_text(const char *format, int64_t time_s)
{
	struct word word;
	struct tm tm;

	if (!localtime_r(&(time_t){ time_s }, &tm) ||
	    !strftime(word.text, sizeof(word.text), format, &tm))
		*word.text = '\0';
	return word;
}

bool rate_parse(const char *text, uint64_t *bytes_s)
{
	static const char units[] = "bkmgt";
	size_t len = strspn(text, "0123456789.,");
	const char *rest = text + len + strspn(text + len, " "), *unit = units + 2;
	char number[32], *comma, *end;
	double value;

	if (!strcasecmp(text, "unlimited")) {
		*bytes_s = 0;
		return true;
	}
	(void)snprintf(number, sizeof(number), "%.*s", (int)len, text);
	comma = strchr(number, ',');
	if (comma && strlen(comma + 1) != 3)	/* "1,000" is ambiguous */
		*comma = '.';
	value = strtod(number, &end);
	if (*rest)
		unit = strchr(units, tolower((unsigned char)*rest++));
	if (!len || (size_t)(end - number) != len || !unit)
		return false;
	rest += unit > units && tolower((unsigned char)*rest) == 'i';
	rest += unit > units && tolower((unsigned char)*rest) == 'b';
	value *= (double)(1ull << 10 * (unit - units));
	if ((*rest && strcasecmp(rest, "/s") && strcasecmp(rest, "/sec")) ||
	    value > (double)REPORT_RATE_MAX_BYTES_S || (value > 0 && value < 1024))
		return false;
	*bytes_s = (uint64_t)value;
	return true;
}
