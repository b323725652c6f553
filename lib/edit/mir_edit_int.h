/* SPDX-License-Identifier: GPL-2.0-only */
/* mir_edit_int.h - private to lib/edit: what edits of a metadata text have in common. */
#ifndef CM_MIRROR_MIR_EDIT_INT_H
#define CM_MIRROR_MIR_EDIT_INT_H

#include <libdevmapper.h>

#include "lib/edit/mir_edit.h"
#include "lib/metadata/mir.h"
#include "lib/metadata/mir_sub.h"

struct mir_edit {
	struct mir_src src;
	struct dm_config_tree *tree;
	const struct mir *mir;		/* as it was */
	struct dm_config_node *lvs;	/* src.lvs, to be changed */
	struct dm_config_node *lv;	/* the section of @mir */
	struct dm_config_node *leg;	/* the last leg so far */
	struct dm_config_node *count;	/* mirror_count of the mirror */
	struct dm_config_value *list_end;	/* of its list `mirrors` */
};

/* Changes the tree. Returns 0 or an error of mir_edit.h, with src.err. */
typedef int mir_edit_fn(struct mir_edit *e, const void *arg);

/* Read @text, have @fn change it, write it, and see that it can be read again. */
int mir_edit_run(const char *text, const char *vg_name, const char *lv_name, mir_edit_fn *fn,
		 const void *arg, char **out, struct cm_errmsg *err) CM_MUST_CHECK;
/* The same for an LV that may be plain. It then has no leg, count or list_end. */
int mir_edit_run_any(const char *text, const char *vg_name, const char *lv_name, mir_edit_fn *fn,
		     const void *arg, char **out, struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * thin_edit.c: the same for a thin pool, whose section becomes e->lv. @e needs only src.err, and a
 * mirror of the VG.
 */
int thin_edit_run(const char *text, struct mir_edit *e, const char *pool_name, mir_edit_fn *fn,
		  const void *arg, char **out) CM_MUST_CHECK;

/* The locks of sanlock live on a disk, which an edit cannot change. 0 or -ENOTSUP. */
int mir_edit_lock_type_check(struct mir_edit *e) CM_MUST_CHECK;

/* A section, or with @is_value a value, directly under @node; NULL when there is none. */
struct dm_config_node *mir_edit_child(const struct dm_config_node *node, const char *key,
				      bool is_value);
/* Makes @lv the last LV of the VG. */
void mir_edit_append(struct mir_edit *e, struct dm_config_node *lv);
/* LV @lv is none any more. */
void mir_edit_unlink(struct mir_edit *e, const struct dm_config_node *lv);
/* Section @from has no value @key any more, if it had one. */
void mir_edit_value_drop(struct dm_config_node *from, const char *key);
/* Of the words of @lv only those in @list are kept, or just they are dropped. 0 or -ENOMEM. */
int mir_edit_filter(struct mir_edit *e, struct dm_config_node *lv, const char *const *list,
		    bool are_kept) CM_MUST_CHECK;
/* Gone from @lv are tags, lock_args, read_ahead, allocation_policy, profile ... */
void mir_edit_strip(struct dm_config_node *lv);
/* That, and all words but its permission. 0 or -ENOMEM. */
int mir_edit_hide(struct mir_edit *e, struct dm_config_node *lv) CM_MUST_CHECK;
/* @lv, a copy, gets an id of its own. 0, -EAGAIN (no random numbers yet), -ENOMEM. */
int mir_edit_id_renew(struct mir_edit *e, struct dm_config_node *lv) CM_MUST_CHECK;
/* A section parsed from @text, or NULL without memory. */
struct dm_config_node *mir_edit_parse(struct mir_edit *e, const char *text);
/* Remove the LVs of the mirror's log, if it has one. */
void mir_edit_log_unlink(struct mir_edit *e);
/* mir_wrap.c: a hidden copy of @lv, behind it, gets the name of leg @nr. */
int mir_edit_leg_clone(struct mir_edit *e, struct dm_config_node *lv, uint32_t nr) CM_MUST_CHECK;
/* mir_wrap.c: @parent keeps only its values. Returns the end of their list. */
struct dm_config_node **mir_edit_sections_drop(struct dm_config_node *parent);
/* mir_wrap.c: @seg becomes the only segment of @lv. */
void mir_edit_segments_replace(struct dm_config_node *lv, struct dm_config_node *seg);
/* mir_wrap.c: the segments of @from replace those of @to. */
void mir_edit_segments_take(struct dm_config_node *to, struct dm_config_node *from);
/* mir_adopt.c: the name for the mirror's log, or NULL without memory. */
const char *mir_edit_log_name(struct mir_edit *e);
/* mir_adopt.c: the LV @name is listed as the mirror's last leg. 0 or -ENOMEM. */
int mir_edit_leg_list(struct mir_edit *e, const char *name) CM_MUST_CHECK;

/* Puts the setting @key with the string @text behind @node. 0 or -ENOMEM. */
int mir_edit_string_insert(struct mir_edit *e, struct dm_config_node *node, const char *key,
			   const char *text) CM_MUST_CHECK;

/* mir_adopt.c: a mirror with a core log gets the log LV @name. 0 or -ENOMEM. */
int mir_edit_log_attach(struct mir_edit *e, const char *name) CM_MUST_CHECK;
/* mir_log_copies.c: the ranges with which @request names @pv: "" for all, NULL if not named. */
const char *mir_edit_named_ranges(const struct log_request *request,
				  const struct dm_config_node *pv);
/* mir_regions.c: may the LV have such regions? 0 or -EINVAL. */
int mir_edit_regions_check(struct mir_edit *e, uint32_t region_sect) CM_MUST_CHECK;
/*
 * mir_split.c: the legs @leg_lv, which the mirror does not name any more, become the LV @new_lv.
 * @copy is the mirror as it was, and may become a part of the tree. 0 or as mir_edit_leave().
 */
int mir_edit_split(struct mir_edit *e, struct dm_config_node *copy, const char *const *leg_lv,
		   uint32_t leg_lv_count, const char *new_lv) CM_MUST_CHECK;
/* mir_split.c: may a new LV have this name? 0, -EINVAL or -EEXIST. */
int mir_edit_name_check(struct mir_edit *e, const char *name) CM_MUST_CHECK;
/* The two lists of words that every LV has. */
extern const char *const mir_edit_words[2];

/* mir_tags.c: adds @word to the list @key of @lv, or removes it. Words and tags are borrowed. */
int mir_edit_word_set(struct mir_edit *e, struct dm_config_node *lv, const char *key,
		      const char *word, bool is_wanted);
int mir_edit_tag_add(struct mir_edit *e, struct dm_config_node *lv, const char *tag);
void mir_edit_tag_drop(struct dm_config_node *lv, const char *tag);
/* mir_tags.c: gives the mirror a stale mark for each data leg of the mask @legs. */
int mir_edit_stale_tags_add(struct mir_edit *e, uint32_t legs);

#endif
