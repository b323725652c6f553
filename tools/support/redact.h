/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * redact.h - removes secrets from the texts of a support archive. In doubt it removes too much.
 * Pure.
 *
 * A secret is recognized by its place (after a word like "password", in the arguments of a fence
 * agent, in a URL), and by its value, if a configuration file has shown that.
 */
#ifndef CM_TOOLS_SUPPORT_REDACT_H
#define CM_TOOLS_SUPPORT_REDACT_H

#include <stdio.h>

#include "lib/report/overview/doc.h"

#define REDACTED "[removed]"

/* Do the first @len bytes of @name introduce a secret? The text after them counts too. */
bool redact_is_secret_name(const char *name, size_t len);

/* Adds the values of the secret settings in @text, with lines like key=value, to a set. */
void redact_learn(json_t *secrets, const char *text);

/* Writes @text without secrets. Each line ends with a newline. @text is changed. */
void redact_write(FILE *out, char *text, json_t *secrets);

#endif
