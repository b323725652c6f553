/* SPDX-License-Identifier: GPL-2.0-only */
/* command_line.h - a line of an LVM script or of the LVM shell. */
#ifndef LVM_COMMAND_LINE_H
#define LVM_COMMAND_LINE_H

#define COMMAND_LINE_WORDS 64 /* LVM's limit, which includes the final NULL */

/*
 * Splits @line in place by LVM's rules: quotes and # count only at the start of a word, and there
 * are no escapes. Returns false if it has too many words.
 */
bool command_line_split(char *line, char *word[COMMAND_LINE_WORDS]);

#endif
