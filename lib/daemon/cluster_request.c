/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/daemon/cluster_request.h"

#include <stdarg.h>
#include <stdio.h>

#include "lib/daemon/paths.h"

int cluster_request(int timeout_s, ctl_line_fn *line, void *ctx, struct cm_errmsg *err,
		    const char *fmt, ...)
{
	char text[CTL_REQ_MAX / 4], request[CTL_REQ_MAX] = "request";
	va_list args;
	int r;

	va_start(args, fmt);
	(void)vsnprintf(text, sizeof(text), fmt, args);
	va_end(args);
	r = ctl_req_add(request, sizeof(request), "text", text);
	if (!r)
		return ctl_client_call(CLVMD_SOCKET, request, timeout_s, line, ctx, err);
	cm_err_set(err, "a name contains a newline");
	return r;
}
