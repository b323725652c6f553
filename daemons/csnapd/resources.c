/* SPDX-License-Identifier: GPL-2.0-only */
/* resources.c - see resources.h. */
#include "daemons/csnapd/resources.h"

#include <fcntl.h>
#include <linux/fs.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "lib/store/bdev.h"

/* The caller closes *@fd if it was set, also after a failure. */
static int device_open(const char *dev, int flags, uint64_t *diskseq, int *fd,
		       struct cm_errmsg *err)
{
	uint64_t found = 0;
	int r = bdev_open(dev, flags, fd, err);

	if (r)
		return *diskseq && (r == -ENODEV || r == -ENOENT || r == -ENXIO) ? -ESTALE : r;
	if (ioctl(*fd, BLKGETDISKSEQ, &found)) {
		cm_err_set(err, "%s is not a block device", dev);
		return -ENOTBLK;
	}
	if (*diskseq && found != *diskseq) {
		cm_err_set(err, "%s is now a different device", dev);
		return -ESTALE;
	}
	*diskseq = found;
	return 0;
}

static int suspended_open(int device_fd)
{
	struct stat st;
	char path[64];

	if (fstat(device_fd, &st))
		return -1;
	(void)snprintf(path, sizeof(path), "/sys/dev/block/%u:%u/dm/suspended", major(st.st_rdev),
		       minor(st.st_rdev));
	return open(path, O_RDONLY | O_CLOEXEC);
}

static int size_read(int fd, const char *dev, uint64_t *size_sect, struct cm_errmsg *err)
{
	uint64_t size_bytes = 0;
	int r = bdev_size(fd, &size_bytes);

	if (r)
		cm_err_set(err, "cannot read the size of %s: %s", dev, cm_strerror(r));
	*size_sect = size_bytes / 512;
	return r;
}

static int core_create(struct resources_job *job, struct instance *instance)
{
	const struct csnapd_store *store = &instance->store;
	struct snap_config config = {
		.nodeid = job->nodeid,
		.has_fencing = job->has_fencing,
		.chunk_sect = store->chunk_sect,
		.origin_sect = store->origin_sect,
	};
	int r = size_read(instance->store_fd, store->store_dev, &config.store_sect, &job->err);

	if (r)
		return r;
	memcpy(config.label.store_uuid, store->id + SNAP_UUID_BYTES, SNAP_UUID_BYTES);
	memcpy(config.label.origin_uuid, store->origin_uuid, SNAP_UUID_BYTES);
	if (getentropy(&config.secrets, sizeof(config.secrets))) {
		cm_err_set(&job->err, "cannot get random bytes: %s", cm_strerror(-errno));
		return -EIO;
	}
	return snap_create(&config, &instance->snap, &job->err);
}

static int instance_open(struct resources_job *job, struct instance *instance)
{
	struct attach_record *record = &job->record;
	struct ksnap_config config = {
		.id = record->store.id,
		.chunk_sect = record->store.chunk_sect,
		.origin_sect = record->store.origin_sect,
		.origin_fd = -1,
		.store_fd = -1,
		.lock_fd = job->lock_fd,
	};
	int r = device_open(record->store.store_dev, O_RDWR, &record->store_diskseq,
			    &config.store_fd, &job->err);

	instance->store = record->store;
	instance->store_fd = config.store_fd;
	instance->suspended_fd = r ? -1 : suspended_open(config.store_fd);
	if (!r)
		r = device_open(record->store.origin_dev, O_RDONLY, &record->origin_diskseq,
				&config.origin_fd, &job->err);
	if (!r && !job->is_probe)
		r = core_create(job, instance);
	if (!r)
		r = ksnap_open(&config, &instance->ksnap, &job->err);
	if (config.origin_fd >= 0)
		close(config.origin_fd);
	return r;
}

void resources_acquire(void *arg)
{
	struct resources_job *job = arg;
	struct service *service = calloc(1, sizeof(*service));

	job->service = NULL;
	if (!service) {
		job->result = -ENOMEM;
		cm_err_set(&job->err, "not enough memory for a snapshot");
		return;
	}
	job->result = instance_open(job, &service->instance);
	if (job->result || job->is_probe)
		resources_release(service);
	else
		job->service = service;
}

void resources_release(struct service *service)
{
	if (service->instance.ksnap)
		ksnap_close(service->instance.ksnap);
	if (service->instance.store_fd >= 0)
		close(service->instance.store_fd);
	if (service->instance.suspended_fd >= 0)
		close(service->instance.suspended_fd);
	snap_destroy(service->instance.snap);
	free(service);
}

int resources_resize(struct instance *instance, struct cm_errmsg *err)
{
	uint64_t store_sect;
	int r = size_read(instance->store_fd, instance->store.store_dev, &store_sect, err);

	instance->is_due = true;
	return r ? r : snap_resize(instance->snap, store_sect, err);
}
