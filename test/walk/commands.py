# SPDX-License-Identifier: GPL-2.0-only
"""The administrator's commands. Each tells the oracle what may happen before it runs."""
import disks
import rig
from disks import path
from step import Table
from volumes import EXTENT_BLOCKS

COMMANDS = Table()
command = COMMANDS.row
LVS_MAX = 3
EXTENTS_MAX = 5


def is_lv(lv):
    return not lv.origin


def is_snapshot(lv):
    return bool(lv.origin)


def is_mirror(lv):
    return lv.is_mirror


def is_active_mirror(lv):
    return lv.is_mirror and lv.writers and not lv.is_plain


def is_lone_mirror(lv):
    return lv.is_mirror and not lv.snapshots


def is_linear(lv):
    return is_lv(lv) and not lv.is_mirror


def has_room(walk):
    return sum(map(is_lv, walk.volumes)) < LVS_MAX


def is_idle(walk):
    return not any(lv.is_busy for lv in walk.volumes)


def unused_arrays(walk):
    metadata = walk.volumes.metadata
    return sorted(set(metadata.arrays).difference(*map(metadata.arrays_of, metadata.lvs)))


def move_to_user(step, lv):
    """For commands that need the LV active on their node."""
    step.node = step.pick(*sorted(lv.writers) or [step.node])


async def close(lv, nodes=rig.NODES):
    await rig.each(lambda member: member.close(nodes), lv.family)


def activated(lv, nodes):
    for member in lv.family:
        member.must_run_on |= set(nodes)


# ---- creation and removal

async def create_mirror(step, options, legs=2):
    lv, arrays = step.new_volume(), step.walk.volumes.metadata.arrays
    lv.is_nosync = '--nosync' in options
    lv.is_exclusive = '-aey' in options
    # A further PV gets a separate log copy.
    pvs = ' '.join(map(path, disks.sample_apart(step.random, arrays, legs + step.pick(0, 0, 1))))
    await step.run(f'lvcreate -y --type mirror -m{legs - 1} -l{step.pick(1, 2, 3)} '
                   f'-R{step.pick(16, 64, 512)}k {options} -n {lv.name} vg {pvs}')
    step.expect(lv.uuid and len(lv.legs) == legs and not lv.is_read_only)
    if step.walk.round.is_calm and '--mirrorlog' not in options:
        step.expect(lv.log == 'mirrored')
    activated(lv, [step.node] if lv.is_exclusive else step.walk.cluster.nodes)


@command(12, when=has_room, traits='copy')
async def create(step):
    options = step.pick('', '', '', '', '--nosync', '--mirrorlog disk', '--mirrorlog core')
    await create_mirror(step, options, step.pick(2, 2, 2, 3))


@command(3, when=has_room, traits='copy')
async def create_exclusive(step):
    await create_mirror(step, '-aey')


@command(1, when=has_room)
async def create_linear(step):
    lv = step.new_volume()
    await step.run(f'lvcreate -y -asy -l2 -n {lv.name} vg')
    await activate(step, lv)


@command(4, on=is_lv, when=lambda walk: not has_room(walk))
async def remove(step, lv):
    await (close(lv) if lv.is_mirror else deactivate(step, lv))
    for member in lv.family:
        member.may_vanish = True
    await step.run(f'lvremove -y {lv}')
    step.expect(lv not in step.walk.volumes)


# ---- activation

@command(15, on=lambda lv: is_lv(lv) and len(lv.writers) < len(lv.walk.cluster.nodes))
async def activate(step, lv):
    nodes = step.walk.cluster.nodes
    if lv.is_exclusive:
        move_to_user(step, lv)
    await step.run(f'lvchange -asy {lv}')
    lv.is_exclusive = lv.is_plain = False
    if not lv.is_mirror:
        for node in sorted(set(nodes) - {step.node}):
            await step.run(f'lvchange -asy {lv}', node)
    activated(lv, nodes)


@command(1.5, on=lambda lv: is_lv(lv) and lv.writers)
async def deactivate(step, lv):
    if lv.is_exclusive:
        move_to_user(step, lv)
    await close(lv)
    for node in [step.node] if lv.is_mirror else step.walk.cluster.nodes:
        await step.run(f'lvchange -an {lv}', node)
    lv.is_exclusive = lv.is_plain = False


@command(2, on=lambda lv: is_lv(lv) and len(lv.writers) > 1)
async def deactivate_here(step, lv):
    await close(lv, [step.node])
    await step.run(f'lvchange -aln {lv}')


@command(3, on=lambda lv: lv.is_mirror and len(lv.writers) < 3 and not lv.is_exclusive)
async def activate_here(step, lv):
    await step.run(f'lvchange -aly {lv}')
    activated(lv, [step.node])


@command(6, on=lambda lv: lv.is_mirror and lv.log == 'mirrored' and not lv.writers,
         when=lambda walk: not walk.round.has_faults, traits='copy')
async def force_activate(step, lv):
    array = step.walk.volumes.metadata.arrays_of(lv.legs[0])[0]
    await step.run(f'cmirrorctl force-activate --yes {lv} {path(array)}')
    activated(lv, [step.node])


async def make_exclusive(step, lv, prefix=''):
    await close(lv, rig.NODES if prefix and lv.snapshots else set(rig.NODES) - {step.node})
    lv.is_exclusive = True
    await step.run(f'{prefix}lvchange -aey {lv}')
    activated(lv, [step.node])


@command(4, on=is_mirror)
async def exclusive(step, lv):
    if lv.is_exclusive:
        move_to_user(step, lv)
    await make_exclusive(step, lv)


@command(0.7, on=is_mirror, traits='plain')
async def hand_over(step, lv):
    lv.is_plain = True
    await make_exclusive(step, lv, 'env CMIRROR_EXCLUSIVE=plain ')


@command(0.5, when=is_idle)
async def restart_vg(step):
    step.hold(step.walk.volumes)
    await rig.each(close, step.held)
    for action in ('-an', '-asy'):
        for node in step.walk.cluster.nodes:
            await step.run(f'vgchange {action} vg', node)
    for lv in step.held:
        lv.is_exclusive = lv.is_plain = False
        activated(lv, step.walk.cluster.nodes)


@command(3, on=is_mirror)
async def refresh(step, lv):
    await step.run(step.pick(f'lvchange --refresh {lv}', 'vgchange --refresh vg'))


# ---- size and attributes

@command(4, on=lambda lv: lv.is_mirror and lv.extents < EXTENTS_MAX)
async def extend(step, lv):
    extents = lv.extents + 1
    for copy in lv.snapshots:  # a store that no longer holds the whole origin can fill up
        copy.may_be_lost |= copy.extents <= extents
    await step.run(f'{step.pick("lvextend", "lvresize")} -l{extents} {lv}')
    step.expect(lv.extents == extents)


@command(4, on=lambda lv: is_lone_mirror(lv) and lv.extents > 1)
async def reduce(step, lv):
    extents = lv.extents - 1
    lv.usable_blocks = extents * EXTENT_BLOCKS
    await lv.drain()
    await step.run(f'{step.pick("lvreduce", "lvresize")} -f -l{extents} {lv}')
    step.expect(lv.extents == extents)


@command(3, on=lambda lv: lv.is_mirror or len(lv.family) > 1)
async def rename(step, lv):
    await step.run(f'lvrename {lv} lv{step.number}')
    step.expect(lv.name == f'lv{step.number}')


@command(1, on=lambda lv: is_lone_mirror(lv) and lv.is_writable and not lv.is_nosync)
async def make_read_only(step, lv):
    lv.is_writable = False
    await lv.drain()
    await step.run(f'lvchange -pr {lv}')
    step.expect(lv.is_read_only)


@command(15, on=lambda lv: lv.is_mirror and lv.is_read_only)
async def make_writable(step, lv):
    await step.run(f'lvchange -prw {lv}')
    step.expect(not lv.is_read_only)


@command(1, on=is_mirror)
async def readahead(step, lv):
    await step.run(f'lvchange -r {512 if lv.fields.get("read_ahead") == 256 else 256} {lv}')


@command(2, on=is_lv)
async def tag(step, lv):
    had_tag = lv.has_tag('walk')
    await step.run(f'lvchange --{"del" if had_tag else "add"}tag walk {lv}')
    step.expect(lv.has_tag('walk') != had_tag)


@command(2, on=is_active_mirror)
async def writemostly(step, lv):
    await step.run(f'lvchange --writemostly {path(step.pick(*lv.arrays))}:t {lv}')


@command(1, on=is_active_mirror)
async def monitor(step, lv):
    await step.run(f'lvchange --monitor {step.pick("y", "n")} {lv}')


# ---- legs and logs

@command(3, on=lambda lv: lv.is_mirror and len(lv.legs) < 3 and not lv.is_plain, traits='copy')
async def add_leg(step, lv):
    legs = len(lv.legs) + 1
    await step.run(f'lvconvert -y -b --type mirror -m{legs - 1} {lv}')
    step.expect(len(lv.legs) == legs)


@command(3, on=lambda lv: len(lv.legs) == 2 and lv.is_plain, traits='copy stacked')
async def add_leg_by_lvm(step, lv):
    await add_leg(step, lv)


@command(12, on=is_linear, traits='copy')
async def make_mirror(step, lv):
    await add_leg(step, lv)


@command(5, on=lambda lv: len(lv.legs) > 2)
async def remove_leg(step, lv):
    legs = len(lv.legs) - 1
    await step.run(f'lvconvert -y -m{legs - 1} {lv} {step.pick("", *map(path, lv.arrays))}')
    step.expect(len(lv.legs) == legs)


@command(1, on=lambda lv: len(lv.legs) == 2 and not lv.origin)
async def make_linear(step, lv):
    await remove_leg(step, lv)


@command(3, on=lambda lv: lv.is_mirror and not lv.is_nosync, when=has_room)
async def split_leg(step, lv):
    copy = step.new_volume(lv.image.begin_copy())
    await step.run(f'lvconvert -y --splitmirrors 1 -n {copy.name} {lv}')
    lv.image.end_copy(copy.image)
    step.expect(copy.uuid)


@command(3, on=is_active_mirror, traits='copy')
async def replace_leg(step, lv):
    legs = len(lv.legs)
    array = step.walk.volumes.metadata.arrays_of(step.pick(*lv.legs))[0]
    await step.run(f'lvconvert -y -i1 --replace {path(array)} {lv}')
    step.expect(len(lv.legs) >= min(legs, 2))


async def convert_log(step, lv, log):
    await step.run(f'lvconvert -y --mirrorlog {log} {lv}')
    step.expect(lv.log == log)


@command(2, on=is_mirror)
async def single_log(step, lv):
    await convert_log(step, lv, step.pick('core', 'disk'))


@command(8, on=lambda lv: lv.is_mirror and lv.log != 'mirrored')
async def mirrored_log(step, lv):
    await convert_log(step, lv, 'mirrored')


@command(2, on=is_active_mirror)
async def region_size(step, lv):
    kib = step.pick(16, 32, 128, 256)
    await step.run(f'lvconvert -y -R {kib}k {lv}')
    step.expect(lv.fields['segment1']['region_size'] == 2 * kib)


@command(2, on=is_mirror, traits='copy')
async def resync(step, lv):
    await step.run(f'lvchange -y --resync {lv}')


def is_movable(lv):
    return is_lv(lv) and lv.writers and not lv.is_plain


@command(1, on=is_lv, when=lambda walk: is_idle(walk) and all(map(is_movable, walk.volumes)))
async def move_pv(step, lv):
    step.hold(other for other in step.walk.volumes if other is not lv)
    await step.run(f'pvmove -b {path(step.pick(*lv.arrays))}')


@command(3, on=is_movable)
async def move(step, lv):
    await step.run(f'pvmove -b -n {lv.name} {path(step.pick(*lv.arrays))}')


@command(8, on=lambda lv: lv.has_tag('cmirror_move'))
async def abort_move(step, lv):
    await step.run(f'pvmove --abort -n {lv}')


# ---- arrays

@command(8, on=lambda lv: lv.is_mirror and lv.log != 'core',
         when=lambda walk: walk.round.failed_arrays, traits='repair copy')
async def repair(step, lv):
    await step.run(f'lvconvert --repair {step.pick("-y", "-f", "--usepolicies")} {lv}')


@command(8, when=lambda walk: set(walk.cluster.lost_arrays()) & set(unused_arrays(walk)))
async def remove_missing(step):
    await step.run('vgreduce --removemissing vg')


def can_spare_lost_array(walk):
    lost = set(walk.cluster.lost_arrays())
    return (len({array[0] for array in lost}) == 1 and lost == walk.round.failed_arrays and
            is_idle(walk) and not any(lost & lv.unprotected_on for lv in walk.volumes))


@command(5, when=can_spare_lost_array, traits='repair')
async def force_remove_missing(step):
    step.hold(step.walk.volumes)
    await step.run('vgreduce --removemissing --force vg')


@command(1, when=lambda walk: unused_arrays(walk) and len(walk.volumes.metadata.arrays) > 3)
async def remove_pv(step):
    await step.run(f'vgreduce vg {path(step.pick(*unused_arrays(step.walk)))}')


@command(15, when=lambda walk: len(walk.volumes.metadata.arrays) < len(disks.ARRAYS))
async def add_pv(step):
    array = min(set(disks.ARRAYS) - set(step.walk.volumes.metadata.arrays))
    await step.run(f'vgextend -y vg {path(array)}')


def can_replace_array(walk):
    return (is_idle(walk) and unused_arrays(walk) and
            all(lv.log == 'mirrored' and not lv.is_plain for lv in walk.volumes))


@command(4, on=is_mirror, when=can_replace_array, traits='copy')
async def replace_array(step, lv):
    step.hold(other for other in step.walk.volumes if other is not lv)
    old, new = step.pick(*lv.arrays), step.pick(*unused_arrays(step.walk))
    await step.run(f'cmirrorctl replace vg {path(old)} {path(new)}')
    step.expect(not any(old in other.arrays for other in step.held))


@command(1)
async def tag_pv(step):
    array = step.pick(*step.walk.volumes.metadata.arrays)
    await step.run(f'pvchange --{step.pick("add", "del")}tag walk {path(array)}')


@command(1.5, on=is_active_mirror, traits='offline')
async def leg_offline(step, lv):
    move_to_user(step, lv)
    await step.run(f'cmirrorctl leg offline {path(step.pick(*lv.arrays))} {step.pick("", lv)}')


@command(5, on=is_active_mirror, when=lambda walk: 'offline' in walk.round.traits)
async def leg_online(step, lv):
    move_to_user(step, lv)
    await step.run(f'cmirrorctl leg online {",".join(map(path, lv.arrays))}')


# ---- snapshots

def can_snapshot(lv):
    return (is_lv(lv) and len(lv.snapshots) < 2 and not lv.is_nosync and lv.writers and
            (lv.is_exclusive or all(map(rig.has_module, rig.NODES))))


@command(3, on=lambda lv: can_snapshot(lv) and not lv.is_plain)
async def snapshot(step, lv, options=' -m0'):
    move_to_user(step, lv)
    copy = step.new_volume(lv.image.begin_copy(), lv)
    copy.may_be_lost = step.pick(True, False, False, False) and options == ' -m0'
    extents = 1 if copy.may_be_lost else lv.extents + 1
    await step.run(f'lvcreate -y -s -l{extents} -c{step.pick(4, 16, 64)}k -n {copy.name} {lv}' +
                   options)
    lv.image.end_copy(copy.image)
    step.expect(copy.uuid)
    copy.must_run_on = set(lv.must_run_on)


@command(4, on=lambda lv: can_snapshot(lv) and not lv.is_plain)
async def snapshot_mirrored(step, lv):
    await snapshot(step, lv, '' if lv.is_mirror else ' -m1')


@command(2, on=lambda lv: can_snapshot(lv) and lv.is_plain, traits='plain')
async def snapshot_by_lvm(step, lv):
    await snapshot(step, lv)


@command(3, on=lambda lv: is_snapshot(lv) and lv.extents <= lv.origin.extents)
async def extend_snapshot(step, lv):
    move_to_user(step, lv)
    extents = lv.extents + 1
    await step.run(f'lvextend -l{extents} {lv}')
    step.expect(lv.extents == extents)


@command(4, on=is_snapshot)
async def remove_snapshot(step, lv):
    move_to_user(step, lv)
    await lv.close()
    lv.may_vanish = True
    await step.run(f'lvremove -y {lv}')
    step.expect(lv not in step.walk.volumes)


@command(5, on=lambda lv: is_snapshot(lv) and lv.writers, traits='merge')
async def merge(step, lv):
    move_to_user(step, lv)
    await close(lv)
    lv.is_merging = lv.may_vanish = True
    origin, was_exclusive = lv.origin, lv.origin.is_exclusive
    origin.is_exclusive = True  # and stays so if the command is interrupted
    await step.run(f'lvconvert --merge -i1 {lv}')
    origin.is_exclusive = was_exclusive
    step.expect(lv not in step.walk.volumes)


# ---- cmirrorctl and reports

@command(3, on=is_active_mirror, when=lambda walk: all(map(rig.has_module, rig.NODES)))
async def resync_control(step, lv):
    """Without this, an LV of this size is synchronized before the next step."""
    move_to_user(step, lv)
    await step.run(f'cmirrorctl resync {step.pick("pause", "resume", "rate 200K")} {lv}')


@command(2, on=lambda lv: is_active_mirror(lv) and not lv.is_nosync)
async def check(step, lv):
    move_to_user(step, lv)
    await step.run(f'cmirrorctl check {step.pick("", "--repair")} {lv}')


@command(3)
async def lvm_report(step):
    await step.run(step.pick('lvs -a vg', 'vgs vg', 'pvs', 'vgck vg', 'vgcfgbackup vg'))


@command(3)
async def report(step):
    verb = step.pick('status', 'status --json', 'map', 'stats --openmetrics', 'dump', 'doctor')
    await step.run(f'cmirrorctl {verb}', statuses=(0, 1) if verb == 'doctor' else (0,))
