/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_commands.h - the LVM commands, whose ways doc/internals/changing.md describes. */
#ifndef CM_CMLVM_COMMANDS_H
#define CM_CMLVM_COMMANDS_H

#include "tools/cmlvm/cli/cmlvm_opts.h"
#include "tools/cmlvm/plan/route.h"

/*
 * Parses the command line, and runs or refuses it. argv[0] is the name of the command. Returns the
 * exit code, or does not return because this process has become plain LVM.
 */
int command_dispatch(char **argv);

/* These return likewise. The table in cmlvm_commands.c says which can get a malformed line. */
typedef int command_fn(struct opts *opts);
command_fn cmd_domain;
command_fn cmd_firstleg, cmd_lvchange, cmd_lvconvert, cmd_lvcreate, cmd_lvremove, cmd_lvrename,
	cmd_resize, cmd_vgcfgrestore, cmd_vgchange, cmd_vgmknodes, cmd_vgreduce,
	cmd_vgextend, cmd_vgimport, cmd_vgremove;

/* Also pvresize. */
command_fn cmd_pvchange;
/* For cmirrorctl leg: pvstate VG offline|online PV_UUID... */
command_fn cmd_pv_state;

/* These plan a command for one of its LVs. */
plan_fn lvchange_plan, refresh_plan, lvconvert_plan, lvremove_plan, lvrename_plan, lvresize_plan;

#endif
