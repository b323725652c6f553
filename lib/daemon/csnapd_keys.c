/* SPDX-License-Identifier: GPL-2.0-only */
/* csnapd_keys.c - the encoding of csnapd_ctl.h. */
#include "lib/daemon/csnapd_ctl.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define VALUE_BYTES	(CSNAPD_MEMBERS_MAX * 11 + 1)

enum field_type { TEXT, FLAG, U32, U64, ROLE, HEALTH, CAUSE, MEMBERS };

struct field {
	const char *key;
	enum field_type type;
	size_t offset, size;
};

#define FIELD(key, type, member) { key, type, offsetof(struct csnapd_status, member), \
				   sizeof(((struct csnapd_status *)NULL)->member) }

/* Those of struct csnapd_store come first. */
static const struct field fields[] = {
	FIELD("store", TEXT, store.id),
	FIELD("origin_uuid", TEXT, store.origin_uuid),
	FIELD("vg", TEXT, store.vg),
	FIELD("lv", TEXT, store.lv),
	FIELD("origin", TEXT, store.origin),
	FIELD("store_dev", TEXT, store.store_dev),
	FIELD("origin_dev", TEXT, store.origin_dev),
	FIELD("chunk_sect", U32, store.chunk_sect),
	FIELD("origin_sect", U64, store.origin_sect),
	FIELD("role", ROLE, role),
	FIELD("health", HEALTH, health),
	FIELD("cause", CAUSE, cause),
	FIELD("server", U32, server),
	FIELD("server_name", TEXT, server_name),
	FIELD("members", MEMBERS, member),
	FIELD("port", U32, port),
	FIELD("connected", FLAG, is_connected),
	FIELD("starting", FLAG, is_starting),
	FIELD("unreadable", FLAG, is_unreadable),
	FIELD("hung", FLAG, is_hung),
	FIELD("full", FLAG, is_full),
	FIELD("exceptions", U64, exceptions),
	FIELD("used_chunks", U64, used_chunks),
	FIELD("store_chunks", U64, store_chunks),
	FIELD("memory_bytes", U64, memory_bytes),
	FIELD("requests", U64, requests),
	FIELD("copies", U64, copies),
	FIELD("commits", U64, commits),
	FIELD("problem", TEXT, problem),
};

static bool is_of_store(const struct field *field)
{
	return field->offset < sizeof(struct csnapd_store);
}

/* Returns NULL beyond the last value. */
static const char *enum_name(enum field_type type, uint32_t value)
{
	static const char *const roles[] = {
		[SNAP_JOINING] = "joining", [SNAP_STANDBY] = "standby",
		[SNAP_CANDIDATE] = "candidate", [SNAP_SERVER] = "server",
		[SNAP_LEAVING] = "leaving",
	};
	static const char *const healths[] = {
		[SNAP_VALID] = "valid", [SNAP_FAILED] = "failed", [SNAP_INVALID] = "invalid",
	};

	if (type == ROLE)
		return value < CM_ARRAY_COUNT(roles) ? roles[value] : NULL;
	if (type == HEALTH)
		return value < CM_ARRAY_COUNT(healths) ? healths[value] : NULL;
	return value < SNAP_CAUSE_COUNT ? snap_cause_name(value) : NULL;
}

static const char *field_text(const struct csnapd_status *status, const struct field *field,
			      char buf[VALUE_BYTES])
{
	const void *at = (const char *)status + field->offset;
	size_t len = 0;

	switch (field->type) {
	case TEXT:
		return at;
	case FLAG:
		return *(const bool *)at ? "1" : "0";
	case U32:
		(void)snprintf(buf, VALUE_BYTES, "%u", *(const uint32_t *)at);
		return buf;
	case U64:
		(void)snprintf(buf, VALUE_BYTES, "%" PRIu64, *(const uint64_t *)at);
		return buf;
	case MEMBERS:
		buf[0] = 0;
		for (uint32_t i = 0; i < status->member_count; i++)
			len += (size_t)snprintf(buf + len, VALUE_BYTES - len, "%s%u", i ? " " : "",
						status->member[i]);
		return buf;
	default:
		return enum_name(field->type, *(const uint32_t *)at);
	}
}

/* Advances @text past the number. */
static bool number_parse(const char **text, uint64_t max, uint64_t *number)
{
	char *end;

	if (!isdigit((unsigned char)**text))
		return false;
	errno = 0;
	*number = strtoull(*text, &end, 10);
	*text = end;
	return !errno && *number <= max;
}

static bool members_parse(struct csnapd_status *status, const char *text)
{
	uint64_t nodeid;

	for (status->member_count = 0; *text; text += *text == ' ') {
		if (status->member_count == CSNAPD_MEMBERS_MAX ||
		    !number_parse(&text, UINT32_MAX, &nodeid))
			return false;
		status->member[status->member_count++] = (uint32_t)nodeid;
	}
	return true;
}

static bool enum_parse(enum field_type type, const char *text, uint32_t *value)
{
	const char *name;

	for (uint32_t i = 0; (name = enum_name(type, i)); i++) {
		if (!strcmp(name, text)) {
			*value = i;
			return true;
		}
	}
	return false;
}

static bool field_parse(struct csnapd_status *status, const struct field *field, const char *text)
{
	void *at = (char *)status + field->offset;
	uint64_t number;

	switch (field->type) {
	case TEXT:
		if (strlen(text) >= field->size || strchr(text, '\n'))
			return false;
		memcpy(at, text, strlen(text) + 1);
		return true;
	case FLAG:
		*(bool *)at = !strcmp(text, "1");
		return *(bool *)at || !strcmp(text, "0");
	case U32:
		if (!number_parse(&text, UINT32_MAX, &number))
			return false;
		*(uint32_t *)at = (uint32_t)number;
		return !*text;
	case U64:
		return number_parse(&text, UINT64_MAX, at) && !*text;
	case MEMBERS:
		return members_parse(status, text);
	default:
		return enum_parse(field->type, text, at);
	}
}

void csnapd_status_encode(const struct csnapd_status *status, ctl_line_fn *line, void *ctx)
{
	char buf[VALUE_BYTES];

	for (size_t i = 0; i < CM_ARRAY_COUNT(fields); i++)
		line(ctx, fields[i].key, field_text(status, &fields[i], buf));
}

int csnapd_status_decode(struct csnapd_status *status, const char *key, const char *value)
{
	for (size_t i = 0; i < CM_ARRAY_COUNT(fields); i++)
		if (!strcmp(key, fields[i].key))
			return field_parse(status, &fields[i], value) ? 0 : -EINVAL;
	return 0;
}

/* LVM's alphabet, which is also safe in a file name. */
static bool is_uuid(const char *text, size_t len)
{
	for (size_t i = 0; i < len; i++)
		if (!isalnum((unsigned char)text[i]) && text[i] != '!' && text[i] != '#')
			return false;
	return !text[len];
}

bool csnapd_id_is_valid(const char *id)
{
	return is_uuid(id, CSNAPD_ID_CHARS);
}

int csnapd_store_encode(const struct csnapd_store *store, char *line, size_t size)
{
	const struct csnapd_status status = { .store = *store };
	char buf[VALUE_BYTES];
	int r = 0;

	(void)snprintf(line, size, "attach");
	for (const struct field *field = fields; !r && is_of_store(field); field++)
		r = ctl_req_add(line, size, field->key, field_text(&status, field, buf));
	return r;
}

int csnapd_store_decode(const struct ctl_req *req, struct csnapd_store *store,
			struct cm_errmsg *err)
{
	struct csnapd_status got;

	memset(&got, 0, sizeof(got));
	for (const struct field *field = fields; is_of_store(field); field++) {
		const char *value = ctl_req_get(req, field->key);

		if (!value || !value[0]) {
			cm_err_set(err, "attach needs a value for %s", field->key);
			return -EINVAL;
		}
		if (!field_parse(&got, field, value)) {
			cm_err_set(err, "invalid %s \"%.80s\"", field->key, value);
			return -EINVAL;
		}
	}
	if (!csnapd_id_is_valid(got.store.id) || !is_uuid(got.store.origin_uuid, SNAP_UUID_BYTES)) {
		cm_err_set(err, "store must have %u letters or digits, and origin_uuid %u",
			   CSNAPD_ID_CHARS, SNAP_UUID_BYTES);
		return -EINVAL;
	}
	*store = got.store;
	return 0;
}
