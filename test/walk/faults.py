# SPDX-License-Identifier: GPL-2.0-only
"""The faults. They add up until the round ends, or until a step lifts one."""
import asyncio
import json

import checks
import commands
import copies
import disks
import rig
from cluster import DAEMONS
from healing import boot
from step import Refused, Step, Table, must_succeed
from volumes import Volume

FAULTS = Table()
fault = FAULTS.row


# ---- arrays and storage links

def pick_array(step):
    """Prefers the arrays that are in use."""
    return step.pick(*disks.ARRAYS, *(array for lv in step.walk.volumes for array in lv.arrays))


def paths(nodes, *arrays):
    return [(node, array) for node in nodes for array in disks.with_siblings(*arrays)]


async def break_paths(step, broken, state):
    walk = step.walk

    async def restore():
        walk.volumes.update()
        # doc/repair.md: a PV that was removed in its absence must not return with its label.
        for array in set(walk.cluster.lost_arrays()) - set(walk.volumes.metadata.arrays):
            disks.write(array, 0, bytes(2 * disks.BLOCK))
        await walk.cluster.set_paths(broken, 'ok')

    step.say(f'{state}: ' + ' '.join(f'n{node}:{array}' for node, array in broken))
    gives_up = walk.deadline_s or rig.SAN  # a SAN's drivers have timeouts
    if state in ('failed', 'read-only', 'short') or state == 'hung' and gives_up:
        walk.round.failed_arrays.update(array for _, array in broken)
    step.at_end(restore)
    await walk.cluster.set_paths(broken, state)


@fault(10, traits='storage')
async def array_fails(step):
    await break_paths(step, paths(rig.NODES, pick_array(step)), 'failed')


@fault(3, when=lambda walk: rig.SAN != 'tgt', traits='storage')
async def array_refuses_writes(step):
    await break_paths(step, paths(rig.NODES, pick_array(step)), 'read-only')


@fault(2, when=lambda walk: not rig.SAN, traits='storage short')
async def array_shrinks(step):
    await break_paths(step, paths(rig.NODES, pick_array(step)), 'short')


@fault(2, when=lambda walk: not walk.deadline_s, traits='storage' if rig.SAN else '')
async def array_hangs(step):
    await break_paths(step, paths(step.pick(rig.NODES, [step.node]), pick_array(step)), 'hung')


@fault(80, when=lambda walk: walk.deadline_s, traits='storage')
async def array_stalls(step: Step) -> None:
    """After a single fault, the mirrors that can do without the array must go on."""
    walk, array = step.walk, pick_array(step)
    is_alone = walk.round.fault_count == 1 and not walk.running
    mirrors = [lv for lv in walk.volumes if is_alone and lv.is_writable and
               await can_lose(lv, array)]
    await break_paths(step, paths(step.pick(rig.NODES, [step.node]), array), 'hung')
    await asyncio.sleep(step.pick(0.3, 1, 2) * walk.deadline_s)
    for lv in mirrors:
        step.say(f'{lv} must go on')
        await lv.drain()


@fault(1, when=lambda walk: rig.SAN != 'tgt')
async def array_is_slow(step):
    await break_paths(step, paths(rig.NODES, pick_array(step)), 'slow')


@fault(1, traits='storage')
async def all_arrays_fail(step):
    await break_paths(step, paths(rig.NODES, *disks.ARRAYS), 'failed')


@fault(4, traits='storage')
async def path_fails(step):
    await break_paths(step, paths([step.node], pick_array(step)), 'failed')


@fault(2, traits='storage')
async def all_paths_fail(step):
    await break_paths(step, paths([step.node], *disks.ARRAYS), 'failed')


@fault(3, traits='storage')
async def storage_link_splits(step):
    arrays = disks.sample_apart(step.random, disks.ARRAYS, len(disks.ARRAYS))
    others = [node for node in rig.NODES if node != step.node]
    await break_paths(step, paths([step.node], *arrays[:2]) + paths(others, *arrays[2:]),
                      'failed')


# ---- wrong copies

def is_first_fault(walk) -> bool:
    return 'fault' not in walk.round.traits and not walk.round.has_faults


async def writes(lv: Volume, limit_s: float) -> bool:
    """Whether a write that needs a new dirty bit succeeds."""
    task = lv.walk.spawn(lv.writers[min(lv.writers)].write(0, 1))
    lv.in_flight.add(0)
    task.add_done_callback(lambda _: lv.in_flight.discard(0))
    await asyncio.wait([task], timeout=limit_s)
    return task.done() and task.result()


@fault(12, when=lambda walk: rig.SAN and is_first_fault(walk))
async def controller_fails(step: Step) -> None:
    """The array counts as working, so no I/O may fail."""
    walk, array, controller = step.walk, pick_array(step)[0], step.pick(1, 1, 2)
    await await_idle(step)
    mirrors = [lv for lv in walk.volumes if await can_lose(lv, array)]
    step.say(f'controller {controller} of {array}')
    await rig.host(f'san_controller_fail {array} {controller}')
    await rig.host(f'san_paths_wait {array} 1')
    await rig.each(lambda lv: lv.drain(), walk.volumes)
    for lv in mirrors:
        if not await can_lose(lv, array):
            raise rig.Failure(f'a controller failover has cost {lv} a leg')
    await rig.host(f'san_controller_return {array} {controller} && san_paths_wait {array} 2')


@fault(8, when=is_first_fault, traits='storage')
async def array_fails_as_predicted(step):
    walk, array = step.walk, pick_array(step)
    await walk.await_commands()
    mirrors = [lv for lv in walk.volumes if lv.is_mirror and lv.writers and lv.is_writable and
               not lv.is_busy and not lv.is_plain and not lv.has_tag('cmirror_move')]
    for lv in mirrors:
        lv.is_quiet = True
        await lv.drain()
    await asyncio.sleep(12)  # the view follows the metadata, and the dirty bits are cleared
    pvs = map(disks.path, set(disks.with_siblings(array)) & set(walk.volumes.metadata.arrays))
    status, text = await rig.on(step.node, f'cmirrorctl what-if --json {" ".join(pvs) or array}')
    await break_paths(step, paths(rig.NODES, array), 'failed')
    answer = json.loads(text) if status in (0, 3) else {'doubts': [text]}
    said = {} if answer['doubts'] else {lv['name']: lv for lv in answer['lvs']}

    async def compare(lv):
        cause = said[str(lv)]['cause']
        step.say(f'predicted: {lv} {said[str(lv)]["outcome"]}')
        # A copy may have ended meanwhile, and the first block may lie on another array.
        if cause in (None, 'no-log') and await writes(lv, 15 if cause else 120) == bool(cause):
            raise rig.Failure(f'what-if {array} was wrong: {said[str(lv)]}')

    await rig.each(compare, mirrors if said else [])
    for lv in mirrors:
        lv.is_quiet = False


def is_redundant(lv: Volume) -> bool:
    return bool(lv.is_mirror and lv.log == 'mirrored' and lv.writers and not lv.snapshots and
                not lv.is_plain and not lv.is_nosync and not lv.has_tag('cmirror_move'))


async def mirror_status(lv: Volume) -> dict:
    text = await rig.must(min(lv.writers), f'cmirrorctl status --json {lv}')
    return json.loads(text)['mirrors'][0]


async def can_lose(lv: Volume, array: str) -> bool:
    """Whether the other arrays hold all data of the LV."""
    metadata, lost = lv.walk.volumes.metadata, set(disks.with_siblings(array))
    lost_legs = [leg for leg in lv.legs if lost & set(metadata.arrays_of(leg))]
    if not is_redundant(lv) or len(lost_legs) > 1:
        return False
    status = await mirror_status(lv)
    return (status['health'] == 'in-sync' and not status['resync']['paused'] and
            all(leg['state'] == 'current' for leg in status['legs']))


async def await_idle(step: Step) -> None:
    """For faults that destroy a copy: a command in progress could make it the only one."""
    await step.walk.await_commands(60)
    step.walk.volumes.update()
    if step.walk.running or any(lv.is_busy for lv in step.walk.volumes):
        raise Refused('a command is in progress')


@fault(5, when=lambda walk: 'clone' not in walk.round.traits, traits='storage clone')
async def clone_replaces_path(step: Step) -> None:
    walk, array = step.walk, pick_array(step)
    snapshot = walk.lun_snapshots.of_any_age(array, step.number, step.random)
    snapshot.write_to(copies.CLONE)
    before = copies.contents(copies.CLONE)

    async def hide() -> None:
        text = f'! dmsetup info {copies.CLONE} || dmsetup remove --noudevsync {copies.CLONE}'
        for _ in range(10):  # a scan opens it briefly
            if step.node not in walk.cluster.nodes or not (await rig.on(step.node, text))[0]:
                break
            await asyncio.sleep(1)
        else:  # a scan can also hang on another array
            if await rig.must(step.node, f'ls /sys/block/$(basename $(realpath '
                                         f'{disks.path(copies.CLONE)}))/holders'):
                raise rig.Failure(f'n{step.node} has mapped the clone of {array}')
            step.at_end(hide)
        if copies.contents(copies.CLONE) != before:
            raise rig.Failure(f'n{step.node} has written to the clone of {array}')

    step.say(f'n{step.node} sees {array} as it was at step {snapshot.step}')
    step.at_end(hide)
    await walk.cluster.show_disk(step.node, copies.CLONE)
    await asyncio.sleep(step.pick(0, 3))
    await break_paths(step, paths([step.node], array), 'failed')


async def pick_spare_array(step: Step) -> tuple[str, list[Volume]]:
    """An array whose contents may be lost, and the LVs on it."""
    metadata = step.walk.volumes.metadata
    for array in step.random.sample(metadata.arrays, len(metadata.arrays)):
        names = {name.split('_')[0] for name in metadata.lvs if array in metadata.arrays_of(name)}
        users = [lv for lv in step.walk.volumes if lv.name in names]
        if users and all([await can_lose(lv, array) for lv in users]):
            return array, users
    raise Refused('every array holds the only copy of something')


async def fail_noticeably(step: Step, array: str, users: list[Volume]) -> None:
    """No node can notice a new LUN below an active mirror without an outage."""
    await break_paths(step, paths(rig.NODES, array), 'failed')
    await step.walk.cluster.await_errors(array)
    for lv in users:
        while (await mirror_status(lv))['health'] == 'in-sync' and lv.is_writable:
            await asyncio.sleep(1)


@fault(15, when=is_first_fault, traits='storage')
async def array_is_restored(step: Step) -> None:
    await await_idle(step)
    array, users = await pick_spare_array(step)
    snapshot = step.walk.lun_snapshots.of_any_age(array, step.number, step.random)
    await asyncio.sleep(step.pick(0, 2, 12, 45))  # dirty bits last up to 45 s
    await fail_noticeably(step, array, users)
    step.say(f'{array} is restored to step {snapshot.step}')
    snapshot.write_to(array)


@fault(10, when=is_first_fault, traits='storage copy')
async def idle_array_is_restored(step: Step) -> None:
    await await_idle(step)
    array, users = await pick_spare_array(step)
    snapshot = step.walk.lun_snapshots.of_any_age(array, step.number, step.random)
    step.hold(users)
    await asyncio.sleep(2)  # for writes that the snapshot lacks
    for lv in users:
        await commands.deactivate(step, lv)
    step.say(f'{array} is restored to step {snapshot.step}')
    step.walk.round.failed_arrays.add(array)
    snapshot.write_to(array)
    with must_succeed():
        for lv in users:
            await commands.activate(step, lv)


def has_only_shared_lvs(walk) -> bool:
    return is_first_fault(walk) and not any(lv.is_exclusive for lv in walk.volumes)


@fault(6, when=has_only_shared_lvs, traits='storage copy repair')
async def array_returns_empty(step: Step) -> None:
    await await_idle(step)
    array, users = await pick_spare_array(step)
    await fail_noticeably(step, array, users)
    step.walk.stamp_extents(array)
    disks.write(array, 0, bytes(disks.EXTENT))
    await step.walk.round.lift_one(step.random)
    with must_succeed():
        await step.run(f'cmirrorctl replace vg missing {disks.path(array)}')


@fault(4, traits='storage')
async def outage_is_not_recorded(step: Step) -> None:
    async def remount(mode: str) -> None:
        text = f'mount -o remount,bind,{mode} /var/lib/cmirror'
        while step.node in step.walk.cluster.nodes and (await rig.on(step.node, text))[0]:
            await asyncio.sleep(0.2)  # a file is open for writing

    step.say(f'/var/lib/cmirror is read-only on n{step.node}')
    step.at_end(lambda: remount('rw'))
    await remount('ro')
    await array_fails(step)


async def repair_by_name(step: Step, lv: Volume, array: str) -> None:
    verb = step.pick('check --repair', 'scrub start --wait --repair', 'resync start --yes')
    with must_succeed():
        await step.run(f'cmirrorctl {verb} --from {disks.path(array)} {lv}', min(lv.writers))
    while (await mirror_status(lv))['health'] != 'in-sync':
        await asyncio.sleep(1)
    await checks.check_contents(step.walk, lv)


@fault(10, when=is_first_fault, traits='copy')
async def leg_is_damaged(step: Step) -> None:
    """Nothing reads the LV until the repair, because a read could return the damage."""
    await await_idle(step)
    metadata = step.walk.volumes.metadata
    choices = [(lv, array) for lv in step.walk.volumes for array in lv.arrays
               if await can_lose(lv, array)]
    if not choices:
        raise Refused('no mirror is in sync')
    lv, good = step.pick(*choices)
    await checks.check_contents(step.walk, lv)  # the image now knows every block
    lv.is_quiet = True
    others = [leg for leg in lv.legs if good not in metadata.arrays_of(leg)]
    for leg in step.random.sample(others, step.random.randint(1, len(others))):
        array, offset, size = step.pick(*metadata.areas(leg))
        step.say(f'a block of {leg} is overwritten')
        disks.write(array, offset + step.random.randrange(0, size, disks.BLOCK),
                    disks.block_of(step.number))
    await repair_by_name(step, lv, good)


# ---- daemons and commands

async def kill_daemon(step):
    """Returns a coroutine function that restarts it."""
    node, daemon = step.node, step.pick(*DAEMONS)
    pidfile = f'/run/{daemon}.pid'

    async def restart():
        text = f'test -e {pidfile}.killed || exit 0; {daemon} && rm {pidfile}.killed'
        while (await rig.on(node, text))[0] not in (0, rig.NODE_DIED):
            if (await rig.on(node, 'pidof corosync'))[0]:  # the node is about to be fenced
                await rig.host(f'crash {node} || :')
            await asyncio.sleep(1)

    step.say(f'{daemon} on n{node}')
    await rig.on(node, f'test -e {pidfile}.killed || kill -KILL $(< {pidfile}); > {pidfile}.killed')
    return restart


@fault(7, traits='daemon')
async def daemon_restarts(step):
    await (await kill_daemon(step))()


@fault(3, traits='daemon')
async def daemon_stays_down(step):
    step.walk.round.may_die.add(step.node)  # after daemon_return_timeout
    step.at_end(await kill_daemon(step))


@fault(4, when=lambda walk: walk.running, traits='daemon')
async def command_is_killed(step):
    victim, signal = step.pick(*step.walk.running), step.pick('INT', 'KILL', 'KILL', 'HUP', 'PIPE')
    text = ' '.join(victim.text.removeprefix('lvm ').split())
    step.say(f'SIG{signal} for step {victim.number}')
    await rig.on(victim.node, f'pkill -{signal} -xf "(lvm )?{text}"')


# ---- nodes and the network

def is_complete(walk):
    """After a second loss, the DLM may fence any node at any time, even during its boot."""
    return len(walk.cluster.nodes) == len(rig.NODES) and 'node' not in walk.round.traits


def doom(step, nodes):
    step.say(' '.join(f'n{node}' for node in nodes))
    step.walk.round.may_die.update(nodes)


async def crash(step, nodes):
    doom(step, nodes)
    await rig.each(lambda node: rig.host(f'crash {node}'), nodes)


def await_fencing(step):
    step.at_end(lambda: rig.host(f'wait_for 60 fencing fenced {step.node} && heal'))


@fault(2, when=is_complete)
async def network_stutters(step):
    await rig.host(f'cut {step.node}; sleep 2; heal')


@fault(1, when=is_complete)
async def node_freezes(step):
    await rig.host(f'pause {step.node}; sleep 2; resume {step.node}')


@fault(0.9, when=is_complete, traits='node')
async def node_crashes(step):
    await crash(step, [step.node])


@fault(8, when=lambda walk: is_complete(walk) and is_first_fault(walk), traits='node')
async def node_stays_down(step: Step) -> None:
    """The others then have to work as usual, until the next fault."""
    await await_idle(step)
    await crash(step, [step.node])
    await rig.host(f'wait_for 60 fencing fenced {step.node}')
    await rig.must(step.walk.cluster.nodes[0], 'vgs vg')  # waits for the recovery of the locks
    await rig.each(lambda lv: lv.drain(), step.walk.volumes)
    step.walk.round.is_calm = True


@fault(0.6, when=is_complete, traits='node storage')
async def site_fails(step):
    await asyncio.gather(node_crashes(step), array_fails(step))


@fault(0.3, when=is_complete, traits='node')
async def quorum_is_lost(step):
    await crash(step, [node for node in rig.NODES if node != step.node])


@fault(0.6, when=is_complete, traits='node')
async def power_fails(step):
    await crash(step, rig.NODES)


@fault(0.6, when=is_complete, traits='node')
async def node_is_isolated(step):
    doom(step, [step.node])
    await_fencing(step)
    await rig.host(f'cut {step.node}')


@fault(0.2, when=is_complete, traits='node')
async def network_fails(step):
    """No side has quorum. When they meet again, all nodes but one must stop."""
    async def reconnect():
        await asyncio.sleep(rig.MEMBERSHIP_S)
        await rig.host('heal')
        while len(step.walk.cluster.nodes) > 1:
            await asyncio.sleep(1)

    doom(step, rig.NODES)
    step.at_end(reconnect)
    await rig.host('partition 1 2 3')


@fault(0.3, when=is_complete, traits='node')
async def corosync_dies(step):
    doom(step, [step.node])
    await_fencing(step)
    await rig.on(step.node, 'pkill -KILL -x corosync')


def can_boot(walk):
    faults = [step.row.name for step, _ in walk.round.lifts]
    return len(walk.cluster.dead) == 1 and faults in (['array_fails'], ['site_fails'])


@fault(40, when=can_boot)
async def node_boots_degraded(step):
    await boot(step.walk)


# ---- time

@fault(8, when=lambda walk: walk.round.lifts)
async def fault_ends(step):
    await step.walk.round.lift_one(step.random)


@fault(1.5, when=lambda walk: walk.round.lifts)
async def fault_lasts(step):
    """Outlasts the alarm for hung I/O, and the default repair_delay."""
    await asyncio.sleep(35)
