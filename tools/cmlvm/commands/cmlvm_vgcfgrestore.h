/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_vgcfgrestore.h - refused while a mirror of the VG is active in shared mode. */
#ifndef CMLVM_VGCFGRESTORE_H
#define CMLVM_VGCFGRESTORE_H

/* Returns the exit status, or does not return (stock lvm took over). */
int cmd_vgcfgrestore(int argc, char **argv);

#endif
