/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * io_stall.h - detects hung I/O on a block device from samples of the kernel's counters. Pure.
 *
 * The kernel adds a request's duration to the device's total when the request completes. On a
 * device that always has a request in flight, that total therefore grows at least as fast as the
 * clock, unless a request does not complete. The request counts would not do: some kernels count
 * at submission, and other requests may pass the hung one.
 */
#ifndef CM_CLVMD_IO_STALL_H
#define CM_CLVMD_IO_STALL_H

#include <stdint.h>

#define IO_STALL_MS 10000U

/* Of one direction, reads or writes. Zero at first. */
struct io_stall {
	bool is_busy;
	uint64_t since_ms;	/* busy in every sample since then, with too little completed */
	uint32_t total_ms;	/* the kernel's total at since_ms; it wraps */
	uint32_t samples;
};

/* Call once or twice a second. Returns whether I/O has hung for IO_STALL_MS. */
bool io_stall_sample(struct io_stall *stall, uint64_t now_ms, uint32_t in_flight,
		     uint32_t total_ms);

#endif
