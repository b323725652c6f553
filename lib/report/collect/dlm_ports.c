/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * dlm_ports.c - finds the nodes that the DLM cannot reach, from the kernel's own connections. A
 * test connection would not do: the other kernel would take it for this node's DLM.
 */
#include <arpa/inet.h>
#include <limits.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/dlm_recovery.h"
#include "base/file.h"
#include "base/sysfs.h"
#include "lib/report/collect/collect.h"

#define RETRANSMITS_MAX	3U	/* of one segment: about three seconds on a local network */
#define HEX_BYTES	33U

/* The kernel prints the words of an address as they lie in memory. */
static bool address_print(const char *address, char hex[HEX_BYTES])
{
	bool is_v6 = strchr(address, ':');
	uint32_t word[4];

	if (inet_pton(is_v6 ? AF_INET6 : AF_INET, address, word) != 1)
		return false;
	for (size_t i = 0; i < (is_v6 ? 4U : 1U); i++)
		(void)snprintf(hex + 8 * i, 9, "%08X", word[i]);
	return true;
}

/* "NR: LOCAL:PORT REMOTE:PORT STATE TX:RX TIMER:WHEN RETRANSMITS ..." */
static enum dlm_link connection_state(const char *line, const char *hex, uint32_t port)
{
	char remote[HEX_BYTES], ports[2][8], state[4], count[12];
	unsigned long retransmits;

	if (sscanf(line, "%*s %*[0-9A-F]:%7s %32[0-9A-F]:%7s %3s %*s %*s %11s", ports[0], remote,
		   ports[1], state, count) != 5 || strcmp(remote, hex) != 0 ||
	    (strtoul(ports[0], NULL, 16) != port && strtoul(ports[1], NULL, 16) != port))
		return DLM_LINK_NONE;
	retransmits = strtoul(count, NULL, 16);
	if (strtoul(state, NULL, 16) == TCP_ESTABLISHED)
		return retransmits > RETRANSMITS_MAX ? DLM_LINK_STUCK : DLM_LINK_WORKS;
	return strtoul(state, NULL, 16) == TCP_SYN_SENT && retransmits ? DLM_LINK_STUCK :
									 DLM_LINK_NONE;
}

enum dlm_link dlm_link_state(const char *table, const char *address, uint32_t port)
{
	enum dlm_link worst = DLM_LINK_NONE;
	char hex[HEX_BYTES], line[256];

	if (!address_print(address, hex))
		return DLM_LINK_WORKS;	/* nothing is known against it */
	for (size_t len; *table; table += len + (table[len] == '\n')) {
		enum dlm_link state;

		len = strcspn(table, "\n");
		(void)snprintf(line, sizeof(line), "%.*s", (int)len, table);
		state = connection_state(line, hex, port);
		worst = MAX(worst, state);
	}
	return worst;
}

/* Every recovery connects to all members of its lockspace. */
static bool is_awaited(const char *nodeid)
{
	char path[PATH_MAX];

	PATH_EACH(lockspace, "/sys/kernel/dlm/*") {
		(void)snprintf(path, sizeof(path), DLM_CLUSTER_DIR "/spaces/%s/nodes/%s",
			       basename(lockspace), nodeid);
		if (dlm_is_recovering(lockspace) && !access(path, F_OK))
			return true;
	}
	return false;
}

void dlm_ports_read(struct kernel_facts *kernel)
{
	uint32_t port = (uint32_t)cm_sysfs_number(DLM_CLUSTER_DIR "/tcp_port");
	char *table = NULL, line[80];

	/* SCTP has no such table. */
	if (cm_sysfs_number(DLM_CLUSTER_DIR "/protocol"))
		return;
	PATH_EACH(dir, DLM_CLUSTER_DIR "/comms/[0-9]*") {
		const char *address;
		enum dlm_link state;

		if (cm_sysfs_number("%s/local", dir) ||
		    !cm_sysfs_line(line, sizeof(line), "%s/addr_list", dir))
			continue;
		address = strrchr(line, '\t');	/* after "AF_INET" */
		table = table ?: file_text(strchr(line, ':') ? "/proc/net/tcp6" : "/proc/net/tcp");
		state = table && address ? dlm_link_state(table, address + 1, port) :
					   DLM_LINK_WORKS;
		if (state == DLM_LINK_WORKS ||
		    (state == DLM_LINK_NONE && !is_awaited(basename(dir))))
			continue;
		*APPEND_TO(kernel, unreached) = (uint32_t)strtoul(basename(dir), NULL, 10);
	}
	kernel->dlm_port = port;
	free(table);
}
