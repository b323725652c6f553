/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * setup.h - cmirrorctl setup: builds or changes a cluster according to a plan, over ssh.
 *
 *	plan.h		what the administrator wants; interview.h asks for it
 *	survey.h	what the nodes have; each reports its facts.h
 *	layout.h	both together, and the reasons to refuse
 *	steps.h		the checks and the changes as shell commands, which apply.h runs
 *
 * Each function prints its own errors, and returns whether it has succeeded.
 */
#ifndef CM_SETUP_SETUP_H
#define CM_SETUP_SETUP_H

struct setup_options {
	bool is_dry_run, is_confirmed;
	bool erases;	/* for a take-down */
};

/* Without a @path, it asks. */
bool setup_build(const char *path, struct setup_options options);
bool setup_take_down(const char *path, struct setup_options options);
/* Prints the plan that this node keeps for @vg, or with NULL its only one. */
bool setup_show(const char *vg);
/* @names end with NULL. */
bool setup_list_luns(char *const *names);
/* Of the named nodes, or else of all. */
bool setup_fence_test(const char *path, char *const *names, bool is_confirmed);
/* The node's side of a survey, from standard input to standard output. */
bool setup_print_facts(void);

#endif
