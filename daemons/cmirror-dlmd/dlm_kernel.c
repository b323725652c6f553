/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/cmirror-dlmd/dlm_kernel.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/dlm_plock.h>
#include <linux/filter.h>
#include <linux/netlink.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemons/cmirror-dlmd/attribute.h"
#include "lib/daemon/paths.h"
#include "lib/daemon/pidfile.h"

#define CONFIG			"/sys/kernel/config/dlm/cluster"
#define SYSFS			"/sys/kernel/dlm"
#define ONLINE			"online@/kernel/dlm/"
#define OFFLINE			"offline@/kernel/dlm/"
#define RECOVER			"RELEASE_RECOVER="
#define STATUS_NODES		0x1u	/* DLM_RS_NODES in recover_status; a stop clears it */
#define DRAIN_MS		200
#define DLM_PORT		21064
#define CONNECT_MS		1000

int dlm_kernel_check(struct cm_errmsg *err)
{
	if (access("/sys/kernel/config/dlm", F_OK)) {
		cm_err_set(err, "the DLM is not available: mount configfs, and modprobe dlm");
		return -ENODEV;
	}
	if (pidfile_holder(DLM_CONTROLD_PIDFILE)) {
		cm_err_set(err, "dlm_controld is running: systemctl mask --now dlm");
		return -EBUSY;
	}
	if (attribute_count(SYSFS "/*/control")) {
		cm_err_set(err, "an earlier daemon left lockspaces in the kernel: reset this node");
		return -EBUSY;
	}
	return 0;
}

uint32_t dlm_kernel_find_running(const struct o2cb_conf *conf, uint32_t nodes)
{
	uint32_t running = 0;
	int fd[HB_NODES];

	for (uint32_t n = 0; n < HB_NODES; n++) {
		struct sockaddr_in address = conf->node[n].address;

		address.sin_port = htons(DLM_PORT);
		fd[n] = nodes & hb_bit(n) ? socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0) : -1;
		if (fd[n] >= 0 && connect(fd[n], (struct sockaddr *)&address, sizeof(address)) &&
		    errno != EINPROGRESS)
			nodes &= ~hb_bit(n);
	}
	poll(NULL, 0, nodes ? CONNECT_MS : 0);
	for (uint32_t n = 0; n < HB_NODES; n++) {
		struct pollfd result = { .fd = fd[n], .events = POLLOUT };

		if (fd[n] < 0)
			continue;
		if (poll(&result, 1, 0) > 0 && result.revents == POLLOUT)
			running |= hb_bit(n);
		close(fd[n]);
	}
	return running & nodes;
}

/* The filter passes only "online" and "offline", so a storm of device events displaces none. */
static int subscribe(int fd)
{
	struct sock_filter code[] = {
		BPF_STMT(BPF_LD | BPF_B | BPF_ABS, 0),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, 'o', 0, 1),
		BPF_STMT(BPF_RET | BPF_K, UINT32_MAX),
		BPF_STMT(BPF_RET | BPF_K, 0),
	};
	struct sock_fprog filter = { .len = CM_ARRAY_COUNT(code), .filter = code };
	struct sockaddr_nl address = { .nl_family = AF_NETLINK, .nl_groups = 1 };
	int bytes = 4 << 20;

	return setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof(filter)) ||
	       setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &bytes, sizeof(bytes)) ||
	       bind(fd, (struct sockaddr *)&address, sizeof(address));
}

/* Only the directory of a lockspace's member shows this. */
static bool has_release_recover(struct attribute_dir *dir)
{
	bool exists;

	attribute_create(dir, CONFIG "/spaces/probe");
	attribute_create(dir, CONFIG "/spaces/probe/nodes/1");
	exists = !access(CONFIG "/spaces/probe/nodes/1/release_recover", F_OK);
	attribute_remove(dir, CONFIG "/spaces/probe");
	return exists;
}

int dlm_kernel_open(struct dlm_kernel *dlm, const char *cluster, struct cm_errmsg *err)
{
	struct attribute_dir dir = { .err = err, .result = dlm_kernel_check(err) };

	attribute_remove(&dir, CONFIG);
	if (dir.result)
		return dir.result;
	dlm->monitor_fd = open("/dev/dlm-monitor", O_RDONLY | O_CLOEXEC);
	dlm->plock_fd = open("/dev/dlm_plock", O_RDWR | O_CLOEXEC);
	dlm->uevent_fd = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK,
				NETLINK_KOBJECT_UEVENT);
	if (dlm->monitor_fd < 0 || dlm->plock_fd < 0 || dlm->uevent_fd < 0 ||
	    subscribe(dlm->uevent_fd)) {
		dir.result = -errno;
		cm_err_set(err, "cannot open the DLM's devices: %s", cm_strerror(dir.result));
	}
	attribute_create(&dir, CONFIG);
	attribute_set(&dir, "cluster_name", "%s", cluster);
	attribute_set(&dir, "protocol", "0");
	attribute_set(&dir, "recover_callbacks", "1");
	dlm->has_release_recover = has_release_recover(&dir);
	if (dir.result)
		dlm_kernel_close(dlm);
	return dir.result;
}

void dlm_kernel_close(struct dlm_kernel *dlm)
{
	struct pollfd uevent = { .fd = dlm->uevent_fd, .events = POLLIN };
	struct dlm_request request;

	close(dlm->monitor_fd);
	/* A join that had already passed the kernel's check for a daemon would sleep forever. */
	while (poll(&uevent, 1, DRAIN_MS) > 0)
		if (dlm_kernel_next(dlm, &request))
			dlm_kernel_answer(request.name, -EUNATCH);
	attribute_remove(&(struct attribute_dir){ 0 }, CONFIG);
	close(dlm->plock_fd);
	close(dlm->uevent_fd);
}

bool dlm_kernel_next(const struct dlm_kernel *dlm, struct dlm_request *request)
{
	for (;;) {
		struct sockaddr_nl from = { 0 };
		socklen_t from_len = sizeof(from);
		char text[1024];
		ssize_t len = recvfrom(dlm->uevent_fd, text, sizeof(text) - 1, 0,
				       (struct sockaddr *)&from, &from_len);

		if (len < 0)
			return false;
		text[len] = '\0';
		memset(request, 0, sizeof(*request));
		request->is_join = !strncmp(text, ONLINE, strlen(ONLINE));
		if (from.nl_pid || (!request->is_join && strncmp(text, OFFLINE, strlen(OFFLINE))))
			continue;
		for (const char *at = text; at < text + len; at += strlen(at) + 1) {
			if (!strncmp(at, "LOCKSPACE=", 10))
				snprintf(request->name, sizeof(request->name), "%.64s", at + 10);
			else if (!strncmp(at, RECOVER, strlen(RECOVER)))
				request->is_withdrawal = strcmp(at, RECOVER "0");
		}
		if (request->name[0])
			return true;
	}
}

static void answer(struct attribute_dir *dir, const char *name, int result)
{
	attribute_enter(dir, SYSFS "/%s", name);
	for (char *at = dir->path + sizeof(SYSFS); (at = strchr(at, '/'));)
		*at = '!';	/* as sysfs does */
	attribute_set(dir, "event_done", "%d", result);
}

void dlm_kernel_answer(const char *name, int result)
{
	answer(&(struct attribute_dir){ 0 }, name, result);
}

static void connect_node(struct attribute_dir *dir, const struct o2cb_conf *conf, uint32_t node)
{
	struct sockaddr_in address = conf->node[node].address;
	struct sockaddr_storage storage = { 0 };

	address.sin_port = 0;
	memcpy(&storage, &address, sizeof(address));
	attribute_create(dir, CONFIG "/comms/%u", node + 1);
	attribute_set(dir, "nodeid", "%u", node + 1);
	attribute_write(dir, "addr", &storage, sizeof(storage));
	if (node == conf->self)
		attribute_set(dir, "local", "1");
}

static void add_member(struct attribute_dir *dir, const struct lockspace *ls, uint32_t node)
{
	attribute_create(dir, CONFIG "/spaces/%s/nodes/%u", ls->name, node + 1);
	attribute_set(dir, "nodeid", "%u", node + 1);
}

/*
 * Recent kernels pass a removal to one recovery only, and discard that if the next start comes
 * before it has begun. All later recoveries would fail, so a start repeats unconfirmed removals.
 */
static void start(struct attribute_dir *dir, const struct control_effect *effect)
{
	const struct lockspace *ls = effect->lockspace;

	attribute_create(dir, CONFIG "/spaces/%s", ls->name);
	for (uint32_t n = 0; n < HB_NODES; n++) {
		if (ls->former & hb_bit(n))
			add_member(dir, ls, n);
		if ((ls->withdrawn | ls->former_withdrawn) & hb_bit(n)) {
			attribute_enter(dir, CONFIG "/spaces/%s/nodes/%u", ls->name, n + 1);
			attribute_set(dir, "release_recover", "1");
		}
		if ((effect->removed | ls->former) & hb_bit(n))
			attribute_remove(dir, CONFIG "/spaces/%s/nodes/%u", ls->name, n + 1);
		if (effect->added & hb_bit(n))
			add_member(dir, ls, n);
	}
	attribute_enter(dir, SYSFS "/%s", ls->name);
	if (ls->state == LOCKSPACE_JOINING)
		attribute_set(dir, "id", "%u", (uint32_t)ls->entry.key);
	attribute_set(dir, "control", "1");
}

int dlm_kernel_apply(const struct o2cb_conf *conf, const struct control_effect *effect,
		     struct cm_errmsg *err)
{
	struct attribute_dir dir = { .err = err };

	switch (effect->action) {
	case CONTROL_CONNECT:
		connect_node(&dir, conf, effect->node);
		break;
	case CONTROL_DISCONNECT:
		attribute_remove(&dir, CONFIG "/comms/%u", effect->node + 1);
		break;
	case CONTROL_STOP:
		attribute_enter(&dir, SYSFS "/%s", effect->lockspace->name);
		attribute_set(&dir, "control", "0");
		break;
	case CONTROL_START:
		start(&dir, effect);
		break;
	case CONTROL_JOINED:
		answer(&dir, effect->lockspace->name, 0);
		break;
	case CONTROL_REFUSED:
		answer(&dir, effect->lockspace->name, -ENXIO);
		break;
	case CONTROL_RELEASED:
		attribute_remove(&dir, CONFIG "/spaces/%s", effect->lockspace->name);
		answer(&dir, effect->lockspace->name, 0);
		break;
	case CONTROL_FENCE:
		cm_err_set(err, "it has withdrawn from %s, and the kernel or cmirror-dlmd on %s "
			   "replays only the journals of fenced nodes", effect->lockspace->name,
			   conf->node[effect->node].name);
		return -ENOTSUP;
	}
	return dir.result;
}

bool dlm_kernel_has_applied(const struct lockspace *ls)
{
	struct attribute_dir dir = { 0 };

	attribute_enter(&dir, SYSFS "/%s", ls->name);
	return attribute_read_hex(&dir, "recover_status") & STATUS_NODES;
}

uint32_t dlm_kernel_refuse_plock(const struct dlm_kernel *dlm)
{
	struct dlm_plock_info info;

	if (read(dlm->plock_fd, &info, sizeof(info)) != sizeof(info) ||
	    info.flags & DLM_PLOCK_FL_CLOSE)
		return 0;
	/* An unlock or a cancellation finds nothing. */
	info.rv = info.optype == DLM_PLOCK_OP_LOCK || info.optype == DLM_PLOCK_OP_GET ? -ENOLCK :
											-ENOENT;
	return write(dlm->plock_fd, &info, sizeof(info)) < 0 ? 0 : info.pid;
}
