/* SPDX-License-Identifier: GPL-2.0-only */
/* plan_print.c - writes a plan as the file that the nodes keep. It has no secret. */
#include <inttypes.h>

#include "tools/setup/plan.h"

struct printer {
	const char *text;
	const char *head;	/* of the last line */
};

static const char *head_of(const char *key, const char *label)
{
	return label ? text_printf("%s %s", key, label) : key;
}

/* Adds nothing without a @value. Values of the same key that follow each other share a line. */
static void put(struct printer *p, const char *head, const char *value)
{
	if (!value)
		return;
	if (!text_equal(head, p->head))
		text_join(&p->text, "\n", text_printf("%s:", head));
	text_add(&p->text, "%s%s", *value ? " " : "", value);
	p->head = head;
}

static const char *number_text(unsigned int number, bool is_given)
{
	return is_given ? text_printf("%u", number) : NULL;
}

static const char *size_text_of(uint64_t mib)
{
	if (!mib)
		return "all";
	return mib % 1024 ? text_printf("%" PRIu64 "M", mib) :
			    text_printf("%" PRIu64 "G", mib / 1024);
}

static void hosts_put(struct printer *p, const struct plan *plan)
{
	const struct plan_host *device = &plan->quorum_device;

	EACH_OF(node, plan, node)
		put(p, head_of("nodes", node->site), node->name);
	put(p, "quorum-device", device->name);
	EACH_OF(node, plan, node)
		put(p, head_of("address", node->name), node->address);
	put(p, head_of("address", device->name), device->address);
	EACH_OF(node, plan, node)
		put(p, head_of("link", node->name), node->link);
}

static void fencing_put(struct printer *p, const struct plan *plan)
{
	put(p, "fence", plan->fencing == FENCING_PACEMAKER ? "pacemaker" : plan->agent);
	put(p, "fence", plan->agent_args);
	EACH_OF(node, plan, node)
		put(p, head_of("fence", node->name), node->fence_args);
	put(p, "watchdog", plan->watchdog);
}

const char *plan_print(const struct plan *plan)
{
	struct printer p = { .text = "" };

	put(&p, "cluster", plan->cluster);
	hosts_put(&p, plan);
	EACH_OF(lun, plan, lun)
		put(&p, head_of(lun->is_heartbeat ? "heartbeat" : "luns", lun->domain), lun->path);
	put(&p, "prefer", plan->preferred_line ? plan->preferred : NULL);
	fencing_put(&p, plan);
	put(&p, "vg", plan->vg);
	put(&p, "mirrors", number_text(plan->mirrors, plan->sets_mirrors));
	put(&p, "failover", number_text(plan->failover_s, plan->failover_s));
	put(&p, "token", number_text(plan->token_s, plan->token_s));
	put(&p, "mail", plan->mail);
	EACH_OF(fs, plan, file_system)
		put(&p, head_of("gfs2", fs->name),
		    text_printf("%s %s", size_text_of(fs->size_mib), fs->mount_point));
	return plan_hide_arguments(text_printf("%s\n", p.text));
}
