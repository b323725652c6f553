/* SPDX-License-Identifier: GPL-2.0-only */
/* clu_group.c - the part of service groups that is the same for all providers. */
#include "lib/cluster/clu_group.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "lib/cluster/clu_ops.h"

#define PRIMARY_QUEUE_BYTES	(4u << 20)
#define SERVICE_QUEUE_BYTES	(64u << 10)
#define RETRY_MS		10

static struct clu_group *group_at(struct list *link)
{
	return list_entry(link, struct clu_group, link);
}

static struct clu_group *group_find(const struct clu *clu, const char *name)
{
	struct list *link;

	list_for_each(link, &clu->groups)
		if (!group_at(link)->is_leaving && !strcmp(group_at(link)->name, name))
			return group_at(link);
	return NULL;
}

/* ---- joining and leaving ---- */

static void group_close(struct clu_group *group)
{
	struct clu *clu = group->clu;

	if (group == clu->primary)
		clu->primary = NULL;
	else if (group->fd >= 0)
		(void)epoll_ctl(clu->groups_fd, EPOLL_CTL_DEL, group->fd, NULL);
	clu->ops->membership->close(group);
	clu_port_close(group->port);
	list_del(&group->link);
	free(group);
}

static int port_open(struct clu_group *group, struct cm_errmsg *err)
{
	const struct clu_membership_ops *ops = group->clu->ops->membership;
	struct clu_endpoint own = { .count = 1 };
	int r = clu_require(group->clu, CLU_CAP_MULTICAST, err);

	if (r)
		return r;
	if (ops->addresses) {
		own.count = ops->addresses(group->clu, own.address);
	} else {
		own.address[0].v4.sin_family = AF_INET;
		own.address[0].v4.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
	}
	if (own.count)
		return clu_port_open(group->name, &own, &group->port, err);
	cm_err_set(err, "%s reports no address for this node", group->clu->ops->name);
	return -EADDRNOTAVAIL;
}

static int group_open(struct clu *clu, const struct clu_group_config *config, bool is_primary,
		      struct clu_group **out, struct cm_errmsg *err)
{
	struct clu_group *group = calloc(1, clu->ops->membership->group_bytes);
	int r;

	if (!group) {
		cm_err_set(err, "group %s: %s", config->name, cm_strerror(-ENOMEM));
		return -ENOMEM;
	}
	group->clu = clu;
	group->fd = -1;
	group->queue_bytes = is_primary ? PRIMARY_QUEUE_BYTES : SERVICE_QUEUE_BYTES;
	(void)snprintf(group->name, sizeof(group->name), "%s", config->name);
	group->config = *config;
	group->config.name = group->name;
	r = config->with_port ? port_open(group, err) : 0;
	if (r) {
		free(group);
		return r;
	}
	if (is_primary)
		clu->primary = group;
	list_add_tail(&clu->groups, &group->link);
	r = clu->ops->membership->join(group, err);
	if (r)
		group_close(group);
	else
		*out = group;
	return r;
}

int clu_group_join(struct clu *clu, const struct clu_group_config *config, struct clu_group **out,
		   struct cm_errmsg *err)
{
	if (!config->name[0] || strlen(config->name) >= CLU_NAME_MAX) {
		cm_err_set(err, "a group name must have 1 to %u characters", CLU_NAME_MAX - 1);
		return -EINVAL;
	}
	if (group_find(clu, config->name)) {
		cm_err_set(err, "already a member of group %s", config->name);
		return -EEXIST;
	}
	if (clu->is_lost) {
		cm_err_set(err, "group %s: %s", config->name, cm_strerror(CM_E_CLU_LOST));
		return CM_E_CLU_LOST;
	}
	return group_open(clu, config, false, out, err);
}

int clu_groups_join_primary(struct clu *clu, const char *name, struct cm_errmsg *err)
{
	const struct clu_group_config config = {
		.name = name,
		.view = clu->callbacks->view,
		.message = clu->callbacks->message,
		.ctx = clu->ctx,
	};

	return group_open(clu, &config, true, &clu->primary, err);
}

void clu_group_leave(struct clu_group *group)
{
	group->is_leaving = true;
	clu_port_close(group->port);
	group->port = NULL;
}

void clu_groups_close(struct clu *clu)
{
	struct list *link, *ahead;

	list_for_each_safe(link, ahead, &clu->groups)
		group_close(group_at(link));
	if (clu->groups_fd >= 0)
		close(clu->groups_fd);
	clu->groups_fd = -1;
}

/* The primary group is in cmirrord's write path, so the caller polls its descriptor directly. */
int clu_group_watch(struct clu_group *group, int fd)
{
	struct epoll_event event = { .events = EPOLLIN };
	struct clu *clu = group->clu;

	if (group != clu->primary) {
		if (clu->groups_fd < 0)
			clu->groups_fd = epoll_create1(EPOLL_CLOEXEC);
		if (clu->groups_fd < 0 || epoll_ctl(clu->groups_fd, EPOLL_CTL_ADD, fd, &event))
			return -errno;
	}
	group->fd = fd;
	return 0;
}

/* ---- sending ---- */

int clu_group_multicast(struct clu_group *group, const void *buf, size_t len_bytes)
{
	struct clu *clu = group->clu;
	int r = clu->ops->messaging ? clu->ops->messaging->send(group, buf, len_bytes) : -ENOTSUP;

	if (r)
		return r;
	clu->stats.sent_msgs++;
	clu->stats.sent_bytes += len_bytes;
	return 0;
}

static bool is_announcement_due(const struct clu_group *group)
{
	return group->port && group->port->is_announcement_due;
}

static int announce(struct clu_group *group)
{
	uint8_t buf[CLU_ENDPOINT_BYTES_MAX];
	int r;

	if (!is_announcement_due(group))
		return 0;
	r = clu_group_multicast(group, buf, clu_endpoint_encode(buf, &group->port->own));
	group->port->is_announcement_due = r != 0;
	return r;
}

int clu_group_send(struct clu_group *group, const void *buf, size_t len_bytes)
{
	uint8_t framed[1 + CLU_GROUP_MSG_MAX];
	int r;

	if (!len_bytes || len_bytes > CLU_GROUP_MSG_MAX)
		return -EMSGSIZE;
	if (!group->port)
		return clu_group_multicast(group, buf, len_bytes);
	r = announce(group);
	if (r)
		return r;
	framed[0] = CLU_PORT_DATA;
	memcpy(framed + 1, buf, len_bytes);
	return clu_group_multicast(group, framed, 1 + len_bytes);
}

int clu_groups_timeout_ms(const struct clu *clu)
{
	struct list *link;

	if (clu->is_lost)
		return -1;
	list_for_each(link, &clu->groups)
		if (group_at(link)->is_leaving || is_announcement_due(group_at(link)))
			return RETRY_MS;
	return -1;
}

void clu_groups_dispatch(struct clu *clu)
{
	const struct clu_membership_ops *ops = clu->ops->membership;
	struct list *link, *ahead;

	list_for_each_safe(link, ahead, &clu->groups) {
		struct clu_group *group = group_at(link);

		if (!group->is_leaving)
			(void)announce(group);
		else if (clu->is_lost || !ops->leave || ops->leave(group))
			group_close(group);
	}
}

/* ---- ports ---- */

int clu_group_listener(const struct clu_group *group)
{
	return group->port->listener;
}

uint16_t clu_group_port(const struct clu_group *group)
{
	return group->port->own.port;
}

int clu_group_resolve(const struct clu_group *group, uint32_t nodeid,
		      union clu_address address[CLU_ADDRESSES_MAX])
{
	if (!group->port || !clu_view_has(&group->view, nodeid))
		return -ENOENT;
	return clu_port_resolve(group->port, nodeid, address);
}

/* ---- events from the provider ---- */

static void view_deliver(struct clu_group *group)
{
	CM_ASSERT(group->clu->is_dispatching);
	if (!group->is_leaving)
		group->config.view(group->config.ctx, &group->view);
}

void clu_emit_view(struct clu_group *group, const struct clu_view *view)
{
	CM_ASSERT(view->nr != 0 && view->member_count > 0);
	group->clu->stats.views++;
	group->view = *view;
	if (group->port)
		clu_port_view(group->port, view);
	view_deliver(group);
}

void clu_emit_view_change(struct clu_group *group, bool usable, bool quorate)
{
	if (!group->view.nr || (group->view.usable == usable && group->view.quorate == quorate))
		return;
	group->view.usable = usable;
	group->view.quorate = quorate;
	view_deliver(group);
}

void clu_emit_message(struct clu_group *group, uint32_t from_nodeid, const uint8_t *buf,
		      size_t len_bytes)
{
	size_t head_bytes = group->port ? 1 : 0;

	CM_ASSERT(group->clu->is_dispatching);
	group->clu->stats.received_msgs++;
	group->clu->stats.received_bytes += len_bytes;
	if (group->is_leaving || len_bytes <= head_bytes)
		return;
	if (group->port && buf[0] != CLU_PORT_DATA)
		clu_port_message(group->port, from_nodeid, buf, len_bytes);
	else if (group->config.message)
		group->config.message(group->config.ctx, from_nodeid, buf + head_bytes,
				      len_bytes - head_bytes);
}
