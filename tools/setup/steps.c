/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/setup/steps.h"

#include <string.h>

#include "tools/setup/settings.h"

host_set host_of(const struct layout *layout, const struct layout_node *node)
{
	return UINT64_C(1) << (node - layout->node);
}

host_set hosts_all(const struct layout *layout)
{
	return (UINT64_C(1) << layout->node_count) - 1;
}

host_set hosts_joining(const struct layout *layout)
{
	host_set hosts = 0;

	EACH_OF(node, layout, node)
		hosts |= node->is_member ? 0 : host_of(layout, node);
	return hosts;
}

host_set hosts_with_vg(const struct layout *layout)
{
	const char *lockspace = text_printf("lvm_%s", layout->plan->vg);
	host_set hosts = 0;

	EACH_OF(node, layout, node)
		if (node->is_member && set_has(node->facts->lockspaces, lockspace))
			hosts |= host_of(layout, node);
	return hosts;
}

const char *hosts_text(const struct layout *layout, host_set hosts)
{
	const char *text = "";

	EACH_OF(node, layout, node)
		if (hosts & host_of(layout, node))
			text_join(&text, " ", node->name);
	if (hosts & HOST_QUORUM_DEVICE)
		text_join(&text, " ", layout->plan->quorum_device.name);
	EACH_OF(leaver, layout, leaver)
		if (hosts & HOST_LEAVER(leaver - layout->leaver))
			text_join(&text, " ", leaver->name);
	return text;
}

void step_add(struct steps *steps, struct step step)
{
	struct step *last = steps->last;

	if (!step.hosts)
		return;
	if (last && text_equal(last->text, step.text) && text_equal(last->command, step.command) &&
	    text_equal(last->input, step.input) && text_equal(last->diff, step.diff)) {
		last->hosts |= step.hosts;
		return;
	}
	steps->last = memcpy(text_alloc(sizeof(step)), &step, sizeof(step));
	*(last ? &last->next : &steps->first) = steps->last;
}

void step_add_command(struct steps *steps, host_set hosts, const char *command)
{
	step_add(steps, (struct step){ .hosts = hosts, .text = command, .command = command });
}

const char *step_install_command(const char *path, const char *filter, bool is_secret)
{
	return text_printf(
		"f=$(realpath -m %s); new=$f.setup-new; umask 022; mkdir -p \"${f%%/*}\"; "
		"rm -f \"$new\"; umask 077; %s > \"$new\"; %s"
		"if cmp -s \"$new\" \"$f\"; then rm \"$new\"; exit; fi; "
		"[ ! -e \"$f\" ] || cp -p --backup=numbered \"$f\" \"$f.before-setup\"; "
		"sync \"$new\"; mv \"$new\" \"$f\"; sync \"${f%%/*}\"", path, filter,
		is_secret ? "" :
		"chmod 644 \"$new\"; [ ! -e \"$f\" ] || cp -p --attributes-only \"$f\" \"$new\"; ");
}

static bool runs_daemons(const struct layout_node *node)
{
	return node->facts->runs[DAEMON_CMIRRORD] || node->facts->is_active[UNIT_CLVMD];
}

/* Only the notifier reads the mail addresses, and it notices a change itself. */
static bool needs_restart(const char *old, const char *new)
{
	return !text_equal(setting_put_string(old, "notify_mail", setting_get(new, "notify_mail")),
			   new);
}

void step_add_file(struct steps *steps, const struct layout_node *node, const char *path,
		   const char *text)
{
	const char *old = facts_file(node->facts, path);
	const char *command = step_install_command(path, "cat", !strcmp(path, DLM_CONF));
	/* Its lines are many times the same, which makes a difference hard to read. */
	bool shows_all = !old || (!node->is_member && !strcmp(path, COROSYNC_CONF));

	if (text_equal(old, text))
		return;
	if (node->is_member && runs_daemons(node) && !strcmp(path, CM_CONF_FILE) &&
	    needs_restart(old, text))
		command = text_printf("mkdir -pm 700 " CM_RUN_DIR "; touch " RESTART_FLAG "; %s",
				      command);
	if (!strcmp(path, NVME_RULES))
		command = text_printf("%s; udevadm control --reload; "
				      "udevadm trigger --settle --subsystem-match=nvme", command);
	if (text_starts(path, MULTIPATH_CONFS))
		command = text_printf("%s; multipathd reconfigure", command);
	step_add(steps, (struct step){
		.hosts = host_of(steps->layout, node), .command = command, .input = text,
		.text = text_printf("%s %s", !old ? "create" : shows_all ? "replace" : "change",
				    path),
		.diff = plan_hide_arguments(text_diff(shows_all ? "" : old, text)) });
}

/* With the size that "all" has come to, so that an unrelated edit does not take new free space. */
static const char *kept_text_of(const struct layout *layout)
{
	struct plan plan = *layout->plan;

	EACH_OF(fs, &plan, file_system)
		fs->size_mib = fs->size_mib ?: layout->fs_mib[fs - plan.file_system];
	return plan_print(&plan);
}

/* Last, so that the nodes keep only a plan that has come true. */
static void plan_keep(struct steps *steps)
{
	const struct layout *layout = steps->layout;
	const char *path = facts_plan_path(layout->plan->vg), *text = kept_text_of(layout);

	EACH_OF(node, layout, node)
		if (!layout->differences && !text_equal(facts_file(node->facts, path), text))
			step_add(steps, (struct step){
				.hosts = host_of(layout, node), .input = text,
				.text = text_printf("keep the plan in %s", path),
				.command = step_install_command(path, "cat", true) });
}

struct steps steps_of_changes(const struct layout *layout)
{
	struct steps steps = { .layout = layout };

	steps_add_leavers(&steps);
	steps_add_stops(&steps);
	steps_add_keys(&steps);
	steps_add_config(&steps);
	steps_add_regions(&steps);
	steps_add_starts(&steps);
	steps_add_volumes(&steps);
	plan_keep(&steps);
	return steps;
}
