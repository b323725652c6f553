/* SPDX-License-Identifier: GPL-2.0-only */
/* shadow_command.h - translates a command's words and messages for shadow_vg.h. One thread. */
#ifndef CM_MIRROR_SHADOW_COMMAND_H
#define CM_MIRROR_SHADOW_COMMAND_H

#include "lib/lvm/lvm_here.h"
#include "lib/metadata/vgtext.h"

struct shadow_command {
	const char *const *word;	/* as for the real VG */
	size_t count;
	const struct vgtext_pvs *real, *shadow;
	const char *file;		/* replaces the value of --file */
	bool drops_test;		/* run it without its --test */
	bool is_silent;		/* the messages of the previous command stay */
};

/* What follows @option in the last word that begins with it, or NULL. */
const char *shadow_command_option(const struct shadow_command *command, const char *option);

/* Runs it on the shadow, and keeps its messages in place of earlier ones. As lvm_here_exec(). */
int shadow_command_run(const struct shadow_command *command, struct cm_errmsg *err) CM_MUST_CHECK;
/* Passes those messages to @message, unless that is NULL, and frees them. */
void shadow_command_report(lvm_message_fn *message);

#endif
