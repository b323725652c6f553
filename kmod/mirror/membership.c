// SPDX-License-Identifier: GPL-2.0-only
/*
 * membership.c - stopping read balancing at a membership change, without waiting for cmirrord.
 *
 * A failed node can leave the legs different. The DLM then hands its locks to applications on this
 * node, which must all read the same leg. cmirrord turns balancing off, but it may be slower than
 * the DLM. So the module watches the socket on which corosync announces the change to cmirrord:
 * corosync writes there before it delivers the messages that start DLM recovery.
 */
#include <linux/file.h>
#include <linux/net.h>
#include <linux/poll.h>
#include <net/sock.h>

#include "mirror/cmk.h"

static struct socket *watched;		/* under cmk_mutex */
static struct wait_queue_entry waiter;
static atomic_t arrived, handled;	/* wake-ups of the socket */

static void remind(struct work_struct *work);
static DECLARE_DELAYED_WORK(reminder, remind);

bool cmk_membership_is_handled(void)
{
	/* What cmirrord pushed before it caught up is visible after this. */
	return atomic_read_acquire(&handled) == atomic_read(&arrived);
}

static void remind(struct work_struct *work)
{
	if (cmk_membership_is_handled())
		return;
	cmk_tell_membership();
	queue_delayed_work(cmk_wq, &reminder, msecs_to_jiffies(CMK_NEWS_RETRY_MS));
}

static int socket_woken(struct wait_queue_entry *entry, unsigned int mode, int flags, void *key)
{
	if (!key || key_to_poll(key) & ~(EPOLLOUT | EPOLLWRNORM | EPOLLWRBAND)) {
		atomic_inc(&arrived);
		queue_delayed_work(cmk_wq, &reminder, 0);
	}
	return 0;
}

void cmk_membership_unwatch(void)
{
	if (!watched)
		return;
	remove_wait_queue(&watched->wq.wait, &waiter);
	cancel_delayed_work_sync(&reminder);
	sockfd_put(watched);
	watched = NULL;
	atomic_set_release(&handled, atomic_read(&arrived));
}

int cmk_membership_watch(int fd)
{
	int r = 0, count;
	struct socket *sock = sockfd_lookup(fd, &r);

	if (!sock)
		return r;
	/* A reference to the daemon's netlink socket would hide the daemon's death. */
	if (sock->sk->sk_family != AF_UNIX)
		r = -EAFNOSUPPORT;
	else if (watched && watched != sock)
		r = -EBUSY;
	if (r || watched) {
		sockfd_put(sock);
	} else {
		watched = sock;
		init_waitqueue_func_entry(&waiter, socket_woken);
		add_wait_queue(&sock->wq.wait, &waiter);
		smp_mb();	/* the sender sees the waiter, or we see its data */
	}
	if (r)
		return r;
	count = atomic_read_acquire(&arrived);
	if (vfs_poll(watched->file, NULL) & (EPOLLIN | EPOLLHUP | EPOLLERR))
		socket_woken(&waiter, 0, 0, NULL);
	else
		atomic_set_release(&handled, count);
	return 0;
}
