/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * iface.h - the interfaces, as tables. Calls, introspection and signals know nothing but these, so
 * a line here and one in man/org.cmirror.ClusterMirror1.5 make a new property.
 *
 * What is released stays as it is; anything may be added. Pure.
 */
#ifndef CM_DBUSD_IFACE_H
#define CM_DBUSD_IFACE_H

#include <stdbool.h>
#include <stddef.h>

#include "daemons/cmirror-dbusd/value.h"

#define IFACE_NAME	"org.cmirror.ClusterMirror1"	/* on the bus, and before each interface */
#define IFACE_ROOT	"/org/cmirror/ClusterMirror1"
#define IFACE_MANAGER	IFACE_ROOT "/Manager"
#define IFACE_ERROR_UNAVAILABLE	IFACE_NAME ".Error.Unavailable"
#define IFACE_ERROR_TRY_AGAIN	IFACE_NAME ".Error.TryAgain"
#define IFACE_ERROR_PENDING	IFACE_NAME ".Error.Pending"
#define IFACE_ERROR_UNKNOWN_ID	IFACE_NAME ".Error.UnknownId"
#define IFACE_PROPS_MAX	48u
#define IFACE_ARGS_MAX	5u

struct item;

/* Each table ends with an entry without a name. */
struct prop {
	const char *name, *signature;
	void (*get)(const struct item *item, struct values *values);
	size_t offset;		/* without @get: it is this member of item->source */
};

#define PROP_MEMBER(name, type, member) \
	{ name, _Generic(((type *)0)->member, char *: "s", bool: "b", uint32_t: "u", \
			 uint64_t: "t"), NULL, offsetof(type, member) }

struct arg {
	const char *signature, *name;
};

enum method_id {
	METHOD_PEER,	/* libdbus answers these */
	METHOD_INTROSPECT,
	METHOD_GET,
	METHOD_GET_ALL,
	METHOD_SET,
	METHOD_GET_OBJECTS,
	METHOD_GET_CLUSTER,
	METHOD_LOOK_UP,
	METHOD_GET_STATS,
	METHOD_GET_RESULT,
	METHOD_PAUSE,
	METHOD_RESUME,
	METHOD_LIMIT,
	METHOD_DUMP,
	METHOD_OFFLINE,
	METHOD_ONLINE,
	METHOD_SCRUB,
	METHOD_COUNT,
};

struct method {
	const char *name;
	enum method_id id;
	struct arg in[IFACE_ARGS_MAX + 1], out;
};

struct signal {
	const char *name;
	struct arg arg[IFACE_ARGS_MAX + 1];
};

/* A table that it has no use for is NULL. */
struct iface {
	const char *name;
	const struct prop *prop;
	const struct method *method;
	const struct signal *signal;
};

extern const struct iface iface_peer, iface_introspectable, iface_properties, iface_objects;
/* The first signals of iface_manager are in the order of enum report_event_kind. */
extern const struct iface iface_manager, iface_mirror, iface_leg, iface_node, iface_job;
extern const struct iface iface_snapshot;

#endif
