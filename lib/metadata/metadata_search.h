/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * metadata_search.h - questions about a VG's whole text that are not worth parsing it. Pure.
 *
 * Only the values of the named setting count, so no tag, LV name or description of a user can
 * change an answer. Code outside lib/metadata does not search a text itself.
 */
#ifndef CM_METADATA_SEARCH_H
#define CM_METADATA_SEARCH_H

/* Does any section have the setting @key with the string @value, alone or in a list? */
bool metadata_has_value(const char *text, const char *key, const char *value);
/* Does the VG, a PV or an LV have a tag that begins with @prefix? */
bool metadata_has_tag_prefix(const char *text, const char *prefix);

/* Of the VG, a PV or an LV. */
static inline bool metadata_has_id(const char *text, const char *uuid)
{
	return metadata_has_value(text, "id", uuid);
}

static inline bool metadata_has_missing_pv(const char *text)
{
	return metadata_has_value(text, "flags", "MISSING");
}

static inline bool metadata_is_shared(const char *text)
{
	return metadata_has_value(text, "lock_type", "dlm");
}

#endif
