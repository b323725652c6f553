/* SPDX-License-Identifier: GPL-2.0-only */
/* steps_volumes.c - the heartbeat regions, the VG with its domains and policy, and GFS2. */
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "lib/mirror/failure_domain.h"
#include "lib/mirror/vg_policy.h"
#include "tools/setup/settings.h"
#include "tools/setup/steps.h"

#define SPARE_JOURNALS	2U
#define MIB_PER_JOURNAL	32U	/* four times the smallest journal */
#define FIRST_NODE	1U	/* the one whose survey has read both ends of the LUNs */
#define GROUP_MIB	40U	/* gfs2_grow needs room for a resource group of 32 MiB */
#define OVERHEAD_SHARE	500U	/* GFS2 hides less than one part in so many of its device */

static const char *device_of(const struct layout_lun *lun)
{
	return text_quote(lun->on[0] ? lun->on[0]->device : "");
}

/* NULL if there is none. */
static const char *new_devices(const struct layout *layout, bool is_heartbeat)
{
	const char *devices = NULL;

	EACH_OF(lun, layout, lun)
		if (lun->is_new && lun->plan->is_heartbeat == is_heartbeat)
			text_join(&devices, " ", device_of(lun));
	return devices;
}

CM_PRINTF(2, 3) static void first_runs(struct steps *steps, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	step_add_command(steps, FIRST_NODE, text_vprintf(fmt, args));
	va_end(args);
}

void steps_add_regions(struct steps *steps)
{
	const char *devices = new_devices(steps->layout, true);

	if (devices)
		first_runs(steps, "cmirrorctl region create %s", devices);
}

static void vg_add(struct steps *steps)
{
	const struct layout *layout = steps->layout;
	const char *vg = layout->plan->vg, *devices = new_devices(layout, false);

	/* LVM would keep the metadata area of a PV that exists, however small it is. */
	EACH_OF(lun, layout, lun)
		if (lun->is_new && lun->on[0] && lun->on[0]->content == CONTENT_EMPTY_PV)
			first_runs(steps, "pvremove --lockopt skipgl %s", device_of(lun));
	if (devices && !layout->vg)
		first_runs(steps, "vgcreate --shared --metadatasize %um %s %s", METADATA_AREA_MIB,
			   vg, devices);
	EACH_OF(node, layout, node)
		EACH_OF(lun, layout, lun) {
			const struct surveyed_lun *device = layout_lun_on(layout, lun, node);

			if (!lun->plan->is_heartbeat && device->is_filtered)
				step_add_command(steps, host_of(layout, node), text_printf(
					"lvm lvmdevices --adddev %s",
					text_quote(device->device)));
		}
	step_add_command(steps, hosts_all(layout) & ~hosts_with_vg(layout),
			 text_printf("vgchange --lock-start %s", vg));
	if (layout_vg_is_taken_down(layout))
		first_runs(steps, "vgchange --deltag " VG_TAG_TAKEN_DOWN " %s", vg);
	if (devices && layout->vg)
		first_runs(steps, "vgextend %s %s", vg, devices);
}

static name_set *tags_of(const struct layout *layout)
{
	return layout->vg ? layout->vg->tags : NULL;
}

static bool has_tag(const struct layout *layout, const char *prefix, const char *value)
{
	DOC_EACH_MEMBER(tag, tags_of(layout))
		if (value ? text_equal(doc_string(tag), text_printf("%s%s", prefix, value)) :
			    text_starts(doc_string(tag), prefix))
			return true;
	return false;
}

static void domains_add(struct steps *steps)
{
	const struct layout *layout = steps->layout;
	const struct plan *plan = layout->plan;
	const char *done = "";

	EACH_OF(first, layout, lun) {
		const char *name = first->plan->domain, *devices = NULL;
		bool is_declared;

		if (!name || text_has_word(done, name))
			continue;
		text_join(&done, " ", name);
		is_declared = has_tag(layout, DOMAIN_TAG, name) ||
			      has_tag(layout, DOMAIN_TAG_PREFERRED, name);
		EACH_OF(lun, layout, lun)
			if (text_equal(lun->plan->domain, name) && lun->on[0] &&
			    !(is_declared && set_has(lun->on[0]->tags, name)))
				text_join(&devices, ",", device_of(lun));
		if (devices)
			first_runs(steps, "cmirrorctl domain %s %s %s", plan->vg, name, devices);
	}
	if (plan->preferred &&
	    !has_tag(layout, DOMAIN_TAG_PREFERRED,
		     LAYOUT_DECIDES(layout, preferred_line) ? plan->preferred : NULL))
		first_runs(steps, "cmirrorctl domain %s --prefer %s", plan->vg, plan->preferred);
}

static struct vg_policy policy_of(const struct layout *layout)
{
	struct vg_policy policy = { 0 };

	DOC_EACH_MEMBER(tag, tags_of(layout))
		vg_policy_add_tag(&policy, doc_string(tag));
	return policy;
}

static void policy_add(struct steps *steps)
{
	const struct layout *layout = steps->layout;
	const struct timeouts *want = &layout->timeouts;
	const struct plan *plan = layout->plan;
	struct vg_policy has = policy_of(layout);
	bool decides_failover = LAYOUT_DECIDES(layout, failover_s);
	const char *options = NULL;

	if (has.mirrors != plan->mirrors &&
	    (LAYOUT_DECIDES(layout, sets_mirrors) ||
	     (!has.mirrors && !(layout->vg && layout->vg->lv_count))))
		text_add(&options, " --mirrors %u", plan->mirrors);
	if (has.io_deadline_s != want->deadline_s && (!has.io_deadline_s || decides_failover))
		text_add(&options, " --io-deadline %u", want->deadline_s);
	if (has.fence_after_s != want->fence_after_s && (!has.fence_after_s || decides_failover))
		text_add(&options, " --fence-after %u", want->fence_after_s);
	if (options)
		first_runs(steps, "cmirrorctl policy %s%s", plan->vg, options);
}

static const char *activation(const char *lv)
{
	return text_printf("[ -b /dev/%s ] || lvchange -aly %s", lv, lv);
}

static uint64_t size_mib_of(const struct layout *layout, const struct plan_file_system *fs)
{
	return layout->fs_mib[fs - layout->plan->file_system];
}

/* Spare ones let nodes be added without a remount, unless they would fill the file system. */
static unsigned int journal_count(const struct layout *layout, const struct plan_file_system *fs)
{
	unsigned int count = layout->node_count + SPARE_JOURNALS;

	return size_mib_of(layout, fs) >= (uint64_t)count * MIB_PER_JOURNAL ? count :
	       layout->node_count;
}

/* A second run formats an LV that still has the tag, unless it was formatted by hand since. */
static void gfs2_create(struct steps *steps, const struct plan_file_system *fs, const char *lv)
{
	const struct layout *layout = steps->layout;
	const struct plan *plan = layout->plan;
	const char *mkfs = text_printf("mkfs.gfs2 -q -O -K -p lock_dlm -t %s:%s -j %u /dev/%s",
				       plan->cluster, fs->name, journal_count(layout, fs), lv);

	if (!layout_lv_tags(layout, fs->name))
		first_runs(steps,
			"lvcreate -y -m%u -L %" PRIu64 "M -n %s --addtag " LV_TAG_UNFORMATTED " %s",
			LAYOUT_DECIDES(layout, sets_mirrors) ? plan->mirrors :
			MAX(1, policy_of(layout).mirrors),
			size_mib_of(layout, fs), fs->name, plan->vg);
	else
		step_add(steps, (struct step){
			.hosts = FIRST_NODE, .text = text_printf("find no data on /dev/%s", lv),
			.command = text_printf("%s; status=0; blkid -p /dev/%s >&2 || status=$?; "
					       "[ $status = 2 ]", activation(lv), lv),
			.advice = text_printf("to keep it, run lvchange --deltag "
					      LV_TAG_UNFORMATTED " %s; to format it, wipefs -a",
					      lv) });
	step_add(steps, (struct step){
		.hosts = FIRST_NODE, .text = mkfs,
		.command = text_printf("%s; %s; lvchange --deltag " LV_TAG_UNFORMATTED " %s",
				       activation(lv), mkfs, lv) });
}

static void mount_add(struct steps *steps, host_set hosts, const char *lv, const char *at)
{
	step_add(steps, (struct step){
		.hosts = hosts, .text = text_printf("mount %s", at),
		.command = text_printf("%s; umask 022; mkdir -p %s; systemctl daemon-reload; "
				       "mountpoint -q %s || mount %s", activation(lv), at, at,
				       at) });
}

/*
 * GFS2 reads its list of journals only when it is mounted. If a node dies that has a later one, no
 * node can replay it, and all wait for ever. A request to recover a journal shows whether this
 * node knows it, and leaves one alone that is clean or in use.
 */
static void journals_check(struct steps *steps, host_set hosts, const char *at)
{
	unsigned int count = steps->layout->node_count;

	step_add(steps, (struct step){
		.hosts = hosts, .text = text_printf("find %u journals in %s", count, at),
		.command = text_printf(
			"id=$(grep -lx \"$(mountpoint -d %s)\" /sys/fs/gfs2/*/id); "
			"! echo %u | LC_ALL=C tee \"${id%%id}lock_module/recover\" 2>&1 | "
			"grep -q 'No such file'", at, count - 1),
		.advice = text_printf("add one for each new node with gfs2_jadd -j 1 -J 32 %s, "
				      "and then unmount and mount it on each node in turn", at) });
}

static host_set hosts_mounted(const struct layout *layout, const struct plan_file_system *fs)
{
	host_set mounted = 0;

	EACH_OF(node, layout, node)
		if (facts_mount_type(node->facts, fs->mount_point))
			mounted |= host_of(layout, node);
	return mounted;
}

static void file_systems_mount(struct steps *steps, const struct plan_file_system *fs, bool is_new)
{
	const struct layout *layout = steps->layout;
	const char *lv = text_printf("%s/%s", layout->plan->vg, fs->name);
	host_set mounted = hosts_mounted(layout, fs);

	if (!is_new && !mounted) {
		mounted = FIRST_NODE;
		mount_add(steps, mounted, lv, fs->mount_point);
		journals_check(steps, mounted, fs->mount_point);
	}
	mount_add(steps, hosts_all(layout) & ~mounted, lv, fs->mount_point);
}

static bool is_unformatted(const struct layout *layout, const struct plan_file_system *fs)
{
	return strstr(layout_lv_tags(layout, fs->name) ?: LV_TAG_UNFORMATTED, LV_TAG_UNFORMATTED);
}

/* The mounted file system tells its own size, so a run that was interrupted is completed. */
static void gfs2_grow(struct steps *steps, const struct plan_file_system *fs)
{
	const struct layout *layout = steps->layout;
	uint64_t wanted_mib = size_mib_of(layout, fs), lv_mib = layout_lv_mib(layout, fs->name);
	uint64_t fs_mib = 0;

	if (!lv_mib)
		return;
	EACH_OF(node, layout, node)
		fs_mib = MAX(fs_mib, facts_mounted_mib(node->facts, fs->mount_point));
	if (wanted_mib > lv_mib)
		first_runs(steps, "lvextend -L %" PRIu64 "M %s/%s", wanted_mib, layout->plan->vg,
			   fs->name);
	if (wanted_mib > (fs_mib ?: lv_mib) + GROUP_MIB + wanted_mib / OVERHEAD_SHARE)
		first_runs(steps, "gfs2_grow -q %s", fs->mount_point);
}

void steps_add_volumes(struct steps *steps)
{
	const struct layout *layout = steps->layout;
	const struct plan *plan = layout->plan;

	vg_add(steps);
	domains_add(steps);
	policy_add(steps);
	EACH_OF(fs, plan, file_system) {
		const char *risk = text_printf("%s:%s", finding_kind(FINDING_VG_FULL), plan->vg);

		if (!fs->size_mib && !has_tag(layout, POLICY_TAG_ACCEPT, risk))
			first_runs(steps, "vgchange --addtag " POLICY_TAG_ACCEPT "%s %s", risk,
				   plan->vg);
	}
	EACH_OF(fs, plan, file_system)
		if (is_unformatted(layout, fs))
			gfs2_create(steps, fs, text_printf("%s/%s", plan->vg, fs->name));
	/* Before fstab, with which a new node would mount at its next boot. */
	EACH_OF(fs, plan, file_system)
		if (hosts_mounted(layout, fs) != hosts_all(layout))
			journals_check(steps, hosts_mounted(layout, fs), fs->mount_point);
	EACH_OF(node, layout, node) {
		const char *text = facts_file(node->facts, FSTAB);

		EACH_OF(fs, plan, file_system)
			if (!setting_fstab_device(text, fs->mount_point))
				text = setting_append(text, text_printf(
					"/dev/%s/%s %s gfs2 " SETTING_MOUNT_OPTIONS " 0 0",
					plan->vg, fs->name, fs->mount_point));
		step_add_file(steps, node, FSTAB, text);
	}
	EACH_OF(fs, plan, file_system) {
		file_systems_mount(steps, fs, is_unformatted(layout, fs));
		gfs2_grow(steps, fs);
	}
}
