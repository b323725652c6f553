// SPDX-License-Identifier: GPL-2.0-only
// Follows the style of Cockpit's shell, which offers pages no style sheet.

export function followTheme() {
	const classes = document.documentElement.classList;
	const system = matchMedia("(prefers-color-scheme: dark)");
	const apply = () => {
		const style = localStorage.getItem("shell:style") || "auto";

		classes.toggle("dark", style === "auto" ? system.matches : style === "dark");
	};

	classes.toggle("patternfly6", parent.document.querySelector("[class*=pf-v6]") !== null);
	system.addEventListener("change", apply);
	window.addEventListener("storage", apply);
	apply();
}
