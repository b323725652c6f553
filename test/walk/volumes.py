# SPDX-License-Identifier: GPL-2.0-only
"""The LVs of the walk. Their layout follows the metadata; their contents never do."""
import asyncio

import disks
import rig
from image import Image
from load import Writer

EXTENT_BLOCKS = disks.EXTENT // disks.BLOCK


class Volume:
    """An LV or snapshot, from the moment that a command may create it."""

    def __init__(self, walk, name, image=None, origin=None):
        self.walk, self.name, self.origin = walk, name, origin
        self.image = image or Image()
        self.uuid = None  # until it appears in the metadata
        self.writers = {}  # by node
        self.in_flight = set()
        self.last_written = 0
        self.usable_blocks = 0  # that every node has, even during a resize
        self.must_run_on = set()
        self.unprotected_on = set()  # arrays whose loss may have caused I/O errors in this round
        self.is_writable = True
        self.is_busy = True  # a command runs, or its outcome is open until the cluster has healed
        self.is_quiet = self.is_exclusive = self.is_merging = self.is_nosync = False
        self.is_plain = self.may_be_lost = False
        self.may_vanish = True  # its creation can be rolled back

    def __str__(self):
        return f'vg/{self.name}'

    def update(self, metadata, name):
        self.name, self.fields = name, metadata.lvs[name]
        self.uuid, self.tags = self.fields['id'], self.fields.get('tags', [])
        self.extents, self.arrays = metadata.extents(name), metadata.arrays_of(name)
        self.is_read_only = 'WRITE' not in ' '.join(self.fields['status'] + self.fields['flags'])
        self.legs = metadata.legs(name)
        self.is_mirror = (self.legs != [name] and not self.origin and
                          not self.has_tag('cmirror_move_plain'))
        log = self.fields['segment1'].get('mirror_log')
        self.log = 'core' if not log else 'disk' if metadata.legs(log) == [log] else 'mirrored'
        self.is_plain |= self.is_exclusive and not self.is_mirror and not self.snapshots
        if not log:
            self.unprotected_on.update(self.arrays)
        if not self.origin:
            self.image.resize(self.extents * EXTENT_BLOCKS)

    def has_tag(self, prefix):
        return any(tag.startswith(prefix) for tag in self.tags)

    @property
    def snapshots(self):
        return [volume for volume in self.walk.volumes if volume.origin is self]

    @property
    def family(self):
        head = self.origin or self
        return [head] + head.snapshots

    def may_fail(self, node):
        """Whether doc/failure.md or doc/snapshots.md allows an I/O error now."""
        self.walk.volumes.update()
        failed, traits = self.walk.round.failed_arrays, self.walk.round.traits
        if self.may_be_lost or failed & self.unprotected_on:
            return True
        if self.origin:
            return self.origin.may_fail(node) or failed >= set(self.arrays)
        may_lack_current_leg = len(failed) > 1 or failed and traits & {'copy', 'offline'}
        # The module waits for a dead leg, but a shrunken LUN still serves part of its leg.
        return may_lack_current_leg and (not rig.has_module(node) or 'short' in traits)

    async def open(self):
        """Starts a writer on each node where the LV is active. No command may be in progress."""
        self.usable_blocks = len(self.image.blocks)
        self.is_writable = not self.is_read_only
        for node in self.walk.cluster.nodes:
            if node not in self.writers and not await self.is_healed_by(node):
                self.writers[node] = Writer(self.walk, self, node)
        await rig.each(lambda writer: writer.tried_open.wait(), self.writers.values())
        if len(self.writers) > 1:
            self.is_exclusive = self.is_plain = False

    async def is_healed_by(self, node):
        """clvmd's temporary activation is not for users."""
        uuid = self.family[0].uuid.replace('-', '')
        return (node not in self.must_run_on and
                f'{uuid}.temporary' in (await rig.on(node, 'ls /run/cmirror/clvmd'))[1])

    async def close(self, nodes=rig.NODES):
        self.must_run_on -= set(nodes)
        writers = [writer for node, writer in self.writers.items() if node in nodes]
        for writer in writers:
            writer.stop()
        await rig.each(lambda writer: writer.task, writers)

    async def drain(self):
        """Waits for the I/O in flight."""
        was_quiet, self.is_quiet = self.is_quiet, True
        while self.in_flight:
            await asyncio.sleep(0.05)
        self.is_quiet = was_quiet


class Volumes:
    """Iterates over the volumes that exist."""

    def __init__(self):
        self.known = []
        self.update()

    def __iter__(self):
        return iter([volume for volume in self.known if volume.uuid])

    def writers(self):
        return [writer for volume in self for writer in volume.writers.values()]

    def update(self):
        metadata = self.metadata = disks.Metadata()
        names = {metadata.lvs[name]['id']: name for name in metadata.visible}
        for volume in list(self.known):
            if volume.uuid in names:
                volume.update(metadata, names[volume.uuid])
            elif volume.uuid:
                self._remove(volume)
            elif volume.name in metadata.visible:
                volume.update(metadata, volume.name)

    def _remove(self, volume):
        if not volume.may_vanish:
            raise rig.Failure(f'{volume} has vanished from the metadata')
        if volume.is_merging:
            volume.origin.image.blocks[:len(volume.image.blocks)] = volume.image.blocks
        self.known.remove(volume)

    def end_round(self):
        """No interrupted command may take effect after the cluster has healed."""
        self.known = list(self)
        for volume in self:
            if volume.origin and not volume.writers:  # its loss shows at the next activation
                volume.may_be_lost = volume.may_fail(rig.NODES[0])
        for volume in self:
            volume.is_busy = volume.is_merging = volume.may_vanish = False
            volume.image.copies.clear()
            volume.unprotected_on.clear()
        self.update()
