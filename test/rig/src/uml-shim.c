/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * LD_PRELOAD for User-mode Linux 6.1: two faults of it, and its speed.
 *
 * ptrace: on CPUs whose XSAVE area is larger than its fixed buffer (AMX) it stops with "ptrace set
 * fp regs failed, errno = 14". Get the full register set, overlay the part UML knows, and write the
 * full set back. And it does so when nothing has changed, a fifth of the time of a system call.
 *
 * timer_settime: a timer that expires while the last one's interrupt still runs its softirqs is
 * forgotten (arch/um/os-Linux/signal.c, unblock_signals(): not re-entered, and not kept pending).
 * The kernel waits for it, and sets no other before: every sleep in the node lasts for ever. So it
 * comes again until the kernel sets the next; one too many is nothing to it.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <elf.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

#define AGAIN_NS 20000000
#define UML_FP_BYTES 2696 /* arch/x86/um/user-offsets.c: HOST_FP_SIZE */

/*
 * What the process @pid has in its registers, or will have before it runs on: UML reads them after
 * and writes them before every system call and page fault, mostly what it has just read, and a
 * write is dear.
 */
static struct fp {
	pid_t pid;	/* 0: nothing is known */
	bool waiting;	/* to be written */
	unsigned char bytes[UML_FP_BYTES];
} fp_by_pid[256];

static struct fp *fp_of(pid_t pid)
{
	return &fp_by_pid[(size_t)pid % (sizeof(fp_by_pid) / sizeof(fp_by_pid[0]))];
}

static void die(const char *why)
{
	(void)!write(STDERR_FILENO, why, strlen(why));
	abort();
}

static long regset(enum __ptrace_request req, pid_t pid, void *bytes, size_t *len_bytes)
{
	struct iovec iov = { bytes, *len_bytes };
	long r = syscall(SYS_ptrace, req, pid, (void *)NT_X86_XSTATE, &iov);

	*len_bytes = iov.iov_len;
	return r;
}

static long write_waiting(struct fp *fp)
{
	static unsigned char all[32768] __attribute__((aligned(64)));
	size_t len_bytes = sizeof(all);

	if (!fp->waiting)
		return 0;
	fp->waiting = false;
	if (regset(PTRACE_GETREGSET, fp->pid, all, &len_bytes) < 0)
		return -1;
	memcpy(all, fp->bytes, sizeof(fp->bytes));
	return regset(PTRACE_SETREGSET, fp->pid, all, &len_bytes);
}

/* The process that had this place may have been killed: nobody waits for its registers. */
static void turn_to(struct fp *fp, pid_t pid)
{
	if (pid != fp->pid)
		(void)write_waiting(fp);
	fp->pid = pid;
}

static long read_fp(pid_t pid, struct iovec *uml)
{
	struct fp *fp = fp_of(pid);
	size_t len_bytes = sizeof(fp->bytes);

	if (pid != fp->pid) {
		turn_to(fp, 0);
		if (regset(PTRACE_GETREGSET, pid, fp->bytes, &len_bytes) < 0)
			return -1;
		fp->pid = pid;
	}
	memcpy(uml->iov_base, fp->bytes, uml->iov_len);
	return 0;
}

static long write_fp(pid_t pid, const struct iovec *uml)
{
	struct fp *fp = fp_of(pid);

	if (pid == fp->pid && !memcmp(fp->bytes, uml->iov_base, uml->iov_len))
		return 0;
	turn_to(fp, pid);
	memcpy(fp->bytes, uml->iov_base, uml->iov_len);
	fp->waiting = true;
	return 0;
}

/*
 * With PTRACE_CONT it is UML's own code that runs in the process, which leaves these registers
 * alone; but a handler of a signal gets fresh ones.
 */
static long run(enum __ptrace_request req, pid_t pid, void *signal_nr)
{
	struct fp *fp = fp_of(pid);

	if (pid == fp->pid && req == PTRACE_CONT) {
		fp->waiting |= signal_nr != NULL;
	} else if (pid == fp->pid) {
		if (write_waiting(fp) < 0)
			return -1;
		fp->pid = 0;
	}
	return syscall(SYS_ptrace, req, pid, NULL, signal_nr);
}

long ptrace(enum __ptrace_request req, ...)
{
	long word, r;
	va_list ap;
	pid_t pid;
	void *addr, *data;

	va_start(ap, req);
	pid = va_arg(ap, pid_t);
	addr = va_arg(ap, void *);
	data = va_arg(ap, void *);
	va_end(ap);
	switch ((int)req) {
	case PTRACE_GETREGSET: /* UML asks for NT_X86_XSTATE only */
	case PTRACE_SETREGSET:
		if (((struct iovec *)data)->iov_len != UML_FP_BYTES)
			die("rig: another User-mode Linux than that of 6.1\n");
		return (int)req == PTRACE_GETREGSET ? read_fp(pid, data) : write_fp(pid, data);
	case PTRACE_CONT:
	case PTRACE_SYSCALL:
	case PTRACE_SINGLESTEP:
	case PTRACE_SYSEMU:
	case PTRACE_SYSEMU_SINGLESTEP:
		return run(req, pid, data);
	case PTRACE_KILL: /* its number may come again */
		if (pid == fp_of(pid)->pid) {
			fp_of(pid)->pid = 0;
			fp_of(pid)->waiting = false;
		}
		return syscall(SYS_ptrace, req, pid, NULL, NULL);
	case PTRACE_PEEKTEXT:
	case PTRACE_PEEKDATA:
	case PTRACE_PEEKUSER:
		r = syscall(SYS_ptrace, req, pid, addr, &word);
		return r < 0 ? r : word;
	default:
		return syscall(SYS_ptrace, req, pid, addr, data);
	}
}

static int (*real_settime)(timer_t id, int flags, const struct itimerspec *new_value,
			   struct itimerspec *old_value);

/* Not at the first call: the kernel's stacks are small. */
__attribute__((constructor)) static void find_real(void)
{
	*(void **)&real_settime = dlsym(RTLD_NEXT, "timer_settime");
}

int timer_settime(timer_t id, int flags, const struct itimerspec *new_value,
		  struct itimerspec *old_value)
{
	struct itimerspec again = *new_value;

	if (!again.it_interval.tv_sec && !again.it_interval.tv_nsec)
		again.it_interval.tv_nsec = AGAIN_NS;
	return real_settime(id, flags, &again, old_value);
}
