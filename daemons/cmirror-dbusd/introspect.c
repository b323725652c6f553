/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/cmirror-dbusd/introspect.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* What follows "@path/" in the path of @item; NULL when that is not below, or @item is the end. */
static const char *below(const struct scene *scene, const struct item *item, const char *path)
{
	size_t len = strcmp(path, "/") ? strlen(path) : 0;

	if (item == scene->item + scene->item_count || strncmp(item->path, path, len))
		return NULL;
	return item->path[len] == '/' ? item->path + len + 1 : NULL;
}

/* '/' sorts before all else that a path may have: what is below one follows it directly. */
static const struct item *first_below(const struct scene *scene, const char *path)
{
	const struct item *item = scene_find(scene, path);

	return item ? item + 1 : scene_from(scene, path);
}

struct ifaces introspect_ifaces(const struct scene *scene, const char *path)
{
	struct ifaces all = { { &iface_peer, &iface_introspectable } };
	const struct item *item = scene_find(scene, path);

	if (item) {
		all.iface[2] = &iface_properties;
		all.iface[3] = item->iface;
	} else if (!strcmp(path, IFACE_ROOT)) {
		all.iface[2] = &iface_objects;
	} else if (!below(scene, first_below(scene, path), path)) {
		all.iface[0] = NULL;
	}
	return all;
}

static void arg_print(FILE *xml, const struct arg *arg, const char *rest)
{
	(void)fprintf(xml, "   <arg name=\"%s\" type=\"%s\"%s/>\n", arg->name, arg->signature,
		      rest);
}

static void iface_print(FILE *xml, const struct iface *iface)
{
	const struct method *method;
	const struct signal *sig;
	const struct prop *prop;
	const struct arg *arg;

	(void)fprintf(xml, " <interface name=\"%s\">\n", iface->name);
	for (prop = iface->prop; prop && prop->name; prop++)
		(void)fprintf(xml, "  <property name=\"%s\" type=\"%s\" access=\"read\"/>\n",
			      prop->name, prop->signature);
	for (method = iface->method; method && method->name; method++) {
		(void)fprintf(xml, "  <method name=\"%s\">\n", method->name);
		for (arg = method->in; arg->name; arg++)
			arg_print(xml, arg, " direction=\"in\"");
		if (method->out.name)
			arg_print(xml, &method->out, " direction=\"out\"");
		(void)fputs("  </method>\n", xml);
	}
	for (sig = iface->signal; sig && sig->name; sig++) {
		(void)fprintf(xml, "  <signal name=\"%s\">\n", sig->name);
		for (arg = sig->arg; arg->name; arg++)
			arg_print(xml, arg, "");
		(void)fputs("  </signal>\n", xml);
	}
	(void)fputs(" </interface>\n", xml);
}

static void children_print(FILE *xml, const struct scene *scene, const char *path)
{
	const char *name, *last = "";
	size_t len, last_len = 0;
	const struct item *item;

	for (item = first_below(scene, path); (name = below(scene, item, path)); item++) {
		len = strcspn(name, "/");
		if (len != last_len || memcmp(name, last, len))
			(void)fprintf(xml, " <node name=\"%.*s\"/>\n", (int)len, name);
		last = name;
		last_len = len;
	}
}

static char *node_text(const struct iface *const *iface, const struct scene *scene,
		       const char *path)
{
	size_t len_bytes;
	char *text;
	FILE *xml = open_memstream(&text, &len_bytes);

	must(xml);
	(void)fputs("<!DOCTYPE node PUBLIC\n"
		    " \"-//freedesktop//DTD D-BUS Object Introspection 1.0//EN\"\n"
		    " \"http://www.freedesktop.org/standards/dbus/1.0/introspect.dtd\">\n"
		    "<node>\n", xml);
	for (; *iface; iface++)
		iface_print(xml, *iface);
	if (scene)
		children_print(xml, scene, path);
	(void)fputs("</node>\n", xml);
	must(!ferror(xml) && !fclose(xml));
	return text;
}

char *introspect_path(const struct scene *scene, const char *path)
{
	struct ifaces all = introspect_ifaces(scene, path);

	return node_text(all.iface, scene, path);
}

char *introspect_all(void)
{
	static const struct iface *const ours[] = {
		&iface_manager, &iface_mirror, &iface_leg, &iface_node, &iface_job,
		&iface_snapshot, NULL,
	};

	return node_text(ours, NULL, NULL);
}
