/* SPDX-License-Identifier: GPL-2.0-only */
/* dbus_report.h - the JSON log that `lvmdbusd --lvmshell` waits for after each command. */
#ifndef LVM_DBUS_REPORT_H
#define LVM_DBUS_REPORT_H

/* In lvmdbusd's shell, runs the command (see dispatch.h) and prints its log. Otherwise false. */
bool dbus_report_run(char **argv);
/* Prints that log again. False if there is none. */
bool dbus_report_print(void);
void dbus_report_forget(void);

#endif
