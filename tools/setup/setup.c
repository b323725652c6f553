/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/setup/setup.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "tools/common/cmlvm_ask.h"
#include "tools/setup/apply.h"
#include "tools/setup/fence_test.h"
#include "tools/setup/interview.h"
#include "tools/setup/luns.h"
#include "tools/setup/remote.h"

#define UNCHANGED	"nothing was changed\n"
#define CONTACT_LIMIT_S	60U

static struct plan plan;
static struct survey survey;
static struct layout layout;

/* Prints the lines of @problems, and returns whether there are none. */
static bool finish(const char *problems)
{
	(void)fflush(stdout);
	TEXT_EACH_LINE(line, problems)
		(void)fprintf(stderr, "cmirrorctl: %s\n", line);
	survey_free(&survey);
	remote_close();
	return !problems;
}

/* The following functions return NULL, or lines with their problems. */

static const char *plan_read(const char *path)
{
	char *text = text_alloc(PLAN_BYTES_MAX + 1);
	FILE *file = strcmp(path, "-") ? fopen(path, "re") : stdin;
	size_t len = file ? fread(text, 1, PLAN_BYTES_MAX + 1, file) : 0;
	int r = !file || ferror(file) ? -errno : 0;
	struct cm_errmsg err;
	struct stat st;
	bool is_public = !r && !fstat(fileno(file), &st) && S_ISREG(st.st_mode) &&
			 st.st_mode & S_IROTH;

	if (file && file != stdin)
		(void)fclose(file);
	if (r)
		return text_printf("cannot read %s: %s\n", path, cm_strerror(r));
	if (plan_parse(text, len, &plan, &err))
		return text_printf("%s: %s\n", path, err.text);
	if (is_public && plan_has_secret(&plan))
		printf("Warning: %s has a password, and is readable by all users\n", path);
	return NULL;
}

/* A machine that has since been given other work is not touched. */
static void leavers_contact(void)
{
	EACH_OF(leaver, &layout, leaver) {
		struct remote_job job = { .host = leaver->name, .command = text_printf(
			"grep -qE '^\\s*cluster_name:\\s*%s\\s*$' " COROSYNC_CONF, plan.cluster) };
		const char *failure = remote_connect(leaver->name);

		if (!failure)
			remote_run(&job, 1, CONTACT_LIMIT_S);
		leaver->is_reachable = !failure && !job.status;
		if (leaver->is_running && !leaver->is_reachable)
			layout_refuse(&layout, "the plan lacks %s, which runs in the cluster, and "
				      "setup cannot log in there to remove it: %s", leaver->name,
				      failure ?: remote_failure(&job));
		else if (failure)
			layout_warn(&layout, "%s does not answer, so it keeps its keys and its "
				    "access to the LUNs: take those away before it boots again",
				    leaver->name);
	}
}

static const char *examine(void)
{
	const char *problems;

	survey_free(&survey);
	problems = survey_take(&plan, &survey);
	if (problems)
		return problems;
	layout_make(&plan, &survey, &layout);
	if (!layout.problems)
		leavers_contact();
	return layout.problems;
}

static const char *examine_and_try(void)
{
	const char *problems = examine();
	struct steps steps;

	if (problems)
		return problems;
	steps = steps_of_checks(&layout);
	return apply_checks(&steps);
}

static const char *leaver_names(void)
{
	const char *names = NULL;

	EACH_OF(leaver, &layout, leaver)
		text_join(&names, " ", leaver->name);
	return names;
}

static void warnings_print(void)
{
	TEXT_EACH_LINE(line, layout.warnings)
		printf("Warning: %s\n", line);
}

static const char *steps_apply(const struct steps *steps)
{
	const char *problems = apply_changes(steps);

	return !problems ? NULL :
	       text_printf("%sremove the cause, and repeat this command to continue\n", problems);
}

/*
 * Other changes wait until all nodes answer. This one cannot, because the survivors may need the
 * new arguments to fence the very node that is absent. Returns what it has done, as a line.
 */
static const char *fencing_change(bool is_dry_run)
{
	struct steps checks, changes;
	const char *problems;
	bool has_absent = false;

	for (unsigned int i = 0; i < plan.node_count; i++)
		has_absent |= survey.is_absent[i];
	if (!has_absent || !layout_of_fencing(&plan, &survey, &layout))
		return UNCHANGED;
	changes = steps_of_fence_changes(&layout);
	if (!changes.first)
		return "while a node is absent, setup can only remove or replace it, or change the "
		       "fence arguments\n" UNCHANGED;
	checks = steps_of_fence_checks(&layout);
	if ((problems = apply_checks(&checks)))
		return text_printf("%s" UNCHANGED, problems);
	if (is_dry_run) {
		apply_show(&changes);
		return UNCHANGED;
	}
	return steps_apply(&changes) ?:
	       "only the fence arguments were changed: repeat this command when all nodes answer\n";
}

static const char *build(struct setup_options options)
{
	const char *problems = examine_and_try(), *differences;
	struct steps steps;

	if (problems)
		return text_printf("%s%s", problems, fencing_change(options.is_dry_run));
	warnings_print();
	differences = !layout.differences ? NULL :
		text_printf("%ssetup leaves these differences from the plan to you\n",
			    layout.differences);
	steps = steps_of_changes(&layout);
	if (!steps.first && !differences)
		printf("Nothing to change: the cluster matches the plan.\n");
	if (options.is_dry_run) {
		apply_show(&steps);
		return differences;
	}
	(void)fflush(stdout);
	if (leaver_names() && !options.is_confirmed &&
	    !ask_yes("The plan lacks %s. Remove that from the cluster", leaver_names()))
		return text_printf("the plan lacks %s, which is in the cluster: add it, or confirm "
				   "its removal with --yes\n" UNCHANGED, leaver_names());
	problems = steps_apply(&steps);
	if (problems)
		return problems;
	problems = apply_doctor(&layout);
	if (problems)
		return text_printf("%sthe cluster is set up, but the doctor finds these "
				   "problems\n%s", problems, differences ?: "");
	if (!differences)
		printf("Cluster %s is ready: %u nodes, VG %s.\n", plan.cluster, plan.node_count,
		       plan.vg);
	return differences;
}

/* Never replaces a file. Returns its name, or NULL with errno. */
static const char *plan_save(const char *text)
{
	for (unsigned int nr = 1;; nr++) {
		const char *path = nr == 1 ? "cluster.plan" : text_printf("cluster-%u.plan", nr);
		int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
		bool is_written;

		if (fd < 0 && errno == EEXIST)
			continue;
		if (fd < 0)
			return NULL;
		is_written = dprintf(fd, "%s", text) >= 0;
		return !close(fd) && is_written ? path : NULL;
	}
}

static const char *answers_try(const char *text)
{
	struct cm_errmsg err;

	return plan_parse(text, strlen(text), &plan, &err) ? text_printf("%s\n", err.text) :
							     examine();
}

/* The answers are saved first, so that a problem with the nodes does not cost them. */
static const char *build_by_questions(bool is_dry_run)
{
	const char *problems, *text, *path;

	if (!isatty(STDIN_FILENO))
		return "without a terminal, setup needs a plan file; see cmirrorctl(8)\n";
	text = interview_plan(answers_try);
	if (!text)
		return "the input has ended\n" UNCHANGED;
	path = plan_save(text);
	if (!path)
		return text_printf("cannot save the plan in this directory: %s\n",
				   cm_strerror(-errno));
	printf("\nYour answers are in %s. To use them again: cmirrorctl setup %s\n\n", path, path);
	problems = plan_read(path) ?: build((struct setup_options){ .is_dry_run = true });
	if (problems || is_dry_run)
		return problems;
	(void)fflush(stdout);
	/* The nodes are examined again, because the answer may come hours later. */
	return ask_yes("Make these changes") ?
	       build((struct setup_options){ .is_confirmed = true }) : UNCHANGED;
}

bool setup_build(const char *path, struct setup_options options)
{
	return finish(path ? plan_read(path) ?: build(options) :
			     build_by_questions(options.is_dry_run));
}

/*
 * Examines the cluster without the nodes that do not answer, because one of two could not be
 * removed first. They then count as leavers, which must be dead and fenced.
 */
static const char *examine_survivors(void)
{
	const char *problems = examine();
	unsigned int count = 0;

	for (unsigned int i = 0; i < plan.node_count; i++)
		if (!survey.is_absent[i])
			plan.node[count++] = plan.node[i];
	if (!count || count == plan.node_count)
		return problems;
	plan.node_count = count;
	/* Without a cluster, nothing shows that the absent nodes have stopped using the LUNs. */
	return examine() ?: layout.reference && layout.reference->is_member ? NULL : problems;
}

static const char *take_down_obstacle(bool erases)
{
	EACH_OF(leaver, &layout, leaver)
		if (leaver->is_reachable)
			return text_printf("the plan lacks %s: add it, or remove it first with "
					   "cmirrorctl setup\n", leaver->name);
	if (layout.vg && !hosts_with_vg(&layout) && !layout_vg_is_taken_down(&layout))
		return "no node has started the VG: run cmirrorctl setup first\n";
	EACH_OF(lun, &layout, lun)
		if (!lun->on[0])
			return text_printf("%s is away on %s, and setup could neither erase it nor "
					   "build the cluster again: restore it, or replace it\n",
					   lun->plan->path, layout.node->name);
	/* The VG might have PVs, and so data, of which the plan does not know. */
	return erases ? layout.differences : NULL;
}

static const char *take_down(struct setup_options options)
{
	const char *problems;
	struct steps steps;

	if (plan.fencing == FENCING_PACEMAKER)
		return "Pacemaker runs this cluster: take it down with pcs or crm\n" UNCHANGED;
	problems = examine_survivors() ?: take_down_obstacle(options.erases);
	if (problems)
		return text_printf("%s" UNCHANGED, problems);
	warnings_print();
	steps = steps_of_take_down(&layout, options.erases);
	if (options.is_dry_run) {
		apply_show(&steps);
		return NULL;
	}
	(void)fflush(stdout);
	if (steps.first && !options.is_confirmed &&
	    !ask_yes("Stop the cluster %s on %s, and %s all data of the VG %s", plan.cluster,
		     hosts_text(&layout, hosts_all(&layout)), options.erases ? "DESTROY" : "keep",
		     plan.vg))
		return UNCHANGED;
	problems = steps_apply(&steps);
	if (!problems)
		printf("Cluster %s is down. %s.\n", plan.cluster, layout.vg && !options.erases ?
		       "cmirrorctl setup builds it again, with its data" : "Its LUNs are blank");
	return problems;
}

bool setup_take_down(const char *path, struct setup_options options)
{
	return finish(plan_read(path) ?: take_down(options));
}

bool setup_show(const char *vg)
{
	PATHS_AUTO found = paths_find("%s", facts_plan_path("*"));
	const char *path = vg ? facts_plan_path(vg) : found.gl_pathc ? found.gl_pathv[0] : NULL;
	const char *problems;

	if (!path)
		return finish("this node keeps no plan: run cmirrorctl setup with yours\n");
	if (!vg && found.gl_pathc > 1)
		return finish("this node keeps several plans in " PLAN_DIR ": name the VG\n");
	problems = plan_read(path);
	if (!problems)
		printf("%s", plan_print(&plan));
	return finish(problems);
}

bool setup_list_luns(char *const *names)
{
	struct blank_lun *luns;
	const char *problems;
	size_t count;

	for (; *names; names++) {
		if (!plan_is_host_name(*names) || plan.node_count == PLAN_NODES_MAX)
			return finish(text_printf("\"%s\" cannot be a node\n", *names));
		plan.node[plan.node_count++].name = *names;
	}
	problems = survey_take(&plan, &survey);
	EACH_OF(node, &plan, node)
		if (survey.node[node - plan.node].lvm_error)
			text_add(&problems, "%s: LVM does not work: %s\n", node->name,
				 survey.node[node - plan.node].lvm_error);
	if (!problems) {
		count = luns_blank(&survey, plan.node_count, &luns);
		printf("%s", luns_table(luns, count));
	}
	return finish(problems);
}

static const char *victims_choose(char *const *names, host_set *victims)
{
	struct steps checks;

	*victims = *names ? 0 : hosts_all(&layout);
	for (; *names; names++) {
		const struct layout_node *node = layout.node;

		while (node < layout.node + layout.node_count && strcasecmp(node->name, *names))
			node++;
		if (node == layout.node + layout.node_count)
			return text_printf("%s is no node of the plan\n", *names);
		*victims |= host_of(&layout, node);
	}
	if (steps_of_changes(&layout).first)
		return "the cluster differs from the plan: run cmirrorctl setup first\n";
	checks = steps_of_fence_checks(&layout);
	return apply_checks(&checks) ?: apply_doctor(&layout);
}

static const char *fencing_test(char *const *names, bool is_confirmed)
{
	const struct layout_node *own = NULL;
	host_set victims = 0;
	const char *problems = examine() ?: victims_choose(names, &victims);

	(void)fflush(stdout);
	if (!problems && !is_confirmed &&
	    !ask_yes("Programs on a node that is reset lose their unsaved data. Reset %s in turn",
		     hosts_text(&layout, victims)))
		problems = "";
	if (problems)
		return text_printf("%sno node was reset\n", problems);
	EACH_OF(node, &layout, node) {
		if (!(victims & host_of(&layout, node)))
			continue;
		if (fence_test_is_own_node(node))
			own = node;
		else if ((problems = fence_test(&layout, node)))
			return problems;
	}
	if (!own) {
		printf("Fencing works for %s.\n", hosts_text(&layout, victims));
		return NULL;
	}
	printf("%s is last. If its fencing works, this session ends.\n", own->name);
	return fence_test(&layout, own);
}

bool setup_fence_test(const char *path, char *const *names, bool is_confirmed)
{
	return finish(plan_read(path) ?: fencing_test(names, is_confirmed));
}

bool setup_print_facts(void)
{
	json_auto_t *request = isatty(STDIN_FILENO) ? NULL : json_loadf(stdin, 0, NULL);
	json_auto_t *facts = json_is_object(request) ? facts_collect(request) : NULL;

	if (!facts)
		return finish("setup facts is only for setup itself, which sends it a request\n");
	doc_write(stdout, facts);
	return true;
}
