/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/about.h"

#include <stdio.h>

#include "base/file.h"
#include "base/hash.h"
#include "lib/daemon/conf.h"
#include "lib/daemon/paths.h"

void about_make(const char *conf_path, const char *machine_id_path, char about[CVW_TEXT_BYTES])
{
	char id[32], machine[32] = "", words[CONF_WORDS_BYTES] = "";
	struct cm_errmsg ignored;	/* cmirrord says it */
	struct conf conf;

	if (file_head(machine_id_path, id, sizeof(id)) == sizeof(id))
		(void)snprintf(machine, sizeof(machine), " machine=%016llx",
			       (unsigned long long)cm_hash64(0, id, sizeof(id)));
	conf_defaults(&conf);
	if (!conf_read(conf_path, &conf, &ignored))
		conf_words(&conf, words);
	(void)snprintf(about, CVW_TEXT_BYTES, "release=%s%s%s%s", CM_VERSION, machine,
		       *words ? " " : "", words);
}
