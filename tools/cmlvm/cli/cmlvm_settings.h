/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_settings.h - the LVM settings in effect for this command: lvm.conf, the files that LVM
 * merges with it, and --config. LVM is asked once. A @path has the form "section/key".
 */
#ifndef CMLVM_SETTINGS_H
#define CMLVM_SETTINGS_H

#include <stdint.h>

#include "tools/cmlvm/cli/cmlvm_opts.h"

/* Returns STOCK_OK, or STOCK_FAILED after a message. Before this call no setting has a value. */
int settings_load(const struct opts *opts);

const struct dm_config_tree *settings_tree(void);

/* Each returns @unset for a setting without a value. */
bool settings_bool(const char *path, bool unset);
int64_t settings_int(const char *path, int64_t unset);
const char *settings_string(const char *path, const char *unset);
/* Append the strings of a list to @items. */
void settings_list(const char *path, struct args *items);

/* Does the command's --config contain this setting or section? */
bool settings_is_overridden(const char *path);

/* The settings of @section as lines key=value; free() the text. */
char *settings_section_text(const char *section);

/* Append a --config with the user's settings and then @more, which takes precedence. */
void settings_emit(const struct opts *opts, const char *more, struct args *words);
/* The same in the --config of @opts itself, for all later LVM commands. */
void settings_override(struct opts *opts, const char *more);

/* Does the environment ask for plain LVM's tables? */
bool hand_over_is_requested(void);

#endif
