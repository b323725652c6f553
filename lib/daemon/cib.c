/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/daemon/cib.h"

#include <expat.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/assert.h"

enum field { ID, TEMPLATE, CLASS, TYPE, VG, LV, ACCESS, MODE, PARTIAL, MAJORITY, FIELD_COUNT };

/* Attributes of the element up to TYPE, then parameters. */
static const char *const field_names[FIELD_COUNT] = {
	"id", "template", "class", "type", "vgname", "lvname", "vg_access_mode", "activation_mode",
	"partial_activation", "majority_pvs",
};

struct resource {
	struct resource *next;
	bool is_template;
	char field[FIELD_COUNT][CIB_NAME_BYTES];
};

struct parser {
	struct resource *first, **last;
	struct resource *open;		/* whose element has not ended */
	bool in_parameters, in_properties;
	unsigned int depth, open_depth;
	unsigned int facts;
};

static const char *attribute_of(const char **attributes, const char *name)
{
	for (; *attributes; attributes += 2)
		if (!strcmp(attributes[0], name))
			return attributes[1];
	return "";
}

static bool is_among(const char *word, const char *const *words)
{
	while (*words && strcasecmp(word, *words) != 0)
		words++;
	return *words;
}

#define IS_AMONG(word, ...) is_among(word, (const char *const[]){ __VA_ARGS__, NULL })

/* The first value counts, and a template's comes after the resource's own. */
static void field_set(struct resource *resource, enum field field, const char *value)
{
	if (!*resource->field[field])
		(void)snprintf(resource->field[field], CIB_NAME_BYTES, "%s", value);
}

static void resource_open(struct parser *parser, bool is_template, const char **attributes)
{
	struct resource *resource = calloc(1, sizeof(*resource));

	CM_ASSERT(resource);
	resource->is_template = is_template;
	for (enum field field = ID; field <= TYPE; field++)
		field_set(resource, field, attribute_of(attributes, field_names[field]));
	*parser->last = parser->open = resource;
	parser->last = &resource->next;
	parser->open_depth = parser->depth;
}

static void pair_take(struct parser *parser, const char *name, const char *value)
{
	/* Pacemaker 3.0.2 has renamed stonith-enabled, and still accepts that name. */
	if (parser->in_properties &&
	    IS_AMONG(name, "fencing-enabled", "stonith-enabled", "startup-fencing") &&
	    IS_AMONG(value, "false", "no", "n", "off", "0"))
		parser->facts |= CIB_NO_STARTUP_FENCING;
	for (enum field field = VG; parser->in_parameters && field < FIELD_COUNT; field++)
		if (!strcmp(name, field_names[field]))
			field_set(parser->open, field, value);
}

static void element_start(void *ctx, const char *name, const char **attributes)
{
	struct parser *parser = ctx;

	parser->depth++;
	if (!parser->open && IS_AMONG(name, "primitive", "template"))
		resource_open(parser, !strcmp(name, "template"), attributes);
	else if (!strcmp(name, "instance_attributes"))	/* an operation has them too */
		parser->in_parameters = parser->open && parser->depth == parser->open_depth + 1;
	else if (!strcmp(name, "cluster_property_set"))
		parser->in_properties = true;
	else if (!strcmp(name, "nvpair"))
		pair_take(parser, attribute_of(attributes, "name"),
			  attribute_of(attributes, "value"));
}

static void element_end(void *ctx, const char *name)
{
	struct parser *parser = ctx;

	if (parser->depth-- == parser->open_depth)
		parser->open = NULL;
	if (!parser->open || !strcmp(name, "instance_attributes"))
		parser->in_parameters = false;
	if (!strcmp(name, "cluster_property_set"))
		parser->in_properties = false;
}

static void template_apply(const struct parser *parser, struct resource *resource)
{
	for (const struct resource *other = parser->first; other; other = other->next)
		if (other->is_template && !strcmp(other->field[ID], resource->field[TEMPLATE]))
			for (enum field field = CLASS; field < FIELD_COUNT; field++)
				field_set(resource, field, other->field[field]);
}

static bool has_agent(const struct resource *resource, const char *type)
{
	return !strcmp(resource->field[CLASS], "ocf") && !strcmp(resource->field[TYPE], type);
}

/* As the agents' ocf_is_true. */
static bool is_true(const char *value)
{
	return IS_AMONG(value, "true", "yes", "on", "1", "ja");
}

static void volume_report(const struct resource *resource, cib_volume_fn *fn, void *ctx)
{
	struct cib_volume volume = {
		.is_exclusive = strcmp(resource->field[MODE], "shared") != 0,
		.has_partial_activation = is_true(resource->field[PARTIAL]),
		.has_majority_pvs = is_true(resource->field[MAJORITY]),
	};

	memcpy(volume.id, resource->field[ID], sizeof(volume.id));
	memcpy(volume.vg, resource->field[VG], sizeof(volume.vg));
	memcpy(volume.lv, resource->field[LV], sizeof(volume.lv));
	fn(ctx, &volume);
}

bool cib_volume_starts_degraded(const struct cib_volume *volume, const char *agent)
{
	return volume->has_partial_activation ||
	       (volume->has_majority_pvs && agent && strstr(agent, "OCF_RESKEY_majority_pvs"));
}

unsigned int cib_parse(const char *xml, cib_volume_fn *fn, void *ctx)
{
	struct parser parser = { .last = &parser.first };
	XML_Parser expat = xml ? XML_ParserCreate(NULL) : NULL;

	if (!expat)
		return 0;
	XML_SetUserData(expat, &parser);
	XML_SetElementHandler(expat, element_start, element_end);
	(void)XML_Parse(expat, xml, (int)strlen(xml), XML_TRUE);
	XML_ParserFree(expat);
	for (struct resource *resource = parser.first; resource; resource = resource->next) {
		if (resource->is_template)
			continue;
		template_apply(&parser, resource);
		parser.facts |= has_agent(resource, "controld") ? CIB_CONTROLD : 0;
		parser.facts |= has_agent(resource, "lvmlockd") ? CIB_LVMLOCKD : 0;
		if (fn && has_agent(resource, "LVM-activate") &&
		    !strcmp(resource->field[ACCESS], "lvmlockd"))
			volume_report(resource, fn, ctx);
	}
	for (struct resource *next; parser.first; parser.first = next) {
		next = parser.first->next;
		free(parser.first);
	}
	return parser.facts;
}
