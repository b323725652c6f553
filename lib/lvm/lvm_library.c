/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * lvm_library.c - the functions of liblvm2cmd, which is loaded on first use.
 *
 * Linking it and its dependencies is half the cost of starting a worker, and most never call it.
 */
#include <dlfcn.h>
#include <lvm2cmd.h>
#include <stddef.h>

#include "lib/lvm/guarded_io.h"
#include "lib/lvm/hung_devices.h"
#include "lib/lvm/preload.h"

#define LIBRARY "liblvm2cmd.so.2.03"
#define REAL(function) ((typeof(&(function)))symbol_find(#function))

static lvm2_log_fn_t log_function;

static void *symbol_find(const char *name)
{
	static void *library;

	/* The first library that has libaio's functions provides them. */
	if (!library && (!guarded_io_applies() || dlopen(IO_LIBRARY, RTLD_NOW | RTLD_GLOBAL)))
		library = dlopen(LIBRARY, RTLD_NOW | RTLD_GLOBAL);
	return library ? dlsym(library, name) : NULL;
}

/* It takes effect with the next lvm2_init(). */
void lvm2_log_fn(lvm2_log_fn_t log_fn)
{
	log_function = log_fn;
}

void *lvm2_init(void)
{
	if (!REAL(lvm2_init)) {
		log_function(LVM2_LOG_ERROR, "", 0, 0, dlerror());
		return NULL;
	}
	REAL(lvm2_log_fn)(log_function);
	return REAL(lvm2_init)();
}

int lvm2_run(void *handle, const char *cmdline)
{
	hung_devices_hide();
	return REAL(lvm2_run)(handle, cmdline);
}

void lvm2_exit(void *handle)
{
	REAL(lvm2_exit)(handle);
}
