/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/cluster/group_list.h"

#include <corosync/cpg.h>
#include <errno.h>
#include <poll.h>
#include <stdio.h>

#define RETRIES		100
#define RETRY_MS	100

static cs_error_t iterate(cpg_handle_t handle, int (*visit)(void *, const char *, unsigned int),
			  void *ctx, int *result)
{
	struct cpg_iteration_description_t member;
	char name[CPG_MAX_NAME_LENGTH + 1];
	cpg_iteration_handle_t iteration;
	cs_error_t r = cpg_iteration_initialize(handle, CPG_ITERATION_ALL, NULL, &iteration);

	if (r != CS_OK)
		return r;
	while (!*result && (r = cpg_iteration_next(iteration, &member)) == CS_OK) {
		(void)snprintf(name, sizeof(name), "%.*s", (int)member.group.length,
			       member.group.value);
		*result = visit(ctx, name, member.nodeid);
	}
	(void)cpg_iteration_finalize(iteration);
	return r == CS_ERR_NO_SECTIONS ? CS_OK : r;
}

int group_list(int (*visit)(void *ctx, const char *group, unsigned int nodeid), void *ctx,
	       struct cm_errmsg *err)
{
	cs_error_t r = CS_ERR_TRY_AGAIN;
	cpg_handle_t handle;
	int result = 0;

	for (int i = 0; i < RETRIES && r == CS_ERR_TRY_AGAIN; i++) {
		(void)poll(NULL, 0, i ? RETRY_MS : 0);
		r = cpg_initialize(&handle, NULL);
		if (r == CS_ERR_LIBRARY)
			return 0;
		if (r != CS_OK)
			continue;
		r = iterate(handle, visit, ctx, &result);
		(void)cpg_finalize(handle);
	}
	if (r == CS_OK)
		return result;
	cm_err_set(err, "cannot list corosync's groups: %s", cs_strerror(r));
	return -EIO;
}
