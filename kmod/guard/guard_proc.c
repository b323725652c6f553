// SPDX-License-Identifier: GPL-2.0-only
/* guard_proc.c - /proc/cmirror-guard, which dm-log-cmirror(4) describes. Only "io" can block. */
#include <linux/proc_fs.h>
#include <linux/seq_file.h>
#include <linux/uaccess.h>

#include "guard/guard.h"

static struct proc_dir_entry *proc_dir;

static u32 abandoned_count(struct guard_device *device)
{
	u32 count;

	spin_lock_irq(&device->lock);
	count = device->abandoned;
	spin_unlock_irq(&device->lock);
	return count;
}

static int devices_show(struct seq_file *out, void *unused)
{
	struct guard_device *device;

	mutex_lock(&cmk_mutex);
	guard_review();
	list_for_each_entry(device, &guard_devices, list) {
		seq_printf(out, "%u:%u age=%lu prompt=%lu", MAJOR(device->dev), MINOR(device->dev),
			   device->age / GUARD_HZ, (guard_ticks - device->overdue_at) / GUARD_HZ);
		seq_printf(out, " draining=%d wants_hold=%d held=%d abandoned=%u\n",
			   device->is_draining, device->wants_hold, device->is_held,
			   abandoned_count(device));
	}
	mutex_unlock(&cmk_mutex);
	return 0;
}

static int devices_open(struct inode *inode, struct file *file)
{
	return single_open(file, devices_show, NULL);
}

static int hold_set(struct guard_device *device, bool is_held)
{
	if (!device)
		return -ENODEV;
	if (!is_held && abandoned_count(device))
		return -EBUSY;
	device->is_held = is_held;
	guard_review();
	return 0;
}

/* Takes "MAJOR:MINOR held=0|1". */
static ssize_t devices_write(struct file *file, const char __user *from, size_t len, loff_t *pos)
{
	unsigned int major, minor, is_held;
	char text[48] = "", rest;
	dev_t dev;
	int r;

	if (len >= sizeof(text))
		return -EINVAL;
	if (copy_from_user(text, from, len))
		return -EFAULT;
	if (sscanf(text, "%u:%u held=%u %c", &major, &minor, &is_held, &rest) != 3 || is_held > 1)
		return -EINVAL;
	dev = MKDEV(major, minor);
	if (MAJOR(dev) != major || MINOR(dev) != minor)
		return -EINVAL;
	mutex_lock(&cmk_mutex);
	r = hold_set(guard_device_find(dev), is_held);
	mutex_unlock(&cmk_mutex);
	return r ?: (ssize_t)len;
}

static const struct proc_ops devices_ops = {
	.proc_open = devices_open,
	.proc_read = seq_read,
	.proc_write = devices_write,
	.proc_lseek = seq_lseek,
	.proc_release = single_release,
};

static int tables_show(struct seq_file *out, void *unused)
{
	const struct guard *guard;
	u32 bucket, i;

	mutex_lock(&cmk_mutex);
	hash_for_each(guard_table, bucket, guard, by_dev)
		for (i = 0; i < guard->count; i++)
			seq_printf(out, "%u:%u device=%s deadline=%u\n", MAJOR(guard->dev),
				   MINOR(guard->dev), guard->stripe[i].dev->name,
				   guard->deadline_s);
	mutex_unlock(&cmk_mutex);
	return 0;
}

void guard_write_show(struct seq_file *out, dev_t dev, sector_t start, sector_t end)
{
	if (start != end)
		seq_printf(out, "%u:%u start=%llu end=%llu\n", MAJOR(dev), MINOR(dev), start, end);
}

static int writes_show(struct seq_file *out, void *unused)
{
	const struct guard_request *request;
	struct guard_device *device;

	mutex_lock(&cmk_mutex);
	list_for_each_entry(device, &guard_devices, list) {
		spin_lock_irq(&device->lock);
		list_for_each_entry(request, &device->submitted, list)
			guard_write_show(out, device->dev, request->written.bi_sector,
					 request->written.bi_sector +
					 to_sector(request->written.bi_size));
		spin_unlock_irq(&device->lock);
	}
	guard_direct_writes_show(out);
	mutex_unlock(&cmk_mutex);
	return 0;
}

static const struct proc_ops io_ops = {
	.proc_ioctl = guard_direct_ioctl,
#ifdef CONFIG_COMPAT
	.proc_compat_ioctl = compat_ptr_ioctl,
#endif
	.proc_lseek = noop_llseek,
};

int guard_proc_register(void)
{
	proc_dir = proc_mkdir("cmirror-guard", NULL);
	if (proc_dir && proc_create("devices", 0600, proc_dir, &devices_ops) &&
	    proc_create("io", 0200, proc_dir, &io_ops) &&
	    proc_create_single("tables", 0400, proc_dir, tables_show) &&
	    proc_create_single("writes", 0400, proc_dir, writes_show))
		return 0;
	proc_remove(proc_dir);
	return -ENOMEM;
}

void guard_proc_unregister(void)
{
	proc_remove(proc_dir);
}
