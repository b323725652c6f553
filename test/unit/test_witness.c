/* SPDX-License-Identifier: GPL-2.0-only */
/* Witness files, and cmirrord's writer: damage, reboots, and a disk that fails or hangs. */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemons/cmirrord/witness_writer.h"
#include "test/lib/tap.h"

#define UUID	"LVM-witness"
#define PENDING	1

static const struct witness_dirs dirs = { "state", "run", true };
static char stored[64], cached[64];
static struct cm_errmsg err;
static struct loop *loop;

static const struct leg_record *record_of(uint64_t gen)
{
	static struct leg_record record = {
		.count = 2, .id = { 7, 9 }, .states = { .live = 2, .current = 2 },
	};

	record.states.gen = gen;
	return &record;
}

/* The generation that the node vouches for, or the error. */
static long long vouched(const struct witness_dirs *where)
{
	struct leg_record record;
	int r = witness_read(where, UUID, &record, &err);

	return r ? r : (long long)record.states.gen;
}

static long long vouched_after_reboot(void)
{
	return vouched(&(struct witness_dirs){ "state", "empty", true });
}

static void page_damage(off_t page)
{
	int fd = open(stored, O_WRONLY | O_CLOEXEC);

	OK(fd >= 0 && pwrite(fd, "xx", 2, page * DISK_PAGE_BYTES + 60) == 2 && !close(fd),
	   "page %d is damaged", (int)page);
}

static int summary_take(void *gen, const struct witness_summary *summary)
{
	if (summary->log == disk_uuid_hash(UUID))
		*(long long *)gen = (long long)summary->gen;
	return 0;
}

/* The generation that the node would give its proxies, or the error. */
static long long scanned(void)
{
	long long gen = 0;
	int r = witness_dir_scan("state", summary_take, &gen, &err);

	return r ? r : gen;
}

static void files(void)
{
	IS_INT(vouched(&dirs), 0, "no file: the node never ran the log");
	IS_INT(vouched(&(struct witness_dirs){ "none", "run", false }), -ENOENT,
	       "it cannot vouch without a state directory");
	IS_INT(vouched(&(struct witness_dirs){ "/dev/shm", "run", false }), -EMEDIUMTYPE,
	       "nor with one in memory");
	for (int page = 0; page < 2; page++) {
		OK(!witness_file_write("state", UUID, record_of(4)) &&
		   !witness_file_write("state", UUID, record_of(5)), "two records are written");
		page_damage(page);
		IS_INT(vouched(&dirs), 5, "the older one does not come back");
		IS_INT(scanned(), 5, "nor in a scan");
	}
	page_damage(0);
	IS_INT(vouched(&dirs), -EBADMSG, "with both pages damaged it cannot vouch");
	IS_INT(scanned(), -EBADMSG, "nor have proxies");
	OK(!witness_dirs_sync(&dirs, &err) && vouched(&dirs) == -EBADMSG, "nor from the cache");
	OK(!witness_file_write("run", UUID, record_of(6)) && !witness_dirs_sync(&dirs, &err),
	   "cmirrord restarts with a record that is only cached");
	IS_INT(vouched_after_reboot(), 6, "and stores it");
}

/* The generation in which another node knew the first leg as stale, or the error. */
static long long kept_after_reboot(void)
{
	const struct leg_set set = { 2, 3, 3, { 7, 9 } };
	struct leg_witnesses witnesses = { 0 };
	struct witness_summary kept;
	int r = witness_foreign_read(&(struct witness_dirs){ "state", "empty", true }, UUID, &kept,
				     &err);

	witness_summary_testify(&kept, &set, &witnesses);
	return r ? r : (long long)witnesses.stale_gen[0];
}

static void foreign_files(void)
{
	struct witness_summary first = witness_summary_of(disk_uuid_hash(UUID), record_of(4));
	struct witness_summary second = { .log = first.log, .gen = 8, .id = { 7 } };
	char path[2][64];

	for (int i = 0; i < 2; i++)
		(void)snprintf(path[i], sizeof(*path), "%s/foreign-%016" PRIx64,
			       i ? "run" : "state", first.log);
	IS_INT(kept_after_reboot(), 0, "nothing is kept for other nodes");
	IS_INT(witness_foreign_add(&(struct witness_dirs){ "/dev/shm", "run", false }, &first),
	       -EMEDIUMTYPE, "a directory in memory takes no record");
	OK(!witness_foreign_add(&dirs, &first) && !witness_foreign_add(&dirs, &second),
	   "two records are added");
	IS_INT(kept_after_reboot(), 4, "the second does not hide the first");
	IS_INT(scanned(), 8, "the proxies get them too");
	OK(!truncate(path[0], 100) && kept_after_reboot() == -EBADMSG, "damage is reported");
	IS_INT(witness_foreign_add(&dirs, &second), -EBADMSG, "and not overwritten");
	(void)unlink(path[0]);
	(void)unlink(path[1]);
}

static int last_result;

static void store_done(void *ctx, int result)
{
	*(int *)ctx = result;
}

static int store(struct witness *witness, uint64_t gen)
{
	last_result = PENDING;
	loop_once(loop, 0);
	witness_store(witness, record_of(gen), store_done, &last_result);
	for (int i = 0; i < 300 && last_result == PENDING; i++)
		loop_once(loop, 100);
	return last_result;
}

static bool is_stored_later(long long gen)
{
	for (int i = 0; i < 300 && vouched_after_reboot() != gen; i++)
		loop_once(loop, 100);
	return vouched_after_reboot() == gen;
}

/* Opening a FIFO for writing blocks until it has a reader. */
static void disk_hangs(struct witness *witness)
{
	int fd;

	OK(!unlink(stored) && !mkfifo(stored, 0600), "the disk hangs");
	IS_INT(store(witness, 8), -ETIMEDOUT, "a store gives up");
	IS_INT(store(witness, 9), -ETIMEDOUT, "so does the next");
	OK(witness_has_failed(witness), "status shows that");
	IS_INT(vouched(&dirs), 9, "the node vouches from its cache");
	fd = open(stored, O_RDWR | O_CLOEXEC);
	OK(fd >= 0 && !unlink(stored) && is_stored_later(9), "the newest record is stored later");
	if (fd >= 0)
		close(fd);
	for (int i = 0; i < 300 && witness_has_failed(witness); i++)
		loop_once(loop, 100);	/* the record is readable before its flush ends */
	IS_INT(last_result, 0, "writers that wait for it are told");
	OK(!store(witness, 10) && !witness_has_failed(witness), "and the warning ends");
}

/* More records than threads, on a node that is too busy to start the others in time. */
static void queue_is_long(struct witness_writer *writer)
{
	enum { COUNT = 24 };
	static int result[COUNT];
	struct witness *witness[COUNT];
	char uuid[COUNT][16], path[64];
	struct leg_record last;
	int stored_count = 0;

	loop_once(loop, 0);
	for (int i = 0; i < COUNT; i++) {
		(void)snprintf(uuid[i], sizeof(*uuid), "LVM-%d", i);
		if (witness_open(writer, uuid[i], &last, &witness[i]))
			abort();
		result[i] = PENDING;
		witness_store(witness[i], record_of(1), store_done, &result[i]);
	}
	(void)poll(NULL, 0, WITNESS_LIMIT_MS + 100);
	for (int i = 0; i < COUNT; i++) {
		while (result[i] == PENDING)
			loop_once(loop, 100);
		stored_count += !result[i];
		witness_close(witness[i]);
		for (int is_cache = 0; is_cache < 2; is_cache++) {
			(void)snprintf(path, sizeof(path), "%s/witness-%016" PRIx64,
				       is_cache ? "run" : "state", disk_uuid_hash(uuid[i]));
			(void)unlink(path);
		}
	}
	IS_INT(stored_count, COUNT, "no store gives up while the disk completes others");
}

static void file_take(void *found, const struct witness_file *file)
{
	*(struct witness_file *)found = *file;
}

static struct witness_file listed(void)
{
	struct witness_file found = { .uuid = "none" };

	witness_dirs_list(&dirs, file_take, &found);
	return found;
}

static void removal_done(void *ctx, const struct witness_version *gone, uint32_t count, int result)
{
	(void)gone;
	*(int *)ctx = result ?: (int)count;
}

/* The number of logs that are gone, or the error. */
static int removed(struct witness_writer *writer, uint64_t gen)
{
	struct witness_version version = { disk_uuid_hash(UUID), gen };
	int result = -EINPROGRESS, r = witnesses_remove(writer, &version, 1, removal_done, &result);

	while (!r && result == -EINPROGRESS)
		loop_once(loop, 100);
	return r ?: result;
}

static void removal(struct witness_writer *writer)
{
	struct witness_summary other = { .log = disk_uuid_hash(UUID), .gen = 12 };
	struct leg_record last;
	struct witness *witness;

	OK(!strcmp(listed().uuid, UUID) && listed().summary.gen == 11 && !listed().is_all_current,
	   "a file names its log");
	if (!OK(!witness_open(writer, UUID, &last, &witness), "the log opens again"))
		return;
	OK(!removed(writer, 11) && vouched_after_reboot() == 11, "so its file is not removed");
	witness_close(witness);
	loop_once(loop, 0);
	OK(!removed(writer, 10) && vouched_after_reboot() == 11, "nor is a later generation");
	OK(!witness_foreign_add(&dirs, &other) && !removed(writer, 11) &&
	   vouched_after_reboot() == 11, "also if it is kept for another node");
	IS_INT(removed(writer, 12), 1, "otherwise it is removed");
	IS_STR(listed().uuid, "none", "with both files, from both directories");
	OK(!mknod(stored, S_IFREG | 0600, 0) && listed().summary.log == other.log &&
	   !*listed().uuid && removed(writer, 0) == 1, "so is a damaged file");
}

static void writer_check(struct witness_writer *writer)
{
	struct leg_record last;
	struct witness *witness;

	if (!OK(!witness_open(writer, UUID, &last, &witness), "a log opens"))
		return;
	IS_U64(last.states.gen, 6, "with the record of the previous boot");
	OK(!store(witness, 7) && vouched_after_reboot() == 7, "a store is on disk when it ends");
	disk_hangs(witness);
	OK(!rename("state", "away") && store(witness, 11) == -ENOENT, "an error is reported");
	witness_close(witness);
	OK(!rename("away", "state") && is_stored_later(11), "and retried after the log has closed");
}

int main(void)
{
	static struct witness_writer *writer;
	char dir[] = "/tmp/cmwitness.XXXXXX";
	static struct helpers *helpers;

	(void)snprintf(stored, sizeof(stored), "state/witness-%016" PRIx64, disk_uuid_hash(UUID));
	(void)snprintf(cached, sizeof(cached), "run/witness-%016" PRIx64, disk_uuid_hash(UUID));
	if (!OK(mkdtemp(dir) && !chdir(dir) && !mkdir("state", 0700) && !mkdir("run", 0700),
		"directories"))
		return tap_done();
	foreign_files();
	files();
	if (OK(!unlink(cached) && !loop_create(&loop) && !helpers_create(loop, &helpers) &&
	       !witness_writer_create(loop, helpers, &dirs, &writer), "a writer, after a reboot")) {
		writer_check(writer);
		queue_is_long(writer);
		removal(writer);
		witness_writer_destroy(writer);
		helpers_destroy(helpers);
		loop_destroy(loop);
	}
	(void)unlink(stored);
	(void)unlink(cached);
	OK(!rmdir("state") && !rmdir("run") && !rmdir(dir), "removal leaves nothing");
	return tap_done();
}
