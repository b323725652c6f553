# SPDX-License-Identifier: GPL-2.0-only
"""The faults. They add up until the round ends, or until a step lifts one."""
import asyncio

import disks
import rig
from cluster import DAEMONS
from healing import boot
from step import Table

FAULTS = Table()
fault = FAULTS.row


# ---- arrays and storage links

def pick_array(step):
    """Prefers the arrays that are in use."""
    return step.pick(*disks.ARRAYS, *(array for lv in step.walk.volumes for array in lv.arrays))


def paths(nodes, arrays):
    return [(node, array) for node in nodes for array in arrays]


async def break_paths(step, broken, state):
    walk = step.walk

    async def restore():
        walk.volumes.update()
        # doc/repair.md: a PV that was removed in its absence must not return with its label.
        for array in set(walk.cluster.lost_arrays()) - set(walk.volumes.metadata.arrays):
            disks.write(array, 0, bytes(2 * disks.BLOCK))
        await walk.cluster.set_paths(broken, 'ok')

    step.say(f'{state}: ' + ' '.join(f'n{node}:{array}' for node, array in broken))
    if state in ('failed', 'read-only'):
        walk.round.failed_arrays.update(array for _, array in broken)
    step.at_end(restore)
    await walk.cluster.set_paths(broken, state)


@fault(10, traits='storage')
async def array_fails(step):
    await break_paths(step, paths(rig.NODES, pick_array(step)), 'failed')


@fault(3, traits='storage')
async def array_refuses_writes(step):
    await break_paths(step, paths(rig.NODES, pick_array(step)), 'read-only')


@fault(2)
async def array_hangs(step):
    await break_paths(step, paths(step.pick(rig.NODES, [step.node]), pick_array(step)), 'hung')


@fault(1)
async def array_is_slow(step):
    await break_paths(step, paths(rig.NODES, pick_array(step)), 'slow')


@fault(1, traits='storage')
async def all_arrays_fail(step):
    await break_paths(step, paths(rig.NODES, disks.ARRAYS), 'failed')


@fault(4, traits='storage')
async def path_fails(step):
    await break_paths(step, paths([step.node], pick_array(step)), 'failed')


@fault(2, traits='storage')
async def all_paths_fail(step):
    await break_paths(step, paths([step.node], disks.ARRAYS), 'failed')


@fault(3, traits='storage')
async def storage_link_splits(step):
    arrays = step.random.sample(disks.ARRAYS, len(disks.ARRAYS))
    others = [node for node in rig.NODES if node != step.node]
    await break_paths(step, paths([step.node], arrays[:2]) + paths(others, arrays[2:]), 'failed')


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
    victim, signal = step.pick(*step.walk.running), step.pick('INT', 'KILL')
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
