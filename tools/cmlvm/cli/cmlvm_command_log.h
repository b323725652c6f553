/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_command_log.h - the log report of lvmreport(7), formatted by libdevmapper. */
#ifndef CMLVM_COMMAND_LOG_H
#define CMLVM_COMMAND_LOG_H

struct command_log;

/*
 * Start a log with the columns, order and selection of the loaded settings. @format is a value of
 * --reportformat. @command is not copied. Returns NULL after a message if a setting is invalid.
 */
struct command_log *command_log_open(const char *command, const char *format);
/* @type is "print", "warn" or "error". */
void command_log_add(struct command_log *log, const char *type, const char *message);
/* Add the status for the exit code @code, print the log on standard output, and free it. */
void command_log_close(struct command_log *log, int code);

#endif
