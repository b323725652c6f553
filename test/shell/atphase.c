/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * atphase - run a command at a certain moment of a change of a mirror on this node.
 *
 *	atphase DM_NAME PHASE [MS] COMMAND...
 *
 * PHASE: prepared   a change has it in hand (and its lock file), and it runs
 *        committed  the VG has other metadata than at first
 *        recommitted  likewise a second time: a repair creates its new leg first
 *        suspended  it is suspended
 *        loaded     it is suspended and has its new table
 *        resumed    it was suspended, and runs again
 *        reloading  clvmd has recorded that it reloads the table for new leg states
 * and MS milliseconds later. Looks every millisecond, for 60 s times $RIG_SLOW at most.
 * Exit status: 124 when that
 * moment does not come; else it becomes the command. ATPHASE_VERB: another operation of clvmd.
 * ATPHASE_PV: the PV to watch for commits.
 */
#include <fcntl.h>
#include <glob.h>
#include <libdevmapper.h>
#include <sched.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <time.h>
#include <unistd.h>

static long slow_factor(void)
{
	return strtol(getenv("RIG_SLOW") ?: "1", NULL, 10);
}

static void wait_ms(long ms)
{
	struct timespec t = { .tv_sec = ms / 1000, .tv_nsec = ms % 1000 * 1000000 };

	nanosleep(&t, NULL);
}

static struct dm_info look(const char *name, char uuid[129])
{
	struct dm_task *task = dm_task_create(DM_DEVICE_INFO);
	struct dm_info info = { .exists = 0 };

	if (task && dm_task_set_name(task, name) && dm_task_run(task) &&
	    dm_task_get_info(task, &info) && info.exists)
		snprintf(uuid, 129, "%s", dm_task_get_uuid(task));
	if (task)
		dm_task_destroy(task);
	return info;
}

/* Whoever works on a mirror on this node holds its file (daemons/clvmd/common/record.h). */
static bool is_in_hand(const char *uuid)
{
	char path[256];
	bool is_free;
	int fd;

	snprintf(path, sizeof(path), "/run/cmirror/clvmd/%s.lock", uuid);
	fd = open(path, O_RDWR);
	if (fd < 0)
		return false;
	is_free = !flock(fd, LOCK_EX | LOCK_NB);
	close(fd);
	return !is_free;
}

static bool is_reloading(const char *uuid)
{
	char path[256];

	snprintf(path, sizeof(path), "/run/cmirror/clvmd/%s.reload", uuid);
	return !access(path, F_OK);
}

/* And not a refresh, which clvmd tries again and again while a part is lost. */
static bool change_runs(void)
{
	static const char words[] = "clvmd\0--worker";
	const char *verb = getenv("ATPHASE_VERB");
	char got[sizeof(words) + 16];
	bool runs = false;
	glob_t all;

	if (glob("/proc/[0-9]*/cmdline", 0, NULL, &all))
		return false;
	for (size_t i = 0; i < all.gl_pathc && !runs; i++) {
		int fd = open(all.gl_pathv[i], O_RDONLY);

		runs = read(fd, got, sizeof(got)) == sizeof(got) &&
		       !memcmp(got, words, sizeof(words)) &&
		       !strncmp(got + sizeof(words), verb ? verb : "change", 16);
		close(fd);
	}
	globfree(&all);
	return runs;
}

/* Commits seen since the first call, on the first two disks (vgtext.h): one may be lost. */
static int commit_count(void)
{
	static uint32_t header[1024] __attribute__((aligned(4096)));
	static const char *const disk[2] = { "/dev/ubda", "/dev/ubdb" };
	static int fd[2] = { -1, -1 };
	static int count[2] = { -1, -1 };
	static uint32_t crc[2];
	const char *pv = getenv("ATPHASE_PV");

	for (int i = 0; i < 2; i++) {
		if (fd[i] < 0)
			fd[i] = open(pv ? pv : disk[i], O_RDONLY | O_DIRECT | O_CLOEXEC);
		if (pread(fd[i], header, sizeof(header), 4096) != sizeof(header))
			exit(126);
		count[i] += count[i] < 0 || crc[i] != header[56 / 4];
		crc[i] = header[56 / 4];
	}
	return count[0] > count[1] ? count[0] : count[1];
}

int main(int argc, char **argv)
{
	const char *phase = argc > 3 ? argv[2] : "";
	char uuid[129] = "";
	bool was_suspended = false;
	int at = 3;
	long later_ms = 0;
	bool is_raised;

	if (argc < 4)
		return 2;
	if (argc > 4 && argv[3][0] >= '0' && argv[3][0] <= '9')
		later_ms = strtol(argv[at++], NULL, 10);
	/* A refresh suspends and resumes within one time slice. */
	is_raised = !strcmp(getenv("ATPHASE_VERB") ?: "", "refresh") &&
		    strcmp(phase, "prepared") != 0;
	if (is_raised)
		sched_setscheduler(0, SCHED_FIFO, &(struct sched_param){ .sched_priority = 99 });
	for (int i = 0; i < 60000 * slow_factor(); i++, wait_ms(1)) {
		struct dm_info info = look(argv[1], uuid);

		was_suspended |= info.suspended;
		if ((!strcmp(phase, "prepared") && !info.suspended && is_in_hand(uuid) &&
		     change_runs()) ||
		    (!strcmp(phase, "committed") && commit_count() >= 1) ||
		    (!strcmp(phase, "recommitted") && commit_count() >= 2) ||
		    (!strcmp(phase, "reloading") && is_reloading(uuid)) ||
		    (!strcmp(phase, "suspended") && info.suspended) ||
		    (!strcmp(phase, "loaded") && info.suspended && info.inactive_table) ||
		    (!strcmp(phase, "resumed") && was_suspended && !info.suspended)) {
			wait_ms(later_ms);
			if (is_raised)	/* the command keeps a priority that the caller has set */
				sched_setscheduler(0, SCHED_OTHER, &(struct sched_param){ 0 });
			execvp(argv[at], argv + at);
			return 127;
		}
	}
	return 124;
}
