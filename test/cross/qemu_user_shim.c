/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Preloaded into the unit tests under qemu-user (test/all/arm64.sh). It replaces the kernel
 * interfaces that the emulator lacks (Linux AIO, NETLINK_USERSOCK, SO_MEMINFO), so that the code
 * above them runs and no test has to be skipped.
 */
#include <errno.h>
#include <fcntl.h>
#include <libaio.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

/* The programs that a test starts are native and cannot load this library. */
__attribute__((constructor)) static void unset_preload(void)
{
	(void)unsetenv("LD_PRELOAD");
}

/* I/O is done during io_submit(); its events wait in a pipe. */
struct io_context {
	int events[2];
};

int io_setup(int maxevents, io_context_t *ctxp)
{
	struct io_context *ctx = malloc(sizeof(*ctx));

	(void)maxevents;
	if (!ctx || pipe2(ctx->events, O_CLOEXEC | O_NONBLOCK)) {
		free(ctx);
		return -ENOMEM;
	}
	*ctxp = ctx;
	return 0;
}

int io_destroy(io_context_t ctx)
{
	(void)close(ctx->events[0]);
	(void)close(ctx->events[1]);
	free(ctx);
	return 0;
}

static int transfer(io_context_t ctx, struct iocb *iocb)
{
	struct io_event event = { .data = iocb->data, .obj = iocb };
	const struct io_iocb_common io = iocb->u.c;
	ssize_t done;

	if (io.offset < 0)
		return -EINVAL;
	if (iocb->aio_lio_opcode == IO_CMD_PREAD)
		done = pread(iocb->aio_fildes, io.buf, io.nbytes, io.offset);
	else if (iocb->aio_lio_opcode == IO_CMD_PWRITE)
		done = pwrite(iocb->aio_fildes, io.buf, io.nbytes, io.offset);
	else
		return -EINVAL;
	event.res = (unsigned long)(done < 0 ? -errno : done);
	if (write(ctx->events[1], &event, sizeof(event)) < 0 || eventfd_write((int)io.resfd, 1))
		abort();
	return 0;
}

int io_submit(io_context_t ctx, long nr, struct iocb *ios[])
{
	for (int i = 0; i < nr; i++) {
		int r = transfer(ctx, ios[i]);

		if (r)
			return i ? i : r;
	}
	return (int)nr;
}

/* Never waits: lib/store polls its eventfd. */
int io_getevents(io_context_t ctx_id, long min_nr, long nr, struct io_event *events,
		 struct timespec *timeout)
{
	ssize_t got;

	(void)timeout;
	if (min_nr)
		return -EINVAL;
	got = read(ctx_id->events[0], events, (size_t)nr * sizeof(*events));
	return got < 0 ? 0 : (int)((size_t)got / sizeof(*events));
}

/* The tests send only between their own sockets, which root may do in any netlink family. */
int socket(int domain, int type, int protocol)
{
	if (domain == AF_NETLINK && protocol == NETLINK_USERSOCK)
		protocol = NETLINK_KOBJECT_UEVENT;
	return (int)syscall(SYS_socket, domain, type, protocol);
}

/* qemu-user returns only the first word of SO_MEMINFO. cmirrord also reads the second. */
int getsockopt(int fd, int level, int optname, void *optval, socklen_t *optlen)
{
	socklen_t word_bytes = sizeof(uint32_t);

	if (level == SOL_SOCKET && optname == SO_MEMINFO && *optlen >= 2 * word_bytes &&
	    syscall(SYS_getsockopt, fd, level, SO_RCVBUF, (uint32_t *)optval + SK_MEMINFO_RCVBUF,
		    &word_bytes))
		return -1;
	return (int)syscall(SYS_getsockopt, fd, level, optname, optval, optlen);
}
