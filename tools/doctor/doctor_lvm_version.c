/* SPDX-License-Identifier: GPL-2.0-only */
/* doctor_lvm_version.c - whether the installed LVM was tested, and which features it turns off. */
#include <string.h>

#include "lib/lvm/lvm_version.h"
#include "tools/doctor/doctor_judge.h"

static void list_losses(uint32_t version, char *text, size_t size)
{
	*text = '\0';
	for (enum lvm_feature feature = 0; feature < LVM_FEATURE_COUNT; feature++) {
		const char *loss = lvm_feature_loss(feature);
		size_t len = strlen(text);

		if (loss && !lvm_version_has(version, feature))
			(void)snprintf(text + len, size - len, "; %s", loss);
	}
}

void check_lvm_version(struct judge *j)
{
	const char *text = fact_get(j->facts, SOURCE_LVM_VERSION, "LVM version");
	uint32_t version = lvm_version_parse(text);
	char losses[FINDING_BYTES], number[33];

	/* The lvm.conf check reports an lvm that does not run at all. */
	if (!*text && (!judge_needs(j, SOURCE_LVM_CONF, "lvm") ||
		       !judge_wants(j, SOURCE_LVM_VERSION, "lvm version")))
		return;
	list_losses(version, losses, sizeof(losses));
	(void)snprintf(number, sizeof(number), "%.*s", (int)strcspn(text, "( "), text);
	if (lvm_version_is_tested(version))
		judge_ok(j, "%s is tested%s", number, losses);
	else
		judge_raise_for(j, FINDING_LVM_UNTESTED, number,
				"LVM %s is untested with this release of cmirror%s\nrun "
				"cmirror-test before relying on it; the tested versions are "
				LVM_VERSIONS_TESTED, number, losses);
}
