# SPDX-License-Identifier: GPL-2.0-only
"""The end of a round: the faults are lifted, and the cluster has to heal by itself.

The only commands are those of FOLLOW_UPS. They end what the administrator has begun, and dispose of
what the manual declares lost. None of them repairs, refreshes or resynchronizes a healthy LV.
"""
import asyncio
import json
import re
import time

import checks
import rig
from disks import path
from rig import Failure


class Unhealed(Exception):
    """The reason to keep waiting."""


def entries(status, key, volume):
    return [entry for entry in status[key] if entry.get('name', entry.get('lv')) == str(volume)]


async def end_maintenance(volume, status):
    for alarm in entries(status, 'alarms', volume):
        if alarm['kind'] == 'inactive-stale' and 'offline' in str(alarm) and \
                'offline' in volume.walk.round.traits:
            return f'cmirrorctl leg online {",".join(map(path, volume.arrays))}'
    for mirror in entries(status, 'mirrors', volume):
        for leg in mirror['legs'] + mirror['log']['copies']:
            if leg['state'] == 'offline' and 'offline' in volume.walk.round.traits:
                return f'cmirrorctl leg online {leg["disks"]} {volume}'
        if mirror['resync']['paused']:
            return f'cmirrorctl resync resume {volume}'
        if mirror['resync']['limit_bytes_per_second']:
            return f'cmirrorctl resync rate unlimited {volume}'


async def accept_repair(volume, status):
    if volume.has_tag('cmirror_legs_wanted_') and volume.walk.round.failed_arrays:
        return f'cmirrorctl dismiss {volume}'


async def remove_lost_snapshot(volume, status):
    for snapshot in entries(status, 'snapshots', volume):
        if snapshot['health'] in ('invalid', 'filling') and volume.may_fail(status['node']):
            await volume.close()
            volume.may_vanish, volume.is_merging = True, False
            return f'lvremove -y {volume}'


async def finish_interrupted_command(volume, status):
    if volume.has_tag('cmirror_new') and any(volume.image.blocks):
        return f'lvchange -y --resync {volume}'
    if volume.has_tag('cmirror_new'):
        volume.may_vanish = True
        return f'lvremove -y {volume}'
    # clvmd finishes a merge by itself, unless plain LVM runs the origin.
    if (volume.name in volume.walk.volumes.metadata.merging and
            volume.walk.round.traits & {'plain'}):
        return f'lvchange -asy {volume.origin}'


FOLLOW_UPS = (end_maintenance, accept_repair, remove_lost_snapshot, finish_interrupted_command)


async def follow_up(walk, node, status, rules):
    for volume in walk.volumes:
        for rule in rules:
            text = volume in walk.volumes and await rule(volume, status)
            if text:
                code, output = await rig.on(node, text)
                rig.say(f'{rule.__name__}: n{node}# {text}\n{output if code else ""}')
                walk.volumes.update()


async def ask(node, text):
    code, output = await rig.on(node, text)
    if code:
        raise Unhealed(f'n{node}# {text}\n{output}')
    return output


def require_clean_metadata(walk):
    metadata = walk.volumes.metadata
    if metadata.missing:
        raise Unhealed(f'PVs are flagged as missing: {metadata.missing}')
    for name in set(metadata.visible) - {volume.name for volume in walk.volumes}:
        raise Unhealed(f'vg/{name} is left over')
    for name in metadata.merging:
        raise Unhealed(f'vg/{name} is merging')
    for array in metadata.arrays:
        copy = metadata.copies.get(array)
        if copy and copy['seqno'] == metadata.vg['seqno'] and copy != metadata.vg:
            raise Unhealed(f'the metadata has forked at number {copy["seqno"]}')
    for volume in walk.volumes:
        if (volume.has_tag(('cmirror_stale', 'cmirror_skip')) or
                volume.writers and volume.has_tag('cmirror_move')):
            raise Unhealed(f'{volume} has the tags {volume.tags}')


def expected_warnings(walk):
    """Of states that the administrator has asked for."""
    for volume in walk.volumes:
        if volume.is_plain:
            yield f'{volume}: plain LVM runs'
        if walk.deadline_s and volume.is_mirror and volume.log == 'core':
            yield f"{volume}: the VG's I/O deadline does not apply: it has a core log"


async def require_healthy_node(walk, node):
    code, output = await rig.on(node, 'cmirrorctl health')
    findings = [line for line in output.splitlines() if line.startswith(('CRITICAL', 'WARNING'))]
    expected = list(expected_warnings(walk))
    if code and not all(any(text in line for text in expected) for line in findings or [output]):
        raise Unhealed(f'n{node}# cmirrorctl health\n{output}')
    names = {volume.name for volume in walk.volumes}
    devices = await ask(node, 'dmsetup info -c --noheadings -o name,suspended')
    for name, state in re.findall(r'(\S+):(\S+)', devices):
        if state != 'Active':
            raise Unhealed(f'{name} is suspended on n{node}')
        if name.startswith('vg-') and name.split('-')[1].split('_')[0] not in names:
            raise Unhealed(f'the device {name} is left over on n{node}')


async def require_running(walk, volume):
    await volume.open()
    for node in volume.must_run_on - set(volume.writers):
        raise Unhealed(f'{volume} is not active on n{node}')
    if volume.is_mirror and len(volume.writers) == 1:  # health knows no sync state of plain LVM
        text = f'lvs --noheadings -o copy_percent {volume}'
        if '100.00' not in await ask(min(volume.writers), text):
            raise Unhealed(f'{volume} is not in sync')


async def require_healed(walk, node):
    walk.volumes.update()
    running = list(walk.running)
    # A command can be waiting for a resync that the walk has paused.
    await follow_up(walk, node, json.loads(await ask(node, 'cmirrorctl status --json')),
                    [end_maintenance] if running else FOLLOW_UPS)
    for step in running:
        raise Unhealed(f'step {step.number} hangs: {step.text or step.row.name}')
    require_clean_metadata(walk)
    for other in rig.NODES:
        await require_healthy_node(walk, other)
    # An interrupted change holds the VG lock until its outcome is on disk.
    seqno = walk.volumes.metadata.vg['seqno']
    await ask(node, 'vgs vg')
    walk.volumes.update()
    if walk.volumes.metadata.vg['seqno'] != seqno:
        raise Unhealed('the metadata keeps changing')
    for volume in walk.volumes:
        await require_running(walk, volume)
    require_clean_metadata(walk)


async def boot(walk):
    nodes = set(await walk.cluster.boot())
    for volume in walk.volumes:
        head = volume.family[0]
        if not head.is_mirror or head.is_exclusive or head.is_busy:  # no autoactivation
            volume.must_run_on -= nodes


async def heal(walk, random):
    start, reason = time.monotonic(), 'the faults cannot be lifted'
    try:
        async with asyncio.timeout(walk.bound_s) as timeout:
            while walk.round.lifts:
                await walk.round.lift_one(random)
            while True:
                if walk.cluster.dead:
                    reason = 'the boot hangs'
                    timeout.reschedule(time.monotonic() + 2 * walk.bound_s)
                    await boot(walk)
                    timeout.reschedule(time.monotonic() + walk.bound_s)
                try:
                    await require_healed(walk, random.choice(rig.NODES))
                    break
                except Unhealed as unhealed:
                    reason = str(unhealed)
                    walk.trace(f'waiting: {reason}')
                await asyncio.sleep(min(4, 0.5 + (time.monotonic() - start) / 8))
            reason = 'I/O hangs'
            await rig.each(lambda volume: volume.drain(), walk.volumes)
            walk.volumes.end_round()
            walk.round.failed_arrays.clear()
            await rig.each(lambda volume: checks.check_contents(walk, volume), walk.volumes)
    except TimeoutError:
        raise Failure(f'not healed after {walk.bound_s} s; last seen: {reason}') from None
    rig.say(f'healed and verified after {time.monotonic() - start:.0f} s')
