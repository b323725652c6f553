/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/cli/cmlvm_option_rules.h"

#include <stdio.h>

#include "base/assert.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"

#define ANY NULL
#define ALWAYS NULL
#define CHANGE "lvchange vgchange vgmknodes"
#define RESIZE "lvextend lvreduce lvresize"

struct option_rule {
	const char *commands, *options; /* space-separated, or ANY */
	bool (*applies)(const struct opts *opts);
	enum option_handling handling;
	const char *reason;
};

static bool has_activate(const struct opts *opts)
{
	return opts_has(opts, "activate");
}

static bool keeps_metadata(const struct opts *opts)
{
	return !opts_has_any(opts, "resync writemostly raidwritemostly " OPTS_LV_PROPERTIES);
}

static bool is_boot_activation(const struct opts *opts)
{
	return has_activate(opts) && opts_has(opts, "sysinit") && keeps_metadata(opts);
}

static bool adds_no_leg(const struct opts *opts)
{
	return opts_has(opts, "splitmirrors") ||
	       (opts_has_any(opts, "regionsize corelog type") && !opts_has(opts, "mirrors"));
}

/* The first rule that matches counts. */
static const struct option_rule rules[] = {
	{ ANY, "help longhelp version config test driverloaded quiet verbose", ALWAYS,
	  OPTION_INTERPRETED, NULL },
	{ ANY, "commandprofile devices devicesfile nohints journal", ALWAYS, OPTION_FORWARDED,
	  NULL },
	{ ANY, "noudevsync", ALWAYS, OPTION_SATISFIED, "waiting for udev gives the same devices" },
	{ ANY, "debug", ALWAYS, OPTION_SATISFIED, "it only sets the detail of LVM's log file" },
	{ ANY, "reportformat", ALWAYS, OPTION_SATISFIED, "cmlvm_output.h formats all messages" },
	{ ANY, "yes force autobackup select", ALWAYS, OPTION_INTERPRETED, NULL },

	{ CHANGE, "nolocking lockopt", opts_deactivate, OPTION_SATISFIED,
	  "no new LV lock is needed" },
	{ CHANGE, "nolocking lockopt", ALWAYS, OPTION_WARNED,
	  "they are always activated and changed under the locks of lvmlockd" },
	/* lvm2-monitor.service, which follows these during boot, does not reach clvmd. */
	{ ANY, "ignoremonitoring sysinit", ALWAYS, OPTION_SATISFIED, "dmeventd is never used" },
	{ CHANGE, "readonly", is_boot_activation, OPTION_SATISFIED, "it writes no metadata" },
	{ CHANGE, "readonly", keeps_metadata, OPTION_WARNED,
	  "for a read-only LV, use lvchange --permission r" },
	{ CHANGE, "readonly", ALWAYS, OPTION_REFUSED,
	  "operation prohibited; for a read-only LV, use lvchange --permission r" },
	{ "vgchange", OPTS_COMMON_PROPERTIES, ALWAYS, OPTION_FORWARDED, NULL },
	{ "vgchange", "refresh", has_activate, OPTION_UNSUPPORTED, NULL },
	{ CHANGE, "activate refresh monitor ignoreactivationskip partial activationmode "
		  "autoactivation", ALWAYS, OPTION_INTERPRETED, NULL },
	{ CHANGE, "poll", ALWAYS, OPTION_SATISFIED, "a clustered mirror needs no polling" },
	{ CHANGE, "ignorelockingfailure", ALWAYS, OPTION_SATISFIED, "it is about file locks" },
	{ CHANGE, "ignoreskippedcluster", ALWAYS, OPTION_SATISFIED, "LVM ignores it too" },
	{ "lvchange", "resync rebuild raidrebuild syncaction raidsyncaction", ALWAYS,
	  OPTION_INTERPRETED, NULL },
	{ "lvchange", OPTS_LV_PROPERTIES, ALWAYS, OPTION_FORWARDED, NULL },
	{ "lvchange", "writemostly raidwritemostly", ALWAYS, OPTION_INTERPRETED, NULL },

	{ "lvconvert", "profile", ALWAYS, OPTION_SATISFIED,
	  "a metadata profile has no setting for mirrors" },
	{ "lvconvert", "stripes stripesize", adds_no_leg, OPTION_WARNED,
	  "this command adds no leg" },
	/* plan_make() refuses all options but those that it implements. */
	{ "lvconvert", ANY, ALWAYS, OPTION_INTERPRETED, NULL },

	{ "pvmove", "atomic", ALWAYS, OPTION_SATISFIED, "each LV moves in one commit" },
	{ "pvchange pvmove pvresize", ANY, ALWAYS, OPTION_INTERPRETED, NULL },

	{ "lvcreate", "type activate zero wipesignatures nosync ignoreactivationskip monitor",
	  ALWAYS, OPTION_INTERPRETED, NULL },
	{ RESIZE, "nosync", ALWAYS, OPTION_WARNED, "new extents are always synchronized" },
	/* These run the stock command with all remaining options. */
	{ "lvcreate lvremove lvrename vgreduce " RESIZE, ANY, ALWAYS, OPTION_FORWARDED, NULL },
};

static const struct option_rule *rule_find(const char *command, const char *name,
					   const struct opts *opts)
{
	static const struct option_rule none = { .handling = OPTION_UNSUPPORTED };

	for (const struct option_rule *rule = rules; rule < rules + CM_ARRAY_COUNT(rules); rule++)
		if ((!rule->commands || words_hold(rule->commands, command)) &&
		    (!rule->options || words_hold(rule->options, name)) &&
		    (!rule->applies || rule->applies(opts)))
			return rule;
	return &none;
}

enum option_handling option_handling(const char *command, const char *name, const struct opts *opts)
{
	return rule_find(command, name, opts)->handling;
}

int option_rules_check(const char *command, const struct opts *opts)
{
	for (size_t i = 0; i < opts->given_count; i++) {
		const char *name = opts->given[i].name;
		const struct option_rule *rule = rule_find(command, name, opts);

		if (rule->handling == OPTION_WARNED)
			(void)fprintf(stderr, "  WARNING: --%s has no effect on clustered mirrors: "
				      "%s.\n", name, rule->reason);
		if (rule->handling == OPTION_REFUSED) {
			(void)fprintf(stderr, "  --%s: %s.\n", name, rule->reason);
			return STOCK_FAILED;
		}
		if (rule->handling == OPTION_UNSUPPORTED) {
			(void)fprintf(stderr,
				      "  --%s: not supported in this %s of a clustered mirror. "
				      "Leave it out, or give it in a separate command.\n",
				      name, command);
			return STOCK_INVALID;
		}
	}
	return STOCK_OK;
}
