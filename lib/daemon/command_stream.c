/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/daemon/command_stream.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"

struct command_line command_line_encode(const char *word, const char *data, size_t len)
{
	struct command_line line;
	char *end = line.text + snprintf(line.text, sizeof(line.text), "%.8s ", word);

	CM_ASSERT(len <= COMMAND_OUTPUT_DATA);
	for (size_t i = 0; i < len; i++)
		(void)snprintf(end + 2 * i, 3, "%02x", (unsigned char)data[i]);
	return line;
}

ssize_t command_line_decode(const char *line, const char *word, char data[COMMAND_OUTPUT_DATA])
{
	size_t digits;

	if (strncmp(line, word, strlen(word)) != 0 || line[strlen(word)] != ' ')
		return -1;
	line += strlen(word) + 1;
	digits = strspn(line, "0123456789abcdef");
	if (line[digits] || digits % 2 || digits / 2 > COMMAND_OUTPUT_DATA)
		return -1;
	for (size_t i = 0; i < digits; i += 2)
		data[i / 2] = (char)strtoul((char[]){ line[i], line[i + 1], '\0' }, NULL, 16);
	return (ssize_t)digits / 2;
}
