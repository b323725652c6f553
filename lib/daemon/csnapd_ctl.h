/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * csnapd_ctl.h - the control requests of csnapd, and their blocking client.
 *
 * @path is CSNAPD_SOCKET. Errors are those of ctl_client_call(), with @err; -ECONNREFUSED means
 * that csnapd is not running. An attachment survives restarts of csnapd, but not a reboot.
 */
#ifndef CM_DAEMON_CSNAPD_CTL_H
#define CM_DAEMON_CSNAPD_CTL_H

#include "lib/daemon/ctl.h"
#include "lib/daemon/paths.h"
#include "lib/format/snap_wire.h"

#define CSNAPD_PIDFILE		CM_PID_DIR "/csnapd.pid"
#define CSNAPD_GROUP_PREFIX	"csnap/"	/* followed by the store's id */
#define CSNAPD_SOCKET		CM_RUN_DIR "/csnapd.sock"
/* One file per attached store, named by its id. */
#define CSNAPD_RECORD_DIR	CM_RUN_DIR "/csnapd"
#define CSNAPD_DETACHED		".detached"	/* suffix, until its last I/O has ended */
#define CSNAPD_PATH_BYTES	(sizeof(CSNAPD_RECORD_DIR) + 96)

#define CSNAPD_STORES_MAX	256u	/* per node */
#define CSNAPD_MEMBERS_MAX	128u
#define CSNAPD_ID_CHARS		(2 * SNAP_UUID_BYTES)
#define CSNAPD_NAME_BYTES	128u
#define CSNAPD_TIMEOUT_S	60u	/* of attach and detach */
#define CSNAPD_WARN_PERCENT	80u

struct csnapd_store {
	char id[CSNAPD_ID_CHARS + 1];		/* UUIDs of the VG and the COW LV, without dashes */
	char origin_uuid[SNAP_UUID_BYTES + 1];
	char vg[CSNAPD_NAME_BYTES], lv[CSNAPD_NAME_BYTES], origin[CSNAPD_NAME_BYTES];
	char store_dev[CSNAPD_NAME_BYTES];	/* the -cow device: "major:minor" or a path */
	char origin_dev[CSNAPD_NAME_BYTES];	/* likewise the -real device */
	uint32_t chunk_sect;
	uint64_t origin_sect;
};

struct csnapd_status {
	struct csnapd_store store;
	enum snap_role role;		/* of this node */
	enum snap_health health;
	enum snap_cause cause;
	uint32_t server;		/* node id; 0: none */
	char server_name[CSNAPD_NAME_BYTES];
	uint32_t member_count;
	uint32_t member[CSNAPD_MEMBERS_MAX];
	uint32_t port;			/* on this node */
	bool is_connected;		/* this node's kernel, to the server */
	bool is_starting;		/* just attached, so it need not have a server yet */
	bool is_unreadable, is_hung;	/* the store, on this node */
	bool is_full;			/* writes wait for an extension */
	uint64_t exceptions, used_chunks, store_chunks;
	uint64_t memory_bytes;
	uint64_t requests, copies, commits;	/* served by this node */
	char problem[256];		/* why this node is not connected, if known */
};

/*
 * Serve a store. Its -cow and -real devices must be active, and stay open until it is detached. The
 * tables above them may be loaded before or after. Returns once csnapd has all that it needs,
 * without waiting for a server. -EEXIST: it is attached already. After -ETIMEDOUT, detach it.
 */
int csnapd_attach(const char *path, const struct csnapd_store *store,
		  struct cm_errmsg *err) CM_MUST_CHECK;
/*
 * Wait until this node's kernel is connected to a server, else -ETIMEDOUT with the reason. The
 * first member of a group has to ask clvmd for the invalidation mark before that.
 */
int csnapd_wait(const char *path, const char *id, uint32_t timeout_s,
		struct cm_errmsg *err) CM_MUST_CHECK;
/*
 * Hand over, leave the group and close the devices, before or after the tables are removed. Waits
 * for copies in flight, so -real and -cow must not be suspended. Succeeds if the store is not
 * attached, and also if csnapd is not running.
 */
int csnapd_detach(const char *path, const char *id, struct cm_errmsg *err) CM_MUST_CHECK;
/* The -cow device has grown on this node. csnapd also reads the size when it restarts. */
int csnapd_resize(const char *path, const char *id, struct cm_errmsg *err) CM_MUST_CHECK;
/* The store cannot be extended beyond @store_chunks: invalidate it if writes wait for that here. */
int csnapd_overflow(const char *path, const char *id, uint64_t store_chunks,
		    struct cm_errmsg *err) CM_MUST_CHECK;

typedef void csnapd_status_fn(void *ctx, const struct csnapd_status *status);
/* Calls @fn for each attached store. */
int csnapd_status(const char *path, int timeout_s, csnapd_status_fn *fn, void *ctx,
		  struct cm_errmsg *err) CM_MUST_CHECK;

/* The same line by line, for ctl_client_receive() of "status". */
struct csnapd_reply {
	struct csnapd_status status;
	csnapd_status_fn *fn;
	void *ctx;
	bool is_bad;
};
void csnapd_reply_line(void *ctx, const char *key, const char *value);

/* ---- the encoding, shared by client and daemon ---- */

const char *csnapd_record_path(const char *id, const char *suffix, char path[CSNAPD_PATH_BYTES]);
/* Gives the record, if there is one, the suffix CSNAPD_DETACHED. */
int csnapd_record_detach(const char *id, struct cm_errmsg *err) CM_MUST_CHECK;

bool csnapd_id_is_valid(const char *id);
/* The attach request, which is also the content of a record. Returns 0, -EINVAL or -ENOSPC. */
int csnapd_store_encode(const struct csnapd_store *store, char *line, size_t size) CM_MUST_CHECK;
int csnapd_store_decode(const struct ctl_req *req, struct csnapd_store *store,
			struct cm_errmsg *err) CM_MUST_CHECK;
void csnapd_status_encode(const struct csnapd_status *status, ctl_line_fn *line, void *ctx);
/* One line of a reply. Unknown keys are ignored. Returns 0 or -EINVAL. */
int csnapd_status_decode(struct csnapd_status *status, const char *key,
			 const char *value) CM_MUST_CHECK;

#endif
