/* SPDX-License-Identifier: GPL-2.0-only */
/* legs_keys.c - the keys of legs_ctl.h. One table serves both printing and parsing. */
#include "lib/daemon/legs_ctl.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define MASK_MAX ((1u << LEGS_MAX) - 1)

struct field {
	const char *key;
	size_t off, bytes;
	uint32_t count;			/* more than 1 for a list with blanks */
	uint64_t max;
	const char *const *names;	/* of the values 0 to max; NULL = numbers */
};

#define FIELD(type, key, member, count, max, names) \
	{ key, offsetof(type, member), sizeof(((type *)NULL)->member), count, max, names }
#define NUMBER(key, member, max)	FIELD(struct legs_report, key, member, 1, max, NULL)
#define LIST(key, first, max)		FIELD(struct legs_report, key, first, LEGS_MAX, max, NULL)
#define WORD(key, member, names) \
	FIELD(struct legs_report, key, member, 1, CM_ARRAY_COUNT(names) - 1, names)

static const char *const pin_names[] = { "none", "waiting", "ready", "refused" };
static const char *const refusal_names[] = {
	"none", "stale", "no-witness", "diverged", "no-log", "other",
};

CM_STATIC_ASSERT(CM_ARRAY_COUNT(pin_names) == CML_PIN_REFUSED + 1);
CM_STATIC_ASSERT(CM_ARRAY_COUNT(refusal_names) == LEG_REFUSAL_OTHER + 1);

static const struct field report_fields[] = {
	NUMBER("legs_count", status.set.count, LEGS_MAX),
	NUMBER("legs_images", status.set.images, MASK_MAX),
	NUMBER("legs_logs", status.set.logs, MASK_MAX),
	LIST("legs_ids", status.set.id[0], UINT32_MAX),
	NUMBER("legs_gen", status.states.gen, UINT64_MAX),
	NUMBER("legs_live", status.states.live, MASK_MAX),
	NUMBER("legs_current", status.states.current, MASK_MAX),
	NUMBER("legs_joining", status.states.joining, MASK_MAX),
	NUMBER("legs_committed", status.states.committed, MASK_MAX),
	NUMBER("legs_returned", status.states.returned, MASK_MAX),
	NUMBER("legs_untracked", status.states.untracked, MASK_MAX),
	NUMBER("legs_offline", status.states.offline, MASK_MAX),
	NUMBER("legs_diverged", status.states.diverged, MASK_MAX),
	LIST("legs_min_gen", status.states.min_gen[0], UINT64_MAX),
	LIST("legs_left_gen", status.states.left_gen[0], UINT64_MAX),
	LIST("legs_since_s", status.states.since_s[0], UINT64_MAX),
	LIST("legs_missed", status.missed[0], UINT64_MAX),
	LIST("legs_unreached_by", status.unreached_by[0], UINT32_MAX),
	NUMBER("legs_drain_epoch", status.drain_epoch, UINT64_MAX),
	NUMBER("legs_uncompared", status.uncompared, MASK_MAX),
	NUMBER("legs_to_compare", status.to_compare, MASK_MAX),
	LIST("legs_compared", status.compared[0], UINT32_MAX),
	LIST("legs_causes", status.cause[0], UINT8_MAX),
	LIST("legs_failures", status.failures[0], UINT32_MAX),
	LIST("legs_domains", status.domains.of[0], UINT32_MAX),
	NUMBER("preferred_domain", status.domains.preferred, UINT32_MAX),
	NUMBER("is_committed", status.is_committed, 1),
	NUMBER("commit_waits_for", status.waits_for, UINT32_MAX),
	NUMBER("cut_off_node", status.cut_off, UINT32_MAX),
	NUMBER("is_cut_off", status.is_cut_off, 1),
	NUMBER("is_reserved_out", status.is_reserved_out, 1),
	NUMBER("marks_ask", status.marks_ask, UINT64_MAX),
	NUMBER("needs_table", status.needs_table, 1),
	NUMBER("write_errors", write_errors, UINT64_MAX),
	NUMBER("witness_failed", witness_failed, 1),
	NUMBER("layout_legs", status.layout.legs, MASK_MAX),
	NUMBER("layout_source", status.layout.source, LEG_IMAGES_MAX - 1),
	NUMBER("layout_write_only", status.layout.write_only, MASK_MAX),
	WORD("pin", status.pin, pin_names),
	WORD("pin_refusal", status.refusal, refusal_names),
	{ .key = NULL },
};

static const struct field pin_fields[] = {
	FIELD(struct cml_pin, "wants_layout", wants_layout, 1, 1, NULL),
	FIELD(struct cml_pin, "missing", missing, 1, MASK_MAX, NULL),
	FIELD(struct cml_pin, "force", force, 1, MASK_MAX, NULL),
	FIELD(struct cml_pin, "witnesses_complete", witnesses.is_complete, 1, 1, NULL),
	FIELD(struct cml_pin, "stale_gen", witnesses.stale_gen[0], LEGS_MAX, INT64_MAX / 2, NULL),
	FIELD(struct cml_pin, "min_gen", witnesses.min_gen[0], LEGS_MAX, INT64_MAX / 2, NULL),
	FIELD(struct cml_pin, "witnesses_blank", witnesses.is_blank, 1, 1, NULL),
	FIELD(struct cml_pin, "marked", marked, 1, MASK_MAX, NULL),
	FIELD(struct cml_pin, "unvouched", unvouched, 1, MASK_MAX, NULL),
	FIELD(struct cml_pin, "absent", absent[0], WIRE_NODES_MAX, UINT32_MAX, NULL),
	FIELD(struct cml_pin, "waives_witnesses", waives_witnesses, 1, 1, NULL),
	{ .key = NULL },
};

static const struct field placement_fields[] = {
	FIELD(struct legs_placement, "ids", id[0], LEGS_MAX, UINT32_MAX, NULL),
	FIELD(struct legs_placement, "domains", domains.of[0], LEGS_MAX, UINT32_MAX, NULL),
	FIELD(struct legs_placement, "preferred", domains.preferred, 1, UINT32_MAX, NULL),
	FIELD(struct legs_placement, "pvs", domains.pv[0], LEGS_MAX, UINT32_MAX, NULL),
	{ .key = NULL },
};

static uint64_t field_get(const struct field *field, const void *object, uint32_t nr)
{
	const void *at = (const char *)object + field->off + nr * field->bytes;

	if (field->bytes == sizeof(uint64_t))
		return *(const uint64_t *)at;
	return field->bytes == sizeof(uint32_t) ? *(const uint32_t *)at : *(const bool *)at;
}

static void field_set(const struct field *field, void *object, uint32_t nr, uint64_t value)
{
	void *at = (char *)object + field->off + nr * field->bytes;

	if (field->bytes == sizeof(uint64_t))
		*(uint64_t *)at = value;
	else if (field->bytes == sizeof(uint32_t))
		*(uint32_t *)at = (uint32_t)value;
	else
		*(bool *)at = value;
}

static void fields_put(struct ctl_conn *conn, const struct field *field, const void *object,
		       uint32_t list_count)
{
	for (; field->key; field++) {
		char text[LEGS_MAX * 21] = "";
		size_t len = 0;

		for (uint32_t nr = 0; nr < field->count && nr < list_count; nr++)
			len += (size_t)snprintf(text + len, sizeof(text) - len, "%s%" PRIu64,
						nr ? " " : "", field_get(field, object, nr));
		ctl_put(conn, field->key, "%s",
			field->names ? field->names[field_get(field, object, 0)] : text);
	}
}

static bool word_take(const struct field *field, void *object, const char *text)
{
	for (uint64_t value = 0; value <= field->max; value++) {
		if (strcmp(text, field->names[value]) != 0)
			continue;
		field_set(field, object, 0, value);
		return true;
	}
	return false;
}

static bool numbers_take(const struct field *field, void *object, const char *text)
{
	for (uint32_t nr = 0; nr < field->count && *text >= '0' && *text <= '9'; nr++) {
		uint64_t value;
		char *end;

		errno = 0;
		value = strtoull(text, &end, 10);
		if (errno || value > field->max)
			return false;
		field_set(field, object, nr, value);
		if (*end != ' ')
			return !*end;
		text = end + 1;
	}
	return false;
}

static int fields_take(const struct field *field, void *object, const char *key, const char *value)
{
	while (field->key && strcmp(field->key, key) != 0)
		field++;
	if (!field->key)
		return 0;
	return (field->names ? word_take : numbers_take)(field, object, value) ? 1 : -EINVAL;
}

/* For people and scripts; the masks say the same. */
static void conditions_put(struct ctl_conn *conn, const struct cml_legs_status *status)
{
	char text[LEGS_MAX * 16] = "";
	size_t len = 0;

	for (uint32_t nr = 0; nr < status->set.count && status->states.gen; nr++)
		len += (size_t)snprintf(text + len, sizeof(text) - len, "%s%s", nr ? " " : "",
					leg_condition_name(leg_condition(&status->states, nr)));
	ctl_put(conn, "legs_conditions", "%s", text);
}

void legs_report_put(struct ctl_conn *conn, const struct legs_report *report)
{
	ctl_put(conn, "log_format", "2");
	conditions_put(conn, &report->status);
	fields_put(conn, report_fields, report, report->status.set.count);
	ctl_put(conn, "pin_reason", "%s", report->pin_reason);
}

int legs_report_take(struct legs_report *report, const char *key, const char *value)
{
	if (strcmp(key, "pin_reason") != 0)
		return fields_take(report_fields, report, key, value);
	(void)snprintf(report->pin_reason, sizeof(report->pin_reason), "%s", value);
	return 1;
}

static int arguments_take(const struct field *fields, void *object, const struct ctl_req *req,
			  struct cm_errmsg *err)
{
	for (unsigned int i = 0; i < req->arg_count; i++) {
		if (fields_take(fields, object, req->key[i], req->value[i]) >= 0)
			continue;
		cm_err_set(err, "%s=%.40s: invalid value", req->key[i], req->value[i]);
		return -EINVAL;
	}
	return 0;
}

int legs_placement_parse(const struct ctl_req *req, struct legs_placement *placement,
			 struct cm_errmsg *err)
{
	struct legs_placement parsed = { .id = { 0 } };
	int r = arguments_take(placement_fields, &parsed, req, err);

	if (!r)
		*placement = parsed;
	return r;
}

struct leg_domains legs_placement_map(const struct legs_placement *placement,
				      const struct leg_set *set)
{
	struct leg_domains domains = { .preferred = placement->domains.preferred };

	for_each_leg(nr, set->images)
		for (uint32_t i = 0; i < LEGS_MAX; i++)
			if (placement->id[i] == set->id[nr]) {
				domains.of[nr] = placement->domains.of[i];
				domains.pv[nr] = placement->domains.pv[i];
			}
	return domains;
}

int legs_pin_parse(const struct ctl_req *req, const struct leg_set *set, struct cml_pin *pin,
		   struct cm_errmsg *err)
{
	const char *client = ctl_req_get(req, "client");
	bool is_kmod = client && !strcmp(client, "kmod");

	*pin = (struct cml_pin){ .client = is_kmod ? WIRE_CLIENT_KMOD : WIRE_CLIENT_CONNECTOR };
	if (arguments_take(pin_fields, pin, req, err))
		return -EINVAL;
	if (!is_kmod && (!client || strcmp(client, "connector") != 0))
		cm_err_set(err, "pin needs client=kmod or client=connector");
	else if (pin->missing & ~leg_set_all(set))
		cm_err_set(err, "missing=%u: the mirror has %u legs", pin->missing, set->count);
	else if (legs_are_several(pin->force) || pin->force & (~set->images | pin->missing))
		cm_err_set(err, "force=%u: must be one data leg that is not missing", pin->force);
	else
		return 0;
	return -EINVAL;
}
