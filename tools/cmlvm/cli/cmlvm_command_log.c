/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/cli/cmlvm_command_log.h"

#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <libdevmapper.h>

#include "tools/cmlvm/cli/cmlvm_settings.h"

#define LEVEL_PRINT 4
#define LVM_PROCESSED 1 /* the return code of success in a status row */
#define GROUP_JSON_STD (DM_REPORT_GROUP_JSON + 1) /* older headers lack it */

struct row {
	const char *type, *context, *object_type, *object_name, *none, *message;
	int sequence, error, code;
};

struct command_log {
	struct dm_report *report;
	int group_type;
	struct row row;
};

static int text_show(struct dm_report *report, struct dm_pool *, struct dm_report_field *field,
		     const void *data, void *)
{
	return dm_report_field_string(report, field, (const char *const *)data);
}

static int number_show(struct dm_report *report, struct dm_pool *, struct dm_report_field *field,
		       const void *data, void *)
{
	return dm_report_field_int(report, field, data);
}

static void *row_get(void *row)
{
	return row;
}

#define FIELD(kind, show, member, id, heading) \
	{ 1, kind, offsetof(struct row, member), sizeof(heading) - 1, id, heading, show, "" }
#define TEXT(...) FIELD(DM_REPORT_FIELD_TYPE_STRING, text_show, __VA_ARGS__)
#define NUMBER(...) FIELD(DM_REPORT_FIELD_TYPE_NUMBER, number_show, __VA_ARGS__)

static const struct dm_report_object_type types[] = {
	{ 1, "Command Log", "log_", row_get }, { 0, "", "", NULL },
};

static const struct dm_report_field_type fields[] = {
	NUMBER(sequence, "log_seq_num", "Seq"),
	TEXT(type, "log_type", "LogType"),
	TEXT(context, "log_context", "Context"),
	TEXT(object_type, "log_object_type", "ObjType"),
	TEXT(object_name, "log_object_name", "ObjName"),
	TEXT(none, "log_object_id", "ObjID"),
	TEXT(none, "log_object_group", "ObjGrp"),
	TEXT(none, "log_object_group_id", "ObjGrpID"),
	TEXT(message, "log_message", "Msg"),
	NUMBER(error, "log_errno", "Errno"),
	NUMBER(code, "log_ret_code", "RetCode"),
	{ 0 },
};

/* libdevmapper prints a report through its log function. */
__attribute__((format(printf, 5, 6)))
static void line_print(int level, const char *, int, int, const char *format, ...)
{
	FILE *stream = (level & 0x87) == LEVEL_PRINT ? stdout : stderr;
	char *text;
	va_list args;
	int len;

	if ((level & 7) > LEVEL_PRINT)
		return;
	va_start(args, format);
	len = vasprintf(&text, format, args);
	va_end(args);
	if (len < 0)
		return;
	(void)fprintf(stream, "  %s\n", text);
	free(text);
}

static uint32_t layout_flags(void)
{
	return DM_REPORT_OUTPUT_BUFFERED |
	       (settings_bool("report/aligned", true) ? DM_REPORT_OUTPUT_ALIGNED : 0) |
	       (settings_bool("report/headings", true) ? DM_REPORT_OUTPUT_HEADINGS : 0) |
	       (settings_bool("report/prefixes", false) ? DM_REPORT_OUTPUT_FIELD_NAME_PREFIX : 0) |
	       (settings_bool("report/quoted", true) ? 0 : DM_REPORT_OUTPUT_FIELD_UNQUOTED) |
	       (settings_bool("report/columns_as_rows", false) ?
			DM_REPORT_OUTPUT_COLUMNS_AS_ROWS : 0);
}

struct command_log *command_log_open(const char *command, const char *format)
{
	struct command_log *log = cmlvm_alloc(1, sizeof(*log));
	uint32_t type_mask = 1;

	dm_log_with_errno_init(line_print);
	log->report = dm_report_init_with_selection(&type_mask, types, fields,
		settings_string("log/command_log_cols", "log_all"),
		settings_string("report/separator", " "), layout_flags(),
		settings_string("log/command_log_sort", ""),
		settings_string("log/command_log_selection", NULL), NULL, NULL);
	if (!log->report) {
		free(log);
		return NULL;
	}
	(void)dm_report_set_output_field_name_prefix(log->report, "lvm2_");
	log->group_type = strcmp(format, "basic") ? DM_REPORT_GROUP_JSON : DM_REPORT_GROUP_BASIC;
	if (!strcmp(format, "json_std"))
		log->group_type = GROUP_JSON_STD;
	log->row = (struct row){ .context = "processing", .object_type = "cmd",
				 .object_name = command, .none = "" };
	return log;
}

void command_log_add(struct command_log *log, const char *type, const char *message)
{
	log->row.sequence++;
	log->row.type = type;
	log->row.message = message;
	if (!strcmp(type, "error"))
		log->row.error = -1; /* LVM's "unclassified" */
	(void)dm_report_object(log->report, &log->row);
}

void command_log_close(struct command_log *log, int code)
{
	char json_name[] = "log", basic_name[] = "Command Log";
	struct dm_report_group *group;

	dm_log_with_errno_init(line_print);
	log->row.code = code ? code : LVM_PROCESSED;
	command_log_add(log, "status", code ? "failure" : "success");
	group = dm_report_group_create((dm_report_group_type_t)log->group_type, NULL);
	if (!dm_report_group_push(group, log->report, log->group_type == DM_REPORT_GROUP_BASIC ?
				  basic_name : json_name))
		(void)dm_report_output(log->report); /* this library lacks the format */
	(void)dm_report_group_destroy(group);
	dm_report_free(log->report);
	free(log);
}
