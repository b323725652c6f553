/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/kernel/kch_socket.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "lib/kernel/kch_connector.h"

static int socket_channel_open(struct cm_errmsg *err)
{
	static const struct sockaddr_un kernel = {.sun_family = AF_UNIX, .sun_path = "kernel"};
	static const struct sockaddr_un channel = {.sun_family = AF_UNIX, .sun_path = "channel"};
	int fd, r;

	fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd < 0)
		goto out;
	(void)unlink(channel.sun_path);
	if (!bind(fd, (const struct sockaddr *)&channel, sizeof(channel)) &&
	    !connect(fd, (const struct sockaddr *)&kernel, sizeof(kernel)))
		return fd;
out:
	r = -errno;
	if (fd >= 0)
		close(fd);
	cm_err_set(err, "socket of the simulated kernel: %s", cm_strerror(r));
	return r;
}

static bool socket_channel_ok(int fd)
{
	int domain = 0, type = 0;
	socklen_t len = sizeof(int);

	if (getsockopt(fd, SOL_SOCKET, SO_DOMAIN, &domain, &len) || domain != AF_UNIX)
		return false;
	len = sizeof(int);
	return !getsockopt(fd, SOL_SOCKET, SO_TYPE, &type, &len) && type == SOCK_DGRAM &&
	       !fcntl(fd, F_SETFL, O_NONBLOCK);
}

static int socket_open(int channel, struct kch **out)
{
	return kch_connector_over(channel, false, out);
}

void kch_socket_ops(struct kch_ops *ops)
{
	*ops = kch_connector;
	ops->name = "socket";
	ops->channel_open = socket_channel_open;
	ops->channel_ok = socket_channel_ok;
	ops->open = socket_open;
	ops->take_over = NULL;
}
