# SPDX-License-Identifier: GPL-2.0-only
"""Defects that the walk must find. They happen only in a script (--script)."""
import disks
import rig
from step import Table

PLANTS = Table()
plant = PLANTS.row(0, on=lambda lv: lv.is_mirror)


async def overwrite(step, lv, legs):
    lv.is_quiet = True  # or a write could hide the damage
    await lv.drain()
    for leg in legs:
        array, offset, _ = next(step.walk.volumes.metadata.areas(leg))
        disks.write(array, offset + 9 * disks.BLOCK, disks.block_of(step.number))


@plant
async def corrupt_leg(step, lv):
    await overwrite(step, lv, lv.legs[1:])


@plant
async def corrupt_all_legs(step, lv):
    await overwrite(step, lv, lv.legs)


@plant
async def hang_writer(step, lv):
    await rig.must(step.node, 'pkill -STOP -x blockio')


@plant
async def hang_array(step, lv):
    await step.walk.cluster.set_paths([(1, lv.arrays[0])], 'hung')
    step.walk.bound_s = 15
