/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/cmirror-dbusd/value.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/daemon/lg.h"

static char *append(struct values *values, const void *data, size_t len_bytes)
{
	char *at;

	if (values->len_bytes + len_bytes > values->room_bytes) {
		values->room_bytes = 2 * (values->len_bytes + len_bytes);
		values->data = realloc(values->data, values->room_bytes);
		must(values->data);
	}
	at = values->data + values->len_bytes;
	values->len_bytes += len_bytes;
	return memcpy(at, data, len_bytes);
}

void value_number(struct values *values, uint64_t number)
{
	(void)append(values, &number, sizeof(number));
}

void value_double(struct values *values, double number)
{
	(void)append(values, &number, sizeof(number));
}

void value_text(struct values *values, const char *text)
{
	text_mend(append(values, text, strlen(text) + 1));
}

void value_list(struct values *values, const char *list)
{
	uint64_t count = *list != '\0';
	const char *in;
	char *out;

	for (in = list; *in; in++)
		count += *in == ',';
	value_number(values, count);
	if (!count)
		return;
	out = append(values, list, strlen(list) + 1);
	text_mend(out);
	while ((out = strchr(out, ',')))
		*out++ = '\0';
}

void text_mend(char *text)
{
	for (; *text; text++)
		if ((*text < ' ' || *text > '~') && *text != '\n')
			*text = '?';
}

void must(bool is_done)
{
	if (is_done)
		return;
	lg_err("out of memory: exiting");
	lg_close();
	_exit(1);
}
