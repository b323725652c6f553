// SPDX-License-Identifier: GPL-2.0-only
/* csnap_agent.c - the character device of csnap_ioctl.h. */
#include <linux/file.h>
#include <linux/miscdevice.h>
#include <linux/module.h>
#include <linux/poll.h>
#include <linux/sched/mm.h>
#include <linux/slab.h>

#include "snapshot/csnap.h"

struct agent {
	struct mutex mutex;		/* serializes all calls */
	struct csnap_store *store;	/* NULL until attached */
	struct csnap_copier *copier;
};

static int store_claim(struct agent *agent, const struct csnap_attach *args, struct file *lock_file)
{
	struct csnap_store *store;
	char *reason;

	store = csnap_store_get(args->id, args->chunk_sect, args->origin_sect, CSNAP_FIT_LARGER,
				&reason);
	if (IS_ERR(store))
		return PTR_ERR(store);
	agent->copier = csnap_copier_open(args, lock_file, store);
	if (IS_ERR(agent->copier)) {
		csnap_store_put(store);
		return PTR_ERR(agent->copier);
	}
	agent->store = store;
	return 0;
}

static int agent_attach(struct agent *agent, const void __user *user)
{
	struct csnap_attach args;
	struct file *lock_file;
	int r;

	if (copy_from_user(&args, user, sizeof(args)))
		return -EFAULT;
	if (args.version != CSNAP_IOCTL_VERSION || args.zero)
		return -EPROTONOSUPPORT;
	if (args.lock_fd == -1)
		return store_claim(agent, &args, NULL);
	lock_file = fget(args.lock_fd);
	if (!lock_file)
		return -EBADF;
	/* An agent that held itself open would never be released. */
	if (lock_file->f_op == csnap_agent_device.fops)
		r = -ELOOP;
	else
		r = store_claim(agent, &args, lock_file);
	fput(lock_file);
	return r;
}

static int mode_set(struct csnap_store *store, u32 mode)
{
	struct csnap_target *snapshot;

	if (mode & ~(CSNAP_MODE_FAIL_FAST | CSNAP_MODE_STORE_AWAY))
		return -EINVAL;
	mutex_lock(&store->mutex);
	WRITE_ONCE(store->mode, mode);
	if (mode & CSNAP_MODE_STORE_AWAY)
		list_for_each_entry(snapshot, &store->snapshots, link)
			csnap_requests_cancel(store, snapshot);
	mutex_unlock(&store->mutex);
	return 0;
}

static int agent_command(struct agent *agent, unsigned int command, void __user *user)
{
	struct csnap_state state;
	struct csnap_io io;
	u32 mode;
	s32 fd;

	if (!agent->store)
		return command == CSNAP_IOC_ATTACH ? agent_attach(agent, user) : -ENXIO;
	switch (command) {
	case CSNAP_IOC_ATTACH:
		return -EALREADY;
	case CSNAP_IOC_CONNECT:
		if (copy_from_user(&fd, user, sizeof(fd)))
			return -EFAULT;
		return csnap_socket_replace(agent->store, fd);
	case CSNAP_IOC_INVALIDATE:
		mutex_lock(&agent->store->mutex);
		csnap_requests_invalidate(agent->store);
		mutex_unlock(&agent->store->mutex);
		return 0;
	case CSNAP_IOC_STATE:
		csnap_store_state(agent->store, &state);
		state.store_wait_ms = csnap_copier_store_wait_ms(agent->copier);
		return copy_to_user(user, &state, sizeof(state)) ? -EFAULT : 0;
	case CSNAP_IOC_SUBMIT:
		if (copy_from_user(&io, user, sizeof(io)))
			return -EFAULT;
		return csnap_copier_submit(agent->copier, &io);
	case CSNAP_IOC_MODE:
		if (copy_from_user(&mode, user, sizeof(mode)))
			return -EFAULT;
		return mode_set(agent->store, mode);
	default:
		return -ENOTTY;
	}
}

static long agent_ioctl(struct file *file, unsigned int command, unsigned long arg)
{
	struct agent *agent = file->private_data;
	unsigned int noio = memalloc_noio_save();
	int r;

	mutex_lock(&agent->mutex);
	r = agent_command(agent, command, (void __user *)arg);
	mutex_unlock(&agent->mutex);
	memalloc_noio_restore(noio);
	return r;
}

static ssize_t events_read(struct agent *agent, char __user *user)
{
	struct csnap_event events[CSNAP_EVENTS_MAX] = {};
	u32 count = csnap_copier_events(agent->copier, events);
	size_t len_bytes;

	events[count].error = atomic_xchg(&agent->store->socket_error, 0);
	if (events[count].error)
		events[count++].type = CSNAP_EVENT_DISCONNECTED;
	len_bytes = count * sizeof(*events);
	if (!count)
		return -EAGAIN;
	return copy_to_user(user, events, len_bytes) ? -EFAULT : len_bytes;
}

static ssize_t agent_read(struct file *file, char __user *user, size_t room_bytes, loff_t *offset)
{
	struct agent *agent = file->private_data;
	ssize_t r;

	if (room_bytes < CSNAP_EVENTS_MAX * sizeof(struct csnap_event))
		return -EINVAL;
	mutex_lock(&agent->mutex);
	r = agent->store ? events_read(agent, user) : -ENXIO;
	mutex_unlock(&agent->mutex);
	return r;
}

static __poll_t agent_poll(struct file *file, struct poll_table_struct *table)
{
	struct agent *agent = file->private_data;
	__poll_t mask = 0;

	mutex_lock(&agent->mutex);
	if (agent->store) {
		poll_wait(file, &agent->store->agent_wait, table);
		if (csnap_copier_has_events(agent->copier) ||
		    atomic_read(&agent->store->socket_error))
			mask = EPOLLIN | EPOLLRDNORM;
	} else {
		mask = EPOLLERR;
	}
	mutex_unlock(&agent->mutex);
	return mask;
}

static int agent_open(struct inode *inode, struct file *file)
{
	struct agent *agent;

	if (!capable(CAP_SYS_ADMIN))
		return -EPERM;
	agent = kzalloc(sizeof(*agent), GFP_NOIO);
	if (!agent)
		return -ENOMEM;
	mutex_init(&agent->mutex);
	file->private_data = agent;
	return stream_open(inode, file);
}

static int agent_release(struct inode *inode, struct file *file)
{
	struct agent *agent = file->private_data;

	if (agent->store) {
		mode_set(agent->store, 0);
		csnap_copier_close(agent->copier);
	}
	kfree(agent);
	return 0;
}

static const struct file_operations agent_operations = {
	.owner = THIS_MODULE,
	.open = agent_open,
	.release = agent_release,
	.read = agent_read,
	.poll = agent_poll,
	.unlocked_ioctl = agent_ioctl,
	.compat_ioctl = compat_ptr_ioctl,
};

struct miscdevice csnap_agent_device = {
	.minor = MISC_DYNAMIC_MINOR,
	.name = "csnap",
	.fops = &agent_operations,
};
