/* SPDX-License-Identifier: GPL-2.0-only */
/* introspect.h - which interfaces a path has, and the XML that says so. Pure. */
#ifndef CM_DBUSD_INTROSPECT_H
#define CM_DBUSD_INTROSPECT_H

#include "daemons/cmirror-dbusd/scene.h"

struct ifaces {
	const struct iface *iface[5];	/* ended by NULL */
};

/* None, unless @path is an object or on the way to one. */
struct ifaces introspect_ifaces(const struct scene *scene, const char *path);

/* To be freed. */
char *introspect_path(const struct scene *scene, const char *path);
/* All of our own interfaces in one node. */
char *introspect_all(void);

#endif
