# SPDX-License-Identifier: GPL-2.0-only
"""What must hold at all times, and what must hold once the cluster has healed."""
import asyncio
import time

import rig
from load import COUNT_MAX
from rig import Failure

HANG_S = 25  # clvmd promises its alarm after 10 s


async def is_health_ok(node, volume):
    return (await rig.on(node, f'cmirrorctl health {volume}'))[0] == 0


async def watch(walk):
    """Runs beside the whole walk."""
    while True:
        await asyncio.sleep(3)
        for node in set(walk.cluster.dead) - walk.round.may_die:
            raise Failure(f'n{node} has died or was fenced without a cause')
        for volume in walk.volumes:
            if (volume.is_mirror or volume.origin) and not volume.family[0].is_plain:
                await check_hang_is_reported(walk, volume)


async def check_hang_is_reported(walk, volume):
    """Hung I/O is reported locally, so the node that causes the hang may be the one to tell."""
    limit_s = HANG_S + (rig.MEMBERSHIP_S if 'node' in walk.round.traits else 0)
    for writer in list(volume.writers.values()):
        since = writer.waits_since
        if not since or time.monotonic() - since < limit_s:
            continue
        for _ in range(2):  # the cause may have just ended
            for node in list(volume.writers):
                if not await is_health_ok(node, volume.family[0]):
                    return
            await asyncio.sleep(3)
        if writer.waits_since == since:
            raise Failure(f'health is OK while I/O to {writer} hangs')


def differences(walk, volume):
    """Returns the settled blocks in which the legs differ, with what they hold."""
    legs = [leg for leg in volume.legs if not leg.endswith('_move')]
    rows = enumerate(zip(*map(walk.volumes.metadata.stamps, legs)))
    return {(block, stamps) for block, stamps in rows
            if len(set(stamps)) > 1 and volume.image.is_settled(block)}


async def check_differences_are_reported(walk):
    walk.volumes.update()
    for volume in walk.volumes:
        if not volume.is_mirror or volume.is_busy or not volume.writers:
            continue
        before = differences(walk, volume)
        node = sorted(volume.writers)[walk.tally.steps % len(volume.writers)]
        if before and await is_health_ok(node, volume):
            walk.volumes.update()
            lasting = sorted(before & differences(walk, volume))
            if lasting:
                raise Failure(f'health is OK on n{node} while the legs of {volume} differ in '
                              f'{len(lasting)} blocks: {lasting[:5]}')


async def check_device(writer):
    """Reads the whole LV. The first node to do so decides the outcome of interrupted writes."""
    image = writer.volume.image
    size = await writer.request('s')
    if size != [len(image.blocks)]:
        raise Failure(f'{writer} has {size} blocks, not {len(image.blocks)}')
    for first in range(0, len(image.blocks), COUNT_MAX):
        for block, stamp in enumerate(await writer.read(first, COUNT_MAX) or (), first):
            image.settle(block, stamp)


async def fill(volume):
    """The legs of a --nosync mirror may differ until they are written."""
    writer = volume.writers[min(volume.writers)]
    for first in range(0, len(volume.image.blocks), COUNT_MAX):
        await writer.read(first, COUNT_MAX)
        await writer.write(first, COUNT_MAX)
    volume.is_nosync = False


async def check_contents(walk, volume):
    """Compares every node's view, and every leg on disk, with the image."""
    volume.is_quiet = True
    await volume.drain()
    if volume.is_nosync and volume.writers:
        await fill(volume)
    await rig.each(check_device, volume.writers.values())
    # An inactive mirror may have been stopped during a resync.
    if not volume.origin and (volume.writers or not volume.is_mirror):
        for leg in volume.legs:
            volume.image.verify(f'{leg} on disk', 0, walk.volumes.metadata.stamps(leg))
    volume.is_quiet = False
