/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/lvm/lvm_config.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "lib/lvm/lvm_cmd.h"

#define TIMEOUT_S 30

int lvm_config_read(const char *override, struct dm_config_tree **tree, struct cm_errmsg *err)
{
	char *argv[] = { (char *)"lvm", (char *)"lvmconfig", (char *)"--typeconfig=full", NULL,
			 NULL };
	struct dm_config_tree *parsed;
	char *text = NULL;
	int r;

	if (override && *override && asprintf(&argv[3], "--config=%s", override) < 0) {
		cm_err_set(err, "out of memory");
		return -ENOMEM;
	}
	r = lvm_cmd_run(argv, TIMEOUT_S, &text, err);
	free(argv[3]);
	if (r)
		return r;
	parsed = dm_config_from_string(text);
	free(text);
	if (!parsed) {
		cm_err_set(err, "cannot parse the output of lvmconfig --typeconfig full");
		return -EBADMSG;
	}
	*tree = parsed;
	return 0;
}
