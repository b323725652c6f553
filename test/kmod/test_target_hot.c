/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Four processes read and write legs that take no time, beside clears, freezes and flushes. They
 * are thus often in the target together, which helps KCSAN, because it only samples accesses.
 */
#include "test/kmod/kt.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#define WORKERS		4
#define AREA_REGIONS	8
#define AREA_MS		2000
#define LONG_MS		kt_limit_ms(20000)

/* The area moves, so that the dirty bits behind it are cleared. */
static bool worker_run(int64_t end_ms, uint64_t *writes)
{
	static _Alignas(4096) uint8_t data[4096];
	int fd = open("/dev/mapper/kt", O_RDWR | O_DIRECT | O_CLOEXEC);

	srandom(getpid());
	for (int64_t now_ms; (now_ms = kt_now_ms()) < end_ms; ++*writes) {
		off_t region = now_ms / AREA_MS * AREA_REGIONS + random() % AREA_REGIONS;
		off_t at = region % KT_REGIONS * KT_REGION_BYTES;

		if (pwrite(fd, data, sizeof(data), at) < 0 ||
		    (random() % 4 == 0 && pread(fd, data, sizeof(data), at) < 0))
			return false;
	}
	return true;
}

static bool disturb(struct kt *kt, uint64_t id)
{
	uint64_t lo = random() % (KT_REGIONS - AREA_REGIONS);

	(void)kt_pump(kt, 0, 100);
	kt_asked_reset(kt);
	return !kmc_freeze(kt->kmc, kt->luid, id, lo, lo + AREA_REGIONS, 20, false) &&
	       kt_pump(kt, CMIRROR_ASK_FROZEN, LONG_MS) && !kmc_thaw(kt->kmc, kt->luid, id, NULL);
}

static void round_run(struct kt *kt, uint64_t *writes)
{
	int64_t end_ms = kt_now_ms() + kt_limit_ms(AREA_MS);
	static uint64_t id;
	pid_t pid[WORKERS];
	bool is_ok = true;
	uint64_t sum = 0;

	for (int i = 0; i < WORKERS; i++) {
		pid[i] = fork();
		if (!pid[i])
			_exit(!worker_run(end_ms, &writes[i]));
	}
	while (is_ok && kt_now_ms() < end_ms)
		is_ok = disturb(kt, ++id);
	OK(is_ok, "freezes end");
	for (int i = 0; i < WORKERS; i++) {
		IS_INT(kt_wait(kt, pid[i], LONG_MS), 0, "process %d has no error", i);
		sum += writes[i];
	}
	IS_U64(kt_look(kt)->stats.writes, sum, "each write is counted once");
}

int main(void)
{
	uint64_t *writes = mmap(NULL, WORKERS * sizeof(*writes), PROT_READ | PROT_WRITE,
				MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	static const char *const legs[] = { "LEG0", "LEG1" };
	struct kt kt = { .sticky_ms = 300 };

	kt_bind(&kt);
	for (int i = 0; i < 2; i++) {
		kt_cover(&kt, legs[i]);
		kt_cover_set(&kt, legs[i], KT_NOTHING, 0);
	}
	if (writes == MAP_FAILED || kt_create(&kt, false))
		kt_die("the mirror", "cannot be created");
	round_run(&kt, writes);
	IS_INT(kt_sh(&kt, "dmsetup message kt 0 copy_buffers 0"), 0, "copying ends");
	round_run(&kt, writes);
	IS_INT(kt_remove(&kt), 0, "remove");
	for (int i = 0; i < 2; i++)
		IS_INT(kt_uncover(&kt, legs[i]), 0, "%s is free", legs[i]);
	kt_unbind(&kt);
	return tap_done();
}
