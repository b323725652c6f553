/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * lvm_settings.h - adds our settings to the user's --config, which LVM takes only once.
 *
 * The result names no setting twice that the user named once, because LVM would warn of it. No I/O.
 */
#ifndef CM_LVM_SETTINGS_H
#define CM_LVM_SETTINGS_H

/*
 * Returns one line with the settings @given, which may be NULL, and @ours, which take precedence.
 * It has no quotes but double ones, unless a value contains them. A text that cannot be parsed
 * stays as it is, so that LVM can refuse it. Free the result; it is never NULL.
 */
char *lvm_settings_merge(const char *given, const char *ours);

#endif
