/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ctl_doctor.h - `cmirrorctl doctor`: is this node, and the cluster as seen from it, fit for
 * clustered mirrors, and if not, what is to be changed? The work is in tools/doctor:
 *
 *	_ask.c		processes that find things out, all at once, and that nobody waits for long
 *	_facts.c	what there is to find out, and what an answer says
 *	_look*.c	those of them that no other program tells
 *	_judge.c	from facts to findings, with _cluster, _dlm, _lvm, _node, _peers, _mirrors
 *	_print.c	findings for people and for programs
 */
#ifndef CM_TOOLS_DOCTOR_H
#define CM_TOOLS_DOCTOR_H

#include "tools/ctl/ctl.h"

/*
 * Look, judge, and print. Changes nothing, and ends whatever is dead or stuck. Forks: for a process
 * of one thread.
 *
 * Returns EXIT_OK, also with warnings; EXIT_FAILED when there is a problem; -EACCES for others than
 * root; -ENOMEM with @err.
 */
verb_fn verb_doctor;

#endif
