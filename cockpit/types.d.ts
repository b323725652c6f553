// SPDX-License-Identifier: GPL-2.0-only
// The parts of cockpit.js, and of the cluster view (cmirrorctl(8)), that the page uses.

declare const cockpit: {
	hidden: boolean;
	addEventListener(type: "visibilitychange", listener: () => void): void;
	dbus(name: string, options: { bus: "system"; superuser?: "try" }): {
		call(path: string, iface: string, method: string, args: unknown[],
			options: { type: string }): PromiseLike<[string]>;
		close(problem?: string): void;
	};
};

interface BusError {
	name?: string;		// from D-Bus
	problem?: string;	// from Cockpit
	message?: string;
}

interface ClusterView {
	format: number;
	health: string;
	summary: string;
	problems: Problem[];
	notices: Problem[];
	doubts: string[];
	nodes: { name: string; state: string; reason: string | null }[];
	arrays: StorageArray[];
	mirrors: Mirror[];
	snapshots: Snapshot[];
	moves: Move[];
	events: { time: number; subject: string; text: string }[];
}

interface Problem {
	kind: string;
	severity: string;
	text: string;
	advice: string;
	lvs: string[];
	accepted?: boolean;
}

interface StorageArray {
	name: string;
	selector: string;
	state: string;
	mirrors: number;
	legs: Record<string, number>;
	reach: Record<string, string>;
	offline_refusals: string[];
	if_lost?: {
		counts: Record<string, number> & { continues: number };
		lvs: { name: string; outcome: string; text: string }[];
	};
}

interface Mirror {
	name: string;
	size_bytes: number;
	health: string;
	active_on: string[];
	exclusive: boolean;
	sync_percent: number | null;
	bytes_per_second: number | null;
	left_seconds: number | null;
	map: string | null;
	legs: { index: number; role: string; array: string | null; state: string }[];
	scrub: Scrub | null;
}

interface Scrub {
	state: string;
	percent: number | null;
	result: string;
	time: number | null;
}

interface Snapshot {
	name: string;
	origin: string;
	health: string;
	active_on: string[];
	store_bytes: number;
	used_percent: number | null;
	merging: boolean;
}

interface Move {
	name: string;
	from: string | null;
	to: string | null;
	state: string;
	percent: number | null;
	left_seconds: number | null;
}

type Content = Node | string | null | false;
