// SPDX-License-Identifier: GPL-2.0-only
// Numbers and dates as text.

/** @param {number} bytes */
export function size(bytes) {
	const units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"];
	const power = Math.floor(Math.log2(bytes || 1) / 10);

	return `${Number((bytes / 1024 ** power).toFixed(1))} ${units[power]}`;
}

/**
 * Rounded down, so that 100% means complete.
 * @param {number} value
 */
export function percent(value) {
	return `${Math.floor(value * 10) / 10}%`;
}

/** @param {number} seconds */
export function duration(seconds) {
	const minutes = Math.round(seconds / 60);

	if (seconds < 120)
		return `${seconds} s`;
	return minutes < 60 ? `${minutes} min` :
		`${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

const DATE = new Intl.DateTimeFormat([], { year: "numeric", month: "short", day: "numeric" });
const TIME = new Intl.DateTimeFormat([], { hour: "numeric", minute: "numeric", second: "numeric" });

/** @param {number} seconds since 1970 */
export function date(seconds) {
	return DATE.format(seconds * 1000);
}

/** @param {number} seconds since 1970 */
export function dateTime(seconds) {
	return `${date(seconds)}, ${TIME.format(seconds * 1000)}`;
}
