/* SPDX-License-Identifier: GPL-2.0-only */
/* check_core.c - what must hold of a core log. */
#include "test/sim/sim.h"

static bool is_whole(const struct sim_node *nd)
{
	return nd->is_up && nd->has_daemon && nd->log && cml_is_whole(nd->log);
}

bool check_core_waits(const struct sim *s)
{
	struct cml_status st;
	uint32_t i;

	for (i = 0; s->opts.is_core && i < s->node_count; i++) {
		if (!is_whole(&s->node[i]))
			continue;
		cml_status(s->node[i].log, &st);
		if (st.unproven_count)
			return true;
	}
	return false;
}
