// SPDX-License-Identifier: GPL-2.0-only
/* ksnap.c - the system calls behind ksnap.h. */
#include "lib/kernel/ksnap.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

struct ksnap {
	int fd;
};

static int call(const struct ksnap *ksnap, unsigned long request, void *arg)
{
	return ioctl(ksnap->fd, request, arg) < 0 ? -errno : 0;
}

static const char *attach_error(int error)
{
	switch (error) {
	case -ENODEV:
		return "the module dm-log-cmirror is not loaded, or has no snapshot targets";
	case -EPROTONOSUPPORT:
		return "the module dm-log-cmirror has another interface version";
	case -EBUSY:
		return "the store already has an agent on this node";
	case -EINVAL:
		return "its chunk size or origin size is invalid, or differs from a loaded table";
	default:
		return cm_strerror(error);
	}
}

static int attach(struct ksnap *ksnap, const struct ksnap_config *config)
{
	struct csnap_attach args = {
		.version = CSNAP_IOCTL_VERSION,
		.chunk_sect = config->chunk_sect,
		.origin_sect = config->origin_sect,
		.origin_fd = config->origin_fd,
		.store_fd = config->store_fd,
		.lock_fd = config->lock_fd,
	};
	size_t id_bytes = strlen(config->id) + 1;

	ksnap->fd = open(CSNAP_DEVICE, O_RDWR | O_CLOEXEC);
	if (ksnap->fd < 0)
		return errno == ENOENT ? -ENODEV : -errno;
	if (id_bytes > sizeof(args.id))
		return -ENAMETOOLONG;
	memcpy(args.id, config->id, id_bytes);
	return call(ksnap, CSNAP_IOC_ATTACH, &args);
}

int ksnap_open(const struct ksnap_config *config, struct ksnap **out, struct cm_errmsg *err)
{
	struct ksnap *ksnap = malloc(sizeof(*ksnap));
	int r = ksnap ? attach(ksnap, config) : -ENOMEM;

	if (r) {
		cm_err_set(err, "cannot attach store %s: %s", config->id, attach_error(r));
		ksnap_close(ksnap);
		return r;
	}
	*out = ksnap;
	return 0;
}

void ksnap_close(struct ksnap *ksnap)
{
	if (ksnap && ksnap->fd >= 0)
		close(ksnap->fd);
	free(ksnap);
}

int ksnap_fd(const struct ksnap *ksnap)
{
	return ksnap->fd;
}

int ksnap_events(struct ksnap *ksnap, struct csnap_event events[CSNAP_EVENTS_MAX])
{
	ssize_t len_bytes = read(ksnap->fd, events, CSNAP_EVENTS_MAX * sizeof(*events));

	if (len_bytes < 0)
		return errno == EAGAIN ? 0 : -errno;
	return (int)((size_t)len_bytes / sizeof(*events));
}

int ksnap_connect(struct ksnap *ksnap, int fd)
{
	return call(ksnap, CSNAP_IOC_CONNECT, &fd);
}

int ksnap_invalidate(struct ksnap *ksnap)
{
	return call(ksnap, CSNAP_IOC_INVALIDATE, NULL);
}

int ksnap_mode(struct ksnap *ksnap, uint32_t mode)
{
	return call(ksnap, CSNAP_IOC_MODE, &mode);
}

int ksnap_state(struct ksnap *ksnap, struct csnap_state *state)
{
	return call(ksnap, CSNAP_IOC_STATE, state);
}

static int submit(struct ksnap *ksnap, enum csnap_op op, uint32_t tag, uint64_t offset_bytes,
		  const void *buf, size_t len_bytes)
{
	struct csnap_io io = {
		.op = op,
		.tag = tag,
		.offset_bytes = offset_bytes,
		.address = (uintptr_t)buf,
		.len_bytes = len_bytes,
	};

	return call(ksnap, CSNAP_IOC_SUBMIT, &io);
}

int ksnap_copy(struct ksnap *ksnap, uint32_t tag, const struct csnap_extent *extents,
	       uint32_t count)
{
	return submit(ksnap, CSNAP_OP_COPY, tag, 0, extents, count * sizeof(*extents));
}

int ksnap_read(struct ksnap *ksnap, uint32_t tag, uint64_t offset_bytes, void *buf,
	       uint32_t len_bytes)
{
	return submit(ksnap, CSNAP_OP_READ, tag, offset_bytes, buf, len_bytes);
}

int ksnap_write(struct ksnap *ksnap, uint32_t tag, uint64_t offset_bytes, const void *buf,
		uint32_t len_bytes)
{
	return submit(ksnap, CSNAP_OP_WRITE, tag, offset_bytes, buf, len_bytes);
}
