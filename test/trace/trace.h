/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * trace.h - screenplays: a few nodes with the core, and nothing happens but what the script says.
 *
 * A script is lines. A line that starts with ">" is what must have come out of the cores since the
 * last other line, exactly and in order; any other line is a command:
 *
 *	start N [BOOT [MACHINE]]	the daemon of node N starts (kernel and /run as they are)
 *	stop N			it dies; what it has sent and nobody has got is lost with "lose N"
 *	view NR N.. [unusable] [noquorum] [remainder] [nolock]	these nodes get this view now
 *	lose N			N's messages that nobody has got yet
 *	miss N			what is on its way to N it never gets
 *	late N			N's messages that nobody has got yet are ordered only now, behind
 *				all others, and go to its present view
 *	deliver [N]		the next message in the order, to all, or to N only
 *	ctr resume presuspend postsuspend dtr work count N [LUID]	requests of N's kernel
 *	mark flush clear insync remote N REGION.. [@LUID]	the same, with regions
 *	setsync N REGION 0|1
 *	disk N [COUNT]		N's oldest log device request is done
 *	fail N [COUNT]		it fails with -EIO
 *	hang N | land N		it hangs, and the others overtake it; it is done at last
 *	garble OFFSET		a bit flips in that byte of the blob of the next message
 *	busy N | idle N		from now on N's ACKs say that it writes, or that it does not
 *	spoil sb0|sb1|classic|oos|slotN	a byte of it flips
 *	later sb0|sb1		a later version of cmirror wrote it
 *	blank			the log device is another one, all zero
 *	writes NUMBER		that log write and all later ones are lost; with 0, none is
 *	lock free		the oos lock: its owner has been fenced
 *	nosync			from now on tables are made so
 *	otherlegs		and with another hash of their legs
 *	plain REGION		the log is as plain LVM leaves it, with that region out of sync
 *	format1 DIRTY DIRTY	it has format 1, with these dirty bits of nodes 1 and 2; if there
 *				are none, it was closed
 *	short REGIONS		of daemons that start from now on: a longer claim is a long one
 *	forget N		what N's former daemon has left in /run is gone
 *	own N | dead N M | legs N	completions
 *	flushed unflushed N [SKIP]	of the oldest flush but SKIP; the second: in vain
 *	reload N		does its table need to be loaded anew, or to be resumed?
 *	bypassed N		may it have written to the first leg alone?
 *	roles N			who is coordinator by N's tables, and whose log has failed
 *	orphans N COUNT		kernel instances of a former daemon that have not come back
 *	kctr N LUID		a table with the module is made
 *	klook N LUID STATE ASK MARKS [FAILED]	what that table says (uapi/cmirror.h): MARKS are the
 *				marks of regions 0 to 7, FAILED the legs that a write has failed on
 *	kfrozen N WRITTEN	it has frozen the claim it heard of last; WRITTEN like MARKS
 *	kwrite N MARKS		the module writes these marks into the slot, by itself
 *	kreads N		which legs the module was last told that it may read
 *	close N			N's last table is gone, and its log with it
 *	pushes			from now on all that the module is told comes out, not only bits
 *	show N			which regions, 0 to 15, slot 0 and the out-of-sync area have on disk
 *	pause N 0|1 | rate N KIB_S [TIME]	an administrator asks for it on N
 *	forge N REGION		a PROPOSE in its name, which it has not decided on
 *	poses N			its JOINs say that it has the module, whatever it has
 *	suspect N BITS		and that these of regions 0 to 7 go out of sync
 *	throttle N		what N goes by
 *	confirm N M		N is told that the old machine of node M is off
 *	waits N			why recovery waits according to N, and for which node
 *	notices N		from now on they come out: regions copied, of those out of sync
 *	wait MS			time passes; timers run
 *	flow			all of the above that is pending, until nothing is
 *	# ...			a comment
 *
 * LEGS is a mask, in which 1 is leg A and 2 is leg B. Tables have a single log, with the mask 4.
 * After "mirrored", A and B each have a log copy instead, and after "core" there is no log.
 * After "logapart", B is only a log copy, and the second data leg has the mask 4 and no log.
 * "core3" has a third data leg. In "move", B is the temporary leg of a linear LV.
 *
 * The harness completes the routine traffic of the leg states after each command, and it does not
 * come out: leg records, witness files, the module's dirty bits, LEG_ACK, LEG_COMMIT and TICK.
 * It also answers a core log's question for the stale marks as clvmd does.
 *
 *	legtraffic		from now on that traffic is pending like any other
 *	stale LEGS [OFFLINE]	LVM's metadata has these marks
 *	noclvmd			from now on only the script answers the question for them
 *	asks N			does N have that question?
 *	marked N LEGS		the answer to the one that "asks N" has seen last
 *	cut N LEGS		N's requests to these log copies fail
 *	error lag reach offline online N LEGS	the events of these names
 *	reach N LEGS COMPARE	and these need a comparison
 *	compared N FROM TO	regions of leg B, of which the first differs
 *	pin N [1|2 [FORCE]]	with 1, all witnesses answer, and with 2, they are waived; later
 *				tables get the layout given
 *	hold N [1]		a pin without a layout, as before a suspend; with 1, for the module
 *	witnessed N		its witness file is written
 *	pinned N | states N	the result of the pin; the legs according to N
 *	ksays N FAILED [JOINED] | kmarks N MARKS | klegs N	the module says, has, was told
 *	kticks N		the module asks for a TICK
 *	pvs N | pverror N PV	the legs lie on the PVs 5, 7, 11; another program's flush fails
 *	pvread N		its read of a PV ends; it fails if that leg is cut
 *	unrecord N LEGS		these copies lose their leg records
 *	snapshot N | restore N | copies N	the second log copy; does it equal the first?
 *	backup N | undo N	both log copies, while they are equal
 *	clock N SECONDS		its time of day, until it stops
 *
 * A command that ends in "..." drops what comes out. The first line may be "regions R"; 16 else.
 * What comes out is written as "N send TYPE ...", "N reply TYPE ERROR VALUES", "N write slot0 0",
 * "N own", "N prove M", and so on. Journal lines are left out. A reply ends in "late" when the
 * kernel has asked the same again since.
 */
#ifndef CM_TEST_TRACE_H
#define CM_TEST_TRACE_H

/* One test: "ok" when the whole script plays as written. Prints the first difference. */
void trace_play(const char *name, const char *script);

#endif
