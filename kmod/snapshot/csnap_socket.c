// SPDX-License-Identifier: GPL-2.0-only
/* csnap_socket.c - a store's connection to its server. Nothing here waits for the peer. */
#include <linux/file.h>
#include <linux/sched/mm.h>
#include <net/sock.h>

#include "snapshot/csnap.h"

#define DM_MSG_PREFIX "csnap"
#define RECEIVES_MAX 8	/* per run, so that a flood of records cannot keep the mutex locked */

static int socket_woken(struct wait_queue_entry *entry, unsigned int mode, int flags, void *key)
{
	queue_work(csnap_wq, &container_of(entry, struct csnap_store, socket_wait)->work);
	return 0;
}

static void socket_adopt(struct csnap_store *store, struct socket *socket)
{
	/* Writeback depends on this socket, so it may use the memory reserves. */
	lock_sock(socket->sk);
	socket->sk->sk_allocation = GFP_NOIO;
	sk_set_memalloc(socket->sk);
	release_sock(socket->sk);
	store->socket = socket;
	store->connections++;
	add_wait_queue(&socket->wq.wait, &store->socket_wait);
	queue_work(csnap_wq, &store->work);
}

static void socket_drop(struct csnap_store *store)
{
	struct socket *socket = store->socket;

	remove_wait_queue(&socket->wq.wait, &store->socket_wait);
	kernel_sock_shutdown(socket, SHUT_RDWR);
	lock_sock(socket->sk);
	sk_clear_memalloc(socket->sk);
	release_sock(socket->sk);
	sockfd_put(socket);
	store->socket = NULL;
	store->input_bytes = 0;
	store->output_bytes = 0;
	store->sent_bytes = 0;
	csnap_requests_restart(store);
}

static int input_consume(struct csnap_store *store)
{
	size_t i, count = store->input_bytes / CSNAP_RECORD_BYTES;

	for (i = 0; i < count; i++) {
		const char *fault = csnap_requests_answer(store, &store->input[i]);

		if (fault) {
			DMERR_LIMIT("%s: disconnecting, the server sent %s", store->id, fault);
			return -EPROTO;
		}
	}
	store->input_bytes %= CSNAP_RECORD_BYTES;
	if (store->input_bytes)
		store->input[0] = store->input[count];
	return 0;
}

static int socket_receive(struct csnap_store *store)
{
	int i, r;

	for (i = 0; i < RECEIVES_MAX; i++) {
		struct msghdr msg = {};
		struct kvec room = {
			.iov_base = (u8 *)store->input + store->input_bytes,
			.iov_len = sizeof(store->input) - store->input_bytes,
		};

		r = kernel_recvmsg(store->socket, &msg, &room, 1, room.iov_len, MSG_DONTWAIT);
		if (r == -EAGAIN)
			return 0;
		if (r <= 0)
			return r ?: -ECONNRESET;
		store->input_bytes += r;
		r = input_consume(store);
		if (r)
			return r;
	}
	queue_work(csnap_wq, &store->work);
	return 0;
}

static int socket_send(struct csnap_store *store)
{
	for (;;) {
		struct msghdr msg = { .msg_flags = MSG_DONTWAIT | MSG_NOSIGNAL };
		struct kvec rest;
		int r;

		if (store->sent_bytes == store->output_bytes) {
			store->sent_bytes = 0;
			store->output_bytes = csnap_requests_encode(store) * sizeof(*store->output);
			if (!store->output_bytes)
				return 0;
			store->sends++;
		}
		rest.iov_base = (u8 *)store->output + store->sent_bytes;
		rest.iov_len = store->output_bytes - store->sent_bytes;
		r = kernel_sendmsg(store->socket, &msg, &rest, 1, rest.iov_len);
		if (r <= 0)
			return r == -EAGAIN ? 0 : r ?: -EPIPE;
		store->sent_bytes += r;
	}
}

static void socket_work(struct work_struct *work)
{
	struct csnap_store *store = container_of(work, struct csnap_store, work);
	unsigned int noio = memalloc_noio_save();
	int r = 0;

	mutex_lock(&store->mutex);
	if (store->socket)
		r = socket_receive(store) ?: socket_send(store);
	if (r) {
		socket_drop(store);
		atomic_set(&store->socket_error, r);
		wake_up(&store->agent_wait);
	}
	mutex_unlock(&store->mutex);
	memalloc_noio_restore(noio);
}

static void batch_timeout(struct work_struct *work)
{
	socket_work(&container_of(work, struct csnap_store, batch_timeout.work)->work);
}

void csnap_socket_init(struct csnap_store *store)
{
	INIT_WORK(&store->work, socket_work);
	INIT_DELAYED_WORK(&store->batch_timeout, batch_timeout);
	init_waitqueue_func_entry(&store->socket_wait, socket_woken);
}

static int socket_check(const struct socket *socket)
{
	const struct sock *sk = socket->sk;

	if (socket->type != SOCK_STREAM || (sk->sk_family != AF_UNIX && !sk_is_tcp(sk)))
		return -EPROTOTYPE;
	return sock_flag(sk, SOCK_MEMALLOC) ? -EBUSY : 0;	/* already handed over */
}

int csnap_socket_replace(struct csnap_store *store, int fd)
{
	struct socket *socket = NULL;
	int r;

	if (fd != -1) {
		socket = sockfd_lookup(fd, &r);
		if (!socket)
			return r;
		r = socket_check(socket);
		if (r) {
			sockfd_put(socket);
			return r;
		}
	}
	mutex_lock(&store->mutex);
	if (store->socket)
		socket_drop(store);
	atomic_set(&store->socket_error, 0);
	if (socket)
		socket_adopt(store, socket);
	mutex_unlock(&store->mutex);
	return 0;
}
