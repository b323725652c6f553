# SPDX-License-Identifier: GPL-2.0-only
"""The machines: which nodes run, how each sees the arrays, and what a boot does."""
import asyncio
import os

import disks
import rig

DAEMONS = ('cmirrord', 'clvmd', 'csnapd')
TARGETS = {
    'ok': 'linear {}',
    'failed': 'error',
    'read-only': 'flakey {} 0 3600 1 error_writes',
    'slow': 'delay {} 50',
    'short': 'linear {}',
}


def _table(array, state):
    sectors = (os.path.getsize(f'{rig.DIR}/mem/disk-{array}') - disks.ARRAY_OFFSET) // 512
    if state == 'short':  # the metadata and two extents
        sectors = 3 * disks.EXTENT // 512
    return f'0 {sectors} ' + TARGETS[state].format(f'/dev/ubd{array} {disks.ARRAY_OFFSET // 512}')


def _path_command(array, state):
    # udev may be waiting for the very array that returns.
    options = f'--noflush --nolockfs --noudevsync {array}'
    if state == 'hung':
        return f'dmsetup suspend {options}'
    return f'dmsetup load {array} --table "{_table(array, state)}" && dmsetup resume {options}'


class Cluster:
    def __init__(self):
        self.paths = {(node, array): 'ok' for node in rig.NODES for array in disks.ARRAYS}
        self.booting = set()

    @property
    def nodes(self):
        return [node for node in rig.NODES if rig.is_alive(node) and node not in self.booting]

    @property
    def dead(self):
        return [node for node in rig.NODES if not rig.is_alive(node)]

    def lost_arrays(self):
        return [array for array in disks.ARRAYS
                if all(self.paths[node, array] == 'failed' for node in rig.NODES)]

    async def set_paths(self, paths, state):
        """Sets each (node, array) to 'hung' or to a key of TARGETS."""
        paths = [path for path in paths if self.paths[path] != state]
        self.paths.update(dict.fromkeys(paths, state))
        await asyncio.gather(*(rig.must(node, _path_command(array, state))
                               for node, array in paths if node in self.nodes))

    async def show_disk(self, node: int, disk: str) -> None:
        """Maps a further LUN on one node, until its next boot."""
        await rig.must(node, f'dmsetup create {disk} --table "{_table(disk, "ok")}"')

    async def boot(self):
        """Starts the dead nodes as their systemd units would, and returns them."""
        nodes = self.dead
        if len(nodes) == 1:
            await rig.host(f'wait_for 60 fencing fenced {nodes[0]}')
        rig.say(f'booting {nodes}')
        self.booting.update(nodes)
        await rig.each(self._boot_node, nodes)
        self.booting.clear()
        return nodes

    async def _await_disconnection(self, node):
        """dlm_controld can miss the failure of a node that returns at once (doc/limits.md)."""
        command = f'test -e /sys/kernel/config/dlm/cluster/comms/{node}'
        for survivor in self.nodes:
            while (await rig.on(survivor, command))[0] == 0:
                await asyncio.sleep(1)

    async def _boot_node(self, node):
        while not rig.is_alive(node):  # after a partition, the DLM may fence it once more
            await self._await_disconnection(node)
            await rig.host(f'start {node}')
            for array in disks.ARRAYS:
                table = _table(array, self.paths[node, array])
                await rig.must(node, f'dmsetup create {array} --table "{table}"')
            await rig.must(node, '/host/rig/node/up 3 && vgchange --lock-start vg')
            status, output = await rig.on(
                node, 'clvmd --await-quorum && lvchange -aay --select segtype=mirror')
            if status:
                rig.say(f'n{node}: autoactivation: {output}')
