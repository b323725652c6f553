/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/daemon/peer_releases.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lib/daemon/ctl.h"
#include "lib/daemon/paths.h"

struct search {
	char least[32];
	bool has_older;
};

static void peer_note(void *ctx, const char *key, const char *value)
{
	struct search *search = ctx;

	search->has_older |= !strcmp(key, "about") && strverscmp(value, search->least) < 0;
}

int peer_releases_check(const char *release, int timeout_s, struct cm_errmsg *err)
{
	struct search search = { .has_older = false };

	(void)snprintf(search.least, sizeof(search.least), "release=%s", release);
	if (ctl_client_call(CLVMD_SOCKET, "peers", timeout_s, peer_note, &search, err))
		return -ENOTCONN;
	cm_err_set(err, "a node runs a release before %s; see cmirrorctl doctor", release);
	return search.has_older ? -EOPNOTSUPP : 0;
}
