// SPDX-License-Identifier: GPL-2.0-only
// Calls to cmirror-dbusd; see org.cmirror.ClusterMirror1(5).

const NAME = "org.cmirror.ClusterMirror1";
const PATH = "/org/cmirror/ClusterMirror1/Manager";
const MANAGER = `${NAME}.Manager`;
const VIEW_TIMEOUT_MS = 20000;

/** @type {ReturnType<typeof cockpit.dbus>[]} empty while a call runs, and after a failure */
const idleClients = [];

/** @returns {Promise<ClusterView>} */
export async function getView() {
	const client = idleClients.pop() || cockpit.dbus(NAME, { bus: "system" });
	const timer = setTimeout(() => client.close("timeout"), VIEW_TIMEOUT_MS);

	try {
		const [json] = await client.call(PATH, MANAGER, "GetClusterView", [], { type: "" });
		const view = JSON.parse(json);

		if (view.format !== 1)
			throw new Error("The service is newer than this page. Log in again.");
		idleClients.push(client);
		return view;
	} catch (error) {
		client.close();
		throw error;
	} finally {
		clearTimeout(timer);
	}
}

/**
 * Calls as root with administrative access. Otherwise polkit decides, but Cockpit cannot show its
 * password prompt. The channel is new, because that access may have changed.
 * @type {(method: string, target: string, id: string) => Promise<string>}
 */
export async function callAction(method, target, id) {
	const client = cockpit.dbus(NAME, { bus: "system", superuser: "try" });
	const args = [target,
		{ "auth.no_user_interaction": { t: "b", v: true }, "id": { t: "s", v: id } }];

	try {
		return (await client.call(PATH, MANAGER, method, args, { type: "sa{sv}" }))[0];
	} finally {
		client.close();
	}
}

/**
 * The reply to an action that an earlier page has started, or null while it runs.
 * @type {(id: string) => Promise<string | null>}
 */
export async function getResult(id) {
	const client = cockpit.dbus(NAME, { bus: "system" });

	try {
		return (await client.call(PATH, MANAGER, "GetResult", [id], { type: "s" }))[0];
	} catch (error) {
		const { name, problem } = /** @type {BusError} */ (error);

		if (problem || name === `${NAME}.Error.Pending`)
			return null;
		throw error;
	} finally {
		client.close();
	}
}

/**
 * Whether an action may have taken effect despite this error.
 * @param {unknown} error
 */
export function isUnanswered(error) {
	const { name, problem } = /** @type {BusError} */ (error);

	if (problem)
		return problem !== "not-found";
	return /\.(NoReply|Timeout|UnknownId)$/.test(name || "");
}

/** @param {unknown} error */
export function explain(error) {
	const { name, problem, message } = /** @type {BusError} */ (error);

	if (/\.(AccessDenied|InteractiveAuthorizationRequired)$/.test(name || ""))
		return "You are not authorized. Turn on administrative access, and try again.";
	if (problem === "not-found")
		return "The service is not running. See systemctl status cmirror-dbusd.";
	if (problem === "timeout")
		return "The service does not answer. See systemctl status cmirror-dbusd.";
	return (message || String(error)).replace(/^\w+ of \S+: /, "");
}
