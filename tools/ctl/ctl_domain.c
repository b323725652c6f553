/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_domain.c - domain: shows and sets the failure domains of a VG. */
#include <errno.h>
#include <string.h>

#include "lib/mirror/failure_domain.h"
#include "lib/report/overview/doc.h"
#include "tools/ctl/ctl_command.h"
#include "tools/ctl/ctl_policy.h"

static json_t *domain_get(json_t *domains, const char *name, const char *basis)
{
	json_t *domain = doc_child(domains, name);

	if (!json_object_size(domain)) {
		doc_set_text(domain, "name", name);
		doc_set_text(domain, "basis", basis);
		doc_set(domain, "pvs", json_array());
	}
	return domain;
}

static void pv_add(json_t *domains, const struct inventory_pv *pv)
{
	const char *device = *pv->id.pv_device == '/' ? pv->id.pv_device : NULL;
	const char *name = pv->shares_array ? pv->array : device ?: pv->id.pv_uuid;
	json_t *domain = domain_get(domains, inventory_pv_has_domain(pv) ? pv->domain : name,
				    array_basis_word(pv->basis));
	json_t *entry = doc_append(doc_get(domain, "pvs"), json_object());

	doc_set_text(entry, "uuid", pv->id.pv_uuid);
	doc_set_text(entry, "device", device);
	doc_set_text(entry, "reports",
		     pv->basis != ARRAY_UNKNOWN || pv->shares_array ? pv->array : NULL);
}

static json_t *domains_list(const struct inventory *inventory)
{
	json_auto_t *domains = json_object();

	for (const char **tag = inventory->vg_tag; *tag; tag++)
		if (domain_declared_by(*tag))
			(void)domain_get(domains, domain_declared_by(*tag), "declared");
	INVENTORY_EACH(pv, inventory->pvs)
		pv_add(domains, pv);
	return doc_sorted(domains);
}

static const char *basis_text(const json_t *domain)
{
	if (!json_array_size(doc_get(domain, "pvs")))
		return "declared, but no PV has this tag";
	if (doc_is(domain, "basis", "unknown"))
		return "uncertain: names no array, and counts as one of its own";
	if (doc_is(domain, "basis", "presumed"))
		return "uncertain: different targets at one address";
	return doc_text(domain, "basis");
}

static void domains_print(const json_t *doc)
{
	bool is_declared = true;

	DOC_EACH(domain, doc_get(doc, "domains")) {
		const char *name = doc_text(domain, "name");

		printf("%s (%s%s)\n", name, basis_text(domain),
		       doc_is(doc, "preferred", name) ? "; preferred" : "");
		DOC_EACH(pv, doc_get(domain, "pvs")) {
			if (!doc_get(pv, "device"))
				printf("  %s is missing\n", doc_text(pv, "uuid"));
			else if (doc_get(pv, "reports") && !doc_is(pv, "reports", name))
				printf("  %s on %s\n", doc_text(pv, "device"),
				       doc_text(pv, "reports"));
			else if (!doc_is(pv, "device", name))
				printf("  %s\n", doc_text(pv, "device"));
		}
		is_declared &= doc_is(domain, "basis", "declared");
	}
	if (!is_declared)
		printf("To declare a domain: cmirrorctl domain %s NAME PV[,PV...]\n",
		       doc_text(doc, "vg"));
}

/* Right behind a gateway, and otherwise a mistake that would hide a risk. */
static void overlaps_warn(const json_t *doc)
{
	json_auto_t *first = json_object();

	DOC_EACH(domain, doc_get(doc, "domains")) {
		const char *name = doc_text(domain, "name");

		DOC_EACH(pv, doc_get(domain, "pvs")) {
			const char *array = doc_text(pv, "reports");

			if (!*array || !doc_is(domain, "basis", "declared"))
				continue;
			if (doc_get(first, array) && !doc_is(first, array, name))
				(void)fprintf(stderr, "WARNING: %s and %s both have a PV on %s. "
					      "Check that they cannot fail together.\n",
					      doc_text(first, array), name, array);
			doc_set_text(first, array, name);
		}
	}
}

static int pvs_select(const struct inventory *inventory, char *list, struct args *command,
		      struct cm_errmsg *err)
{
	while (list) {
		const char *word = strsep(&list, ",");
		size_t before = command->count;

		INVENTORY_EACH(pv, inventory->pvs)
			if (inventory_pv_is_named(word, pv))
				args_add(command, pv->id.pv_uuid);
		if (command->count == before) {
			cm_err_set(err, "%s has no PV \"%s\"; see pvs -o +uuid,tags",
				   command->word[1], word);
			return -ENOENT;
		}
	}
	return 0;
}

static int domains_change(const struct call *call, struct inventory *inventory,
			  struct cm_errmsg *err)
{
	const char *vg = call->names[0], *name = call->names[1];
	const char *op = call->removes ? "remove" : "add";
	ARGS_AUTO command = args_of("domain", vg, call->prefers ? "prefer" : op);
	int r = 0;

	if (name)
		args_add(&command, name + (*name == '@'));
	if (name && call->names[2])
		r = pvs_select(inventory, call->names[2], &command, err);
	if (r || command_run(&command))
		return r ? r : policy_read(inventory, vg, err);
	cm_err_set(err, "the domains of %s were not changed", vg);
	return -EIO;
}

int verb_domain(const struct call *call, struct cm_errmsg *err)
{
	INVENTORY_AUTO inventory = {};
	json_auto_t *doc = json_object();
	int r = policy_read(&inventory, call->names[0], err);

	if (!r && (call->names[1] || call->prefers))
		r = domains_change(call, &inventory, err);
	if (!r) {
		doc_set_text(doc, "vg", call->names[0]);
		doc_set_text(doc, "preferred", domain_preferred(inventory.vg_tag));
		doc_set(doc, "domains", domains_list(&inventory));
		if (call->as_json)
			doc_write(stdout, doc);
		else
			domains_print(doc);
		overlaps_warn(doc);
	}
	return r;
}
