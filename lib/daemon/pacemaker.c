/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/daemon/pacemaker.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "lib/daemon/paths.h"

#define STANDBY_FILE CM_RUN_DIR "/standby"	/* of scripts/units/pacemaker.in */

static unsigned int saved_cib_parse(cib_volume_fn *fn, void *ctx)
{
	char *xml = file_text(PACEMAKER_CIB);
	unsigned int facts = cib_parse(xml, fn, ctx);

	free(xml);
	return facts;
}

bool pacemaker_owns_locks(void)
{
	return saved_cib_parse(NULL, NULL) & CIB_OWNS_LOCKS;
}

bool pacemaker_is_standby(void)
{
	return !access(STANDBY_FILE, F_OK);
}

/* By the socket of its fencer, which costs less than a search of all processes. */
bool pacemaker_fencer_runs(void)
{
	char *sockets = file_text("/proc/net/unix");
	bool is_found = sockets && strstr(sockets, "stonith-ng");

	free(sockets);
	return is_found;
}

void pacemaker_volume_each(cib_volume_fn *fn, void *ctx)
{
	(void)saved_cib_parse(fn, ctx);
}
