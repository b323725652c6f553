/* SPDX-License-Identifier: GPL-2.0-only */
/* test_cib.c - what is read from a CIB. */
#include "lib/daemon/cib.h"

#include <stdio.h>
#include <string.h>

#include "test/lib/tap.h"

#define AGENT(type)		"class=\"ocf\" provider=\"heartbeat\" type=\"" type "\""
#define PAIR(name, value)	"<nvpair id=\"x\" name=\"" name "\" value=\"" value "\"/>\n"
#define LOCKD			PAIR("vg_access_mode", "lvmlockd")
#define ELEMENT(name, text)	"<" name ">" text "</" name ">\n"
#define CIB(text)		ELEMENT("cib", text)
#define PARAMETERS(pairs)	ELEMENT("instance_attributes", pairs)
#define RESOURCE(id, text) \
	"<primitive id=\"" id "\" " AGENT("LVM-activate") ">\n" text "</primitive>\n"
#define VOLUME(id, pairs)	RESOURCE(id, PARAMETERS(pairs))
#define TEMPLATE(type, pairs) \
	"<template id=\"t\" " AGENT(type) ">\n" PARAMETERS(pairs) "</template>\n"
#define FACTS(text)		cib_parse(CIB(text), NULL, NULL)
#define VOLUMES(text)		volumes_of(CIB(text))

static char found[1024];
static const char *agent;

static void volume_note(void *ctx, const struct cib_volume *volume)
{
	(void)ctx;
	(void)snprintf(found + strlen(found), sizeof(found) - strlen(found), "%s %s/%s%s%s;",
		       volume->id, volume->vg, volume->lv, volume->is_exclusive ? " exclusive" : "",
		       cib_volume_starts_degraded(volume, agent) ? " partial" : "");
}

static const char *volumes_of(const char *cib)
{
	*found = '\0';
	(void)cib_parse(cib, volume_note, NULL);
	return found;
}

static void test_locks(void)
{
	IS_INT(cib_parse(NULL, NULL, NULL), 0, "no CIB");
	IS_INT(FACTS("<primitive id=\"a\" " AGENT("controld") "/>"), CIB_CONTROLD, "controld");
	IS_INT(FACTS("<primitive\ntype='lvmlockd' class='ocf'/>"), CIB_LVMLOCKD, "lvmlockd");
	IS_INT(FACTS("<primitive class=\"systemd\" type=\"lvmlockd\"/>"), 0, "its unit");
	IS_INT(FACTS(VOLUME("lvmlockd", LOCKD)), 0, "only an id and a value");
	IS_INT(FACTS("<primitive id=\"a\" template=\"t\"/>" TEMPLATE("controld", "")), CIB_CONTROLD,
	       "by a template");
	IS_INT(FACTS(TEMPLATE("controld", "")), 0, "an unused template");
	IS_INT(FACTS("<!-- <primitive " AGENT("controld") "/> -->"), 0, "a comment");
	IS_INT(cib_parse("<primitive class=\"ocf\" type=\"contr", NULL, NULL), 0, "truncated");
}

static void test_properties(void)
{
	IS_INT(FACTS(ELEMENT("cluster_property_set", PAIR("startup-fencing", "Off"))),
	       CIB_NO_STARTUP_FENCING, "no startup fencing");
	IS_INT(FACTS(ELEMENT("cluster_property_set", PAIR("stonith-enabled", "false"))),
	       CIB_NO_STARTUP_FENCING, "no fencing");
	IS_INT(FACTS(ELEMENT("cluster_property_set", PAIR("fencing-enabled", "false"))),
	       CIB_NO_STARTUP_FENCING, "no fencing, by its newer name");
	IS_INT(FACTS(ELEMENT("cluster_property_set", PAIR("stonith-enabled", "true"))
		     VOLUME("a", PAIR("stonith-enabled", "false"))), 0, "only a property counts");
}

static void test_volumes(void)
{
	IS_STR(VOLUMES(VOLUME("a", LOCKD PAIR("vgname", "one"))
		       VOLUME("b", PAIR("activation_mode", "shared") PAIR("lvname", "lv") LOCKD
			      PAIR("partial_activation", "Yes") PAIR("vgname", "two"))),
	       "a one/ exclusive;b two/lv partial;", "each has only its own parameters");
	IS_STR(VOLUMES(VOLUME("a", LOCKD PAIR("partial_activation", "false"))), "a / exclusive;",
	       "a false value");
	IS_STR(VOLUMES(VOLUME("a", PAIR("vg_access_mode", "system_id"))), "", "no shared VG");
	IS_STR(VOLUMES(RESOURCE("a", ELEMENT("meta_attributes", PAIR("partial_activation", "1"))
				ELEMENT("op", PARAMETERS(PAIR("vgname", "x"))) PARAMETERS(LOCKD))),
	       "a / exclusive;", "the agent gets neither meta attributes nor an operation's");
	IS_STR(VOLUMES(TEMPLATE("LVM-activate", LOCKD PAIR("vgname", "one"))
		       "<primitive id=\"a\" template=\"t\"/>\n"
		       "<primitive id=\"b\" template=\"t\">\n" PARAMETERS(PAIR("vgname", "two"))
		       "</primitive>"), "a one/ exclusive;b two/ exclusive;", "a template");
}

static void test_missing_pv(void)
{
	IS_STR(VOLUMES(VOLUME("a", LOCKD PAIR("majority_pvs", "true"))), "a / exclusive;",
	       "majority_pvs without an agent");
	agent = "ocf_is_true $OCF_RESKEY_partial_activation";
	IS_STR(VOLUMES(VOLUME("a", LOCKD PAIR("majority_pvs", "true"))), "a / exclusive;",
	       "with an agent that ignores it");
	agent = "ocf_is_true $OCF_RESKEY_majority_pvs; ocf_is_true $OCF_RESKEY_degraded_activation";
	IS_STR(VOLUMES(VOLUME("a", LOCKD PAIR("majority_pvs", "true"))), "a / exclusive partial;",
	       "with one that knows it");
	IS_STR(VOLUMES(VOLUME("a", LOCKD PAIR("degraded_activation", "true"))), "a / exclusive;",
	       "degraded_activation does not suffice");
}

int main(void)
{
	test_locks();
	test_properties();
	test_volumes();
	test_missing_pv();
	return tap_done();
}
