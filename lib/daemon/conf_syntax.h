/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * conf_syntax.h - split the text of cmirror.conf into settings, each with its line number.
 *
 * The syntax is that of lvm.conf(5). libdevmapper's parser is not used: it reads 090 as 0, lets a
 * comment run past a carriage return, and keeps no line numbers. Pure.
 */
#ifndef CM_DAEMON_CONF_SYNTAX_H
#define CM_DAEMON_CONF_SYNTAX_H

#include "base/assert.h"
#include "base/err.h"

#define CONF_TOKEN_BYTES 256u /* longer tokens are cut, and end in "..." */

struct conf_token {
	char text[CONF_TOKEN_BYTES];
	bool is_quoted;
};

struct conf_setting {
	struct conf_token key;
	struct conf_token value; /* empty and unquoted for a section, or a list of not one item */
};

typedef int conf_setting_fn(void *ctx, const struct conf_setting *setting, struct cm_errmsg *err);

/*
 * Call @apply for each top-level setting or section of @text. Returns 0, or -EINVAL or the first
 * error of @apply, with "line N: cause" in @err.
 */
int conf_syntax_parse(const char *text, conf_setting_fn *apply, void *ctx,
		      struct cm_errmsg *err) CM_MUST_CHECK;

#endif
