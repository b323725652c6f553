/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * command_queue.h - the LVM commands of a node run a few at a time, in the order of their arrival.
 *
 * Hundreds at once would only slow each other down, until the time limits of their locks and
 * operations expire. Here a command waits before it holds anything, and without a time limit.
 *
 * The queue protects no data, and it cannot deadlock. Commands that a running command or clvmd
 * starts do not wait, and commands that hold up the queue lose their places but keep running.
 */
#ifndef CM_DAEMON_COMMAND_QUEUE_H
#define CM_DAEMON_COMMAND_QUEUE_H

#include "lib/daemon/paths.h"

#define COMMAND_QUEUE_DIR	CM_RUN_DIR "/command-queue"
#define COMMAND_QUEUE_URGENT_DIR CM_RUN_DIR "/command-queue-urgent"
#define COMMAND_QUEUE_RUNNING	8U
#define COMMAND_QUEUE_STALL_MS	20000U

/*
 * Returns when fewer than COMMAND_QUEUE_RUNNING earlier commands have a place in @dir, or at once
 * if @dir cannot be used. If none leaves for @stall_ms, those that run lose their places.
 */
void command_queue_enter(const char *dir, unsigned int stall_ms);
/* Gives the place up. An exec does that too, and so does the end of the process. */
void command_queue_leave(void);
/* This process and its descendants will not wait. */
void command_queue_bypass(void);

#endif
