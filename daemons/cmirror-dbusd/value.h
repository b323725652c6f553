/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * value.h - values of properties as plain bytes, so that memcmp() tells what has changed.
 *
 * They follow each other as in their D-Bus signature, without a gap: b, u, t and d are 8 bytes, s
 * and o end in NUL, an array is the number of its elements and then these. Only the signature tells
 * what the bytes mean (msg_put_value()).
 */
#ifndef CM_DBUSD_VALUE_H
#define CM_DBUSD_VALUE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Zero at first; free() ends @data. */
struct values {
	char *data;
	size_t len_bytes, room_bytes;
};

void value_number(struct values *values, uint64_t number);
void value_double(struct values *values, double number);
void value_text(struct values *values, const char *text);
/* "a,b" as an array of two strings, "" as one of none. */
void value_list(struct values *values, const char *list);

/* All but printable ASCII and newlines becomes '?': libdbus aborts at what is no UTF-8. */
void text_mend(char *text);

/*
 * For all that fails only for lack of memory: that ends the process, with a line. It has nothing
 * to lose, and its clients learn that they have to read anew, which half a signal would not tell.
 */
void must(bool is_done);

#endif
