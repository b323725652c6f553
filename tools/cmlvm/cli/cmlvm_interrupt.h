/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_interrupt.h - ^C between the steps of a command that undoes what it has begun.
 */
#ifndef CMLVM_INTERRUPT_H
#define CMLVM_INTERRUPT_H

#include <stdbool.h>

/*
 * From now on SIGINT, SIGTERM and SIGHUP are only noted. A ^C between two steps undoes them; within
 * a step it waits: what clvmd has begun on other nodes must end. A sleep ends early.
 */
void interrupts_defer(void);

/* Has one come since? */
bool interrupts_seen(void);

/* Neither a closed pipe nor an ignored SIGCHLD may stop a command halfway. */
void signals_init(void);

#endif
