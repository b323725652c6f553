/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * snapshot_fixture.h - devices and asynchronous I/O for the tests of the snapshot targets. The test
 * program takes the place of csnapd. A function without a result ends the program if it fails.
 */
#ifndef CM_TEST_KMOD_SNAPSHOT_FIXTURE_H
#define CM_TEST_KMOD_SNAPSHOT_FIXTURE_H

#include <stddef.h>

#include "lib/kernel/ksnap.h"
#include "test/kmod/kt.h"

#define BLOCK_BYTES	((size_t)4096)
#define ORIGIN_BLOCKS	1025u		/* so that a larger chunk size leaves a partial chunk */
#define ORIGIN_SECT	(ORIGIN_BLOCKS * 8ull)
#define STORE_SECT	16384u
#define REAL		"/dev/kt-real"
#define COW		"/dev/kt-cow"
#define ORIGIN		"/dev/kt-origin"
#define SNAPSHOT	"/dev/kt-snapshot"
#define LONG_MS		kt_limit_ms(20000) /* for what must happen */
#define SHORT_MS	50		/* for what must not */

/* Creates REAL and COW. fixture_end() removes them. */
void fixture_begin(void);
void fixture_end(void);

/* Creates the device @path, or replaces its table with a noflush suspend. */
bool device_try(const char *path, uint64_t len_sect, const char *type, const char *params);
void device_load(const char *path, uint64_t len_sect, const char *type, const char *params);
/* Makes REAL or COW fail all I/O, or work again. */
void device_set_failing(const char *path, bool is_failing);
void device_suspend(const char *path);
void device_resume(const char *path);
void device_remove(const char *path);
uint32_t device_events(const char *path);
/* The results stay valid until the next call. A status begins with the target's type. */
const char *device_status(const char *path);
const char *device_message(const char *path, const char *message);
int device_open(const char *path);

/* Synchronous. block_get() returns the byte that fills the block, or -1. */
void blocks_fill(const char *path, uint64_t block, uint32_t count, uint8_t byte);
int block_get(const char *path, uint64_t block);

enum transfer_state { TRANSFER_PENDING, TRANSFER_DONE, TRANSFER_FAILED };

struct transfer {
	enum transfer_state state;
	size_t len_bytes;
};

void transfer_start(struct transfer *transfer, int fd, bool is_write, uint64_t offset_bytes,
		    void *buf, size_t len_bytes);
enum transfer_state transfer_wait(struct transfer *transfer, int ms);

bool is_readable(int fd, int ms);
struct ksnap_config agent_config(const char *id, uint32_t chunk_sect);
struct ksnap *agent_open(const char *id, uint32_t chunk_sect);
/* Returns the server's end of a new connection. */
int agent_connect(struct ksnap *agent);
/* Returns an event of type 0 unless exactly one arrives. */
struct csnap_event agent_event(struct ksnap *agent);
struct csnap_state agent_state(struct ksnap *agent);

#endif
