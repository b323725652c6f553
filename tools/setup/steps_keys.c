/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * steps_keys.c - corosync's key and the certificates for the quorum device, made by corosync's
 * tools. They are copied from an existing cluster, and otherwise made anew.
 */
#include "tools/setup/steps.h"

#define AUTHKEY		"/etc/corosync/authkey"
#define QNETD_DB	"/etc/corosync/qnetd/nssdb"
#define NODE_DB		"/etc/corosync/qdevice/net/nssdb"
#define NODE_TOOL	"corosync-qdevice-net-certutil"
/* For a tool that needs the input as the file $f. */
#define INPUT_FILE	"f=$(mktemp); trap 'rm -f $f' EXIT; base64 -d > $f; "

static const char *encoded(const char *path)
{
	return text_printf("base64 -w0 %s", path);
}

static void authkey_add(struct steps *steps, host_set holder, host_set others)
{
	const struct layout *layout = steps->layout;
	const char *install = step_install_command(AUTHKEY, "base64 -d", true);

	if (!layout->reference)
		step_add(steps, (struct step){
			.hosts = holder | others, .text = "create a new " AUTHKEY,
			.command = install, .source_host = holder,
			.source = "d=$(mktemp -d); trap 'rm -r $d' EXIT; "
				  "corosync-keygen -k $d/key >&2; base64 -w0 $d/key" });
	else
		step_add(steps, (struct step){
			.hosts = others, .command = text_printf("[ -s /dev/stdin ] || exit 0; %s",
								install),
			.text = text_printf("copy " AUTHKEY " from %s", layout->reference->name),
			.source_host = holder,
			.source = "[ ! -e " AUTHKEY " ] || base64 -w0 " AUTHKEY });
}

static void certificate_create(struct steps *steps, host_set holder)
{
	const char *cluster = steps->layout->plan->cluster;

	step_add(steps, (struct step){
		.hosts = HOST_QUORUM_DEVICE, .text = "sign the certificate of the cluster",
		.command = text_printf(INPUT_FILE "corosync-qnetd-certutil -s -c $f -n %s",
				       cluster),
		.source_host = holder,
		.source = text_printf(NODE_TOOL " -r -n %s >&2; %s", cluster,
				      encoded(NODE_DB "/qdevice-net-node.crq")) });
	step_add(steps, (struct step){
		.hosts = holder, .text = "import the signed certificate",
		.command = INPUT_FILE NODE_TOOL " -M -c $f", .source_host = HOST_QUORUM_DEVICE,
		.source = encoded(text_printf(QNETD_DB "/cluster-%s.crt", cluster)) });
}

static void certificates_add(struct steps *steps, host_set holder, host_set others)
{
	const struct layout *layout = steps->layout;

	step_add(steps, (struct step){
		.hosts = layout->reference ? others : holder | others,
		.text = "create " NODE_DB,
		.command = INPUT_FILE "[ ! -e " NODE_DB " ] || mv -T --backup=numbered " NODE_DB " "
			   NODE_DB ".before-setup; " NODE_TOOL " -i -c $f",
		.source_host = HOST_QUORUM_DEVICE,
		.source = encoded(QNETD_DB "/qnetd-cacert.crt") });
	if (!layout->reference)
		certificate_create(steps, holder);
	step_add(steps, (struct step){
		.hosts = others, .text = "import the certificate of the cluster",
		.command = INPUT_FILE NODE_TOOL " -m -c $f", .source_host = holder,
		.source = encoded(NODE_DB "/qdevice-net-node.p12") });
}

void steps_add_keys(struct steps *steps)
{
	const struct layout *layout = steps->layout;
	host_set holder = host_of(layout, layout->reference ?: layout->node);
	host_set others = hosts_joining(layout) & ~holder;

	authkey_add(steps, holder, others);
	if (!layout->quorum_address)
		return;
	if (!text_has_word(layout->survey->quorum_device, "running"))
		step_add(steps, (struct step){
			.hosts = HOST_QUORUM_DEVICE, .text = "enable and start corosync-qnetd",
			.command = "[ -e " QNETD_DB "/qnetd-cacert.crt ] || "
				   "corosync-qnetd-certutil -i; SYSTEMCTL_SKIP_SYSV=1 "
				   "systemctl -q enable --now corosync-qnetd" });
	if (!layout->corosync.has_no_tls)
		certificates_add(steps, holder, others);
}
