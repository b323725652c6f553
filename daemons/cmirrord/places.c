/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/cmirrord/places.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "daemons/cmirrord/dmtab.h"
#include "daemons/cmirrord/log_copies.h"
#include "lib/cluster/clu_hub.h"
#include "lib/daemon/paths.h"
#include "lib/kernel/kch_socket.h"

static void usual(const char *provider, struct places *places);
static int of_node(const char *node_dir, struct places *places, struct cm_errmsg *err);
static void in_dir(char *path, const char *dir, const char *name);

int places_find(const char *provider, struct places *places, struct cm_errmsg *err)
{
	memset(places, 0, sizeof(*places));
	if (provider && !strncmp(provider, HUB_PREFIX, strlen(HUB_PREFIX)))
		return of_node(provider + strlen(HUB_PREFIX), places, err);
	usual(provider, places);
	return 0;
}

static void usual(const char *provider, struct places *places)
{
	if (!provider)
		provider = access(PLACES_COROSYNC_CONF, F_OK) ? "local" : "corosync";
	(void)snprintf(places->provider, sizeof(places->provider), "%s", provider);
	(void)snprintf(places->run_dir, sizeof(places->run_dir), "%s", CM_RUN_DIR);
	(void)snprintf(places->state_dir, sizeof(places->state_dir), "%s", CM_STATE_DIR);
	(void)snprintf(places->conf_file, sizeof(places->conf_file), "%s", CM_CONF_FILE);
	(void)snprintf(places->pidfile, sizeof(places->pidfile), "%s", CMIRRORD_PIDFILE);
	(void)snprintf(places->ctl_path, sizeof(places->ctl_path), "%s", CMIRRORD_SOCKET);
	in_dir(places->holder_path, CM_RUN_DIR, "holder.sock");
	in_dir(places->crash_file, CM_RUN_DIR, "cmirrord.crash");
	places->kch_ops = kch_connector;
}

static int of_node(const char *node_dir, struct places *places, struct cm_errmsg *err)
{
	char *dir = realpath(node_dir, NULL);
	int r = dir ? 0 : -errno;

	if (!r && strlen(dir) >= PLACES_PATH_MAX - 32)	/* sockets are in it */
		r = -ENAMETOOLONG;
	if (!r) {
		(void)snprintf(places->provider, sizeof(places->provider), HUB_PREFIX "%s", dir);
		(void)snprintf(places->node_dir, sizeof(places->node_dir), "%s", dir);
		(void)snprintf(places->run_dir, sizeof(places->run_dir), "%s", dir);
		in_dir(places->state_dir, dir, "state");
		in_dir(places->conf_file, dir, "cmirror.conf");
		in_dir(places->pidfile, dir, "cmirrord.pid");
		in_dir(places->ctl_path, dir, "cmirrord.sock");
		in_dir(places->holder_path, dir, "holder.sock");
		in_dir(places->crash_file, dir, "cmirrord.crash");
		kch_socket_ops(&places->kch_ops);
	} else {
		cm_err_set(err, "node directory %s: %s", node_dir, cm_strerror(r));
	}
	free(dir);
	return r;
}

static void in_dir(char *path, const char *dir, const char *name)
{
	(void)snprintf(path, PLACES_PATH_MAX + 32, "%s/%s", dir, name);
}

int places_enter(const struct places *places, struct cm_errmsg *err)
{
	int r;

	if (!places->node_dir[0])
		return 0;
	if (chdir(places->node_dir)) {
		r = -errno;
		cm_err_set(err, "%s: %s", places->node_dir, cm_strerror(r));
		return r;
	}
	dmtab_from("tables");
	log_copies_use_files();
	return 0;
}
