/* SPDX-License-Identifier: GPL-2.0-only */
/* client_choice.c - see client_choice.h. */
#include "daemons/clvmd/worker/client_choice.h"

#include <unistd.h>

#include "daemons/clvmd/worker/cmq.h"
#include "lib/daemon/conf.h"
#include "lib/daemon/paths.h"
#include "lib/device/dmdev.h"
#include "lib/mirror/mir_legs.h"

/* The kernel runs modprobe for an unknown target. cmirrord must not wait for that, but we can. */
static bool module_load(void)
{
	return !access(MODULE_DIR, F_OK) || dmdev_has_target("cmirror");
}

int client_look(struct client_choice *choice, struct cm_errmsg *err)
{
	struct cmq_status status;
	bool is_invalid, has_module;
	struct cm_errmsg ignored;
	struct conf conf;
	int r;

	conf_defaults(&conf);
	is_invalid = conf_read(CM_CONF_FILE, &conf, &ignored);
	has_module = conf.client != CONF_CLIENT_CONNECTOR && module_load();
	r = cmq_status(NULL, &status, err);
	if (r)
		return r;
	choice->client = status.client;
	if (status.client == MIR_CLIENT_MODULE && !dmdev_has_target_version("cmirror", 1, 2))
		choice->obstacle = CLIENT_OLD_MODULE;
	else if (status.client == MIR_CLIENT_MODULE || conf.client == CONF_CLIENT_CONNECTOR)
		choice->obstacle = CLIENT_USABLE;
	else if (is_invalid)
		choice->obstacle = CLIENT_BAD_CONF;
	else
		choice->obstacle = has_module ? CLIENT_NOT_BOUND : CLIENT_NO_MODULE;
	return 0;
}

int client_choose(const struct mir *mir, enum mir_client *client, struct cm_errmsg *err)
{
	struct client_choice choice;
	int r = client_look(&choice, err);

	if (!r && (choice.obstacle != CLIENT_OLD_MODULE || mir_has_core_log(mir)))
		r = client_obstacle_explain(choice.obstacle, err);
	if (!r)
		*client = choice.client;
	return r;
}
