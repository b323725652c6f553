/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * clu_ops.h - a provider, as clu.c sees it. For lib/cluster only.
 *
 * A provider embeds struct clu as the first member of its own struct and hands everything that
 * happens to the clu_emit_*() functions. The meaning of each operation is that of the function of
 * the same name in clu.h; names and ids are checked before (clu.c), capabilities too.
 */
#ifndef CM_CLUSTER_CLU_OPS_H
#define CM_CLUSTER_CLU_OPS_H

#include "base/list.h"
#include "lib/cluster/clu_port.h"

/* The first member of a provider's own group struct. */
struct clu_group {
	struct clu *clu;
	struct list link;		/* in clu->groups */
	char name[CLU_NAME_MAX];
	struct clu_group_config config;
	size_t queue_bytes;		/* the size that its send queue should have */
	int fd;				/* see clu_group_watch(); -1 = none */
	bool is_leaving;		/* events are dropped */
	struct clu_view view;		/* as last emitted; nr 0 = none yet */
	struct clu_port *port;		/* NULL = none */
};

/* Every provider has these. */
struct clu_membership_ops {
	size_t group_bytes;		/* of the provider's group struct, which arrives zeroed */
	int (*join)(struct clu_group *group, struct cm_errmsg *err);
	/* After each dispatch while is_leaving: true when the group can be closed. NULL: always. */
	bool (*leave)(struct clu_group *group);
	/* Release everything at once. Also called after a failed join(). */
	void (*close)(struct clu_group *group);
	/* This node's addresses; returns how many. NULL: the loopback address. */
	uint32_t (*addresses)(const struct clu *clu, union clu_address out[CLU_ADDRESSES_MAX]);
	/* Optional, and returns NULL for an unknown node. */
	const char *(*node_name)(const struct clu *clu, uint32_t nodeid);
	int (*membership_fd)(const struct clu *clu);	/* optional */
};

/* CLU_CAP_MULTICAST */
struct clu_messaging_ops {
	int (*send)(struct clu_group *group, const void *buf, size_t len_bytes);
	size_t (*send_room)(const struct clu_group *group);
};

/* CLU_CAP_PROVE_DEAD; kill_node() only with CLU_CAP_KILL_NODE */
struct clu_fencing_ops {
	bool (*fencing_on)(const struct clu *clu);
	int (*prove_dead)(struct clu *clu, uint32_t nodeid);
	void (*proof_release)(struct clu *clu, uint32_t nodeid);
	int (*kill_node)(struct clu *clu, uint32_t nodeid, const char *reason);
};

/* CLU_CAP_OWN */
struct clu_locking_ops {
	bool (*node_lock_adopted)(const struct clu *clu);
	/* The lock outlives the process exactly if clu->has_locks. */
	int (*own)(struct clu *clu, const char *name);
	void (*disown)(struct clu *clu, const char *name);
	int (*lock_fd)(const struct clu *clu);		/* optional */
};

struct clu_ops {
	const char *name;
	bool has_place;		/* config->provider is "name:place" */
	/* Completes "provider local cannot ...: <why_not>". */
	const char *why_not;
	/* Groups, also config->group, are joined after create() and closed before destroy(). */
	int (*create)(const struct clu_config *config, struct clu **out, struct cm_errmsg *err);
	void (*destroy)(struct clu *clu, bool leave_clean);
	uint32_t (*nodeid)(const struct clu *clu);
	/* The connection's own descriptors: at most CLU_FDS_MAX - 2. */
	uint32_t (*fds)(const struct clu *clu, int fds[CLU_FDS_MAX]);
	/* These two cover the connection and all its groups. */
	int (*timeout_ms)(const struct clu *clu);
	void (*dispatch)(struct clu *clu);
	const struct clu_membership_ops *membership;
	/* Each may be NULL if the provider never declares the capability. */
	const struct clu_messaging_ops *messaging;
	const struct clu_fencing_ops *fencing;
	const struct clu_locking_ops *locking;
};

#define CLU_NAMES_SPARE	4u

struct clu {
	const struct clu_ops *ops;
	const struct clu_callbacks *callbacks;
	void *ctx;
	uint32_t caps;
	bool has_locks;			/* config->with_locks */
	bool decides_remainder;
	bool has_process_locks;		/* config->process_lockspace */
	struct list groups;		/* callbacks may append to it, but remove nothing */
	struct clu_group *primary;	/* config->group; NULL = none */
	int groups_fd;			/* epoll set of the other groups; -1 = none yet */
	bool is_lost;			/* and the caller was told */
	bool is_dispatching;		/* callbacks may come */
	struct clu_stats stats;
	char spare_name[CLU_NAMES_SPARE][24];	/* clu_node_name() of nodes without a name */
	uint32_t spare_next;
};

extern const struct clu_ops clu_local_ops;
extern const struct clu_ops clu_corosync_ops;
extern const struct clu_ops clu_o2cb_ops;
extern const struct clu_ops clu_hub_ops;

/* What every provider's create() does first: @clu is zeroed but for these. */
void clu_base_init(struct clu *clu, const struct clu_ops *ops, uint32_t caps,
		   const struct clu_config *config);

/* Dispatch whenever @fd is readable, until the group is closed. Returns 0 or a negative errno. */
int clu_group_watch(struct clu_group *group, int fd) CM_MUST_CHECK;

/* For clu.c: the groups' part of clu_create(), clu_timeout_ms(), clu_dispatch(), clu_destroy(). */
int clu_groups_join_primary(struct clu *clu, const char *name, struct cm_errmsg *err) CM_MUST_CHECK;
int clu_groups_timeout_ms(const struct clu *clu);
void clu_groups_dispatch(struct clu *clu);
void clu_groups_close(struct clu *clu);
/* Hands a message to the provider as it is, and counts it. */
int clu_group_multicast(struct clu_group *group, const void *buf, size_t len_bytes) CM_MUST_CHECK;

/* The shorter of two results of clu_timeout_ms(). */
static inline int clu_timeout_min(int a_ms, int b_ms)
{
	return a_ms < 0 || (b_ms >= 0 && b_ms < a_ms) ? b_ms : a_ms;
}

void clu_emit_view(struct clu_group *group, const struct clu_view *view);
/* Emits the last view again, if there is one and it differs in these. */
void clu_emit_view_change(struct clu_group *group, bool usable, bool quorate);
void clu_emit_message(struct clu_group *group, uint32_t from_nodeid, const uint8_t *buf,
		      size_t len_bytes);
void clu_emit_owned(struct clu *clu, const char *name, int result);
void clu_emit_dead(struct clu *clu, uint32_t nodeid, int result);
void clu_emit_node_lock(struct clu *clu, bool held);
/* Makes all views unusable first. */
void clu_emit_lost(struct clu *clu, const char *reason);
bool clu_emit_may_stop(struct clu *clu);

#endif
