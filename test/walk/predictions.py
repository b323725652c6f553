# SPDX-License-Identifier: GPL-2.0-only
"""One round of test/shell/676: seeded layouts and states, what-if, the loss, and a comparison.

The outcome is observed without cmirror's opinion: by I/O, by activation, and from the disk files.
"""
import asyncio
import json
import os
import sys
from random import Random

import disks
import rig
from cluster import Cluster

LVS = 18
BLOCKS = 2 * disks.EXTENT // disks.BLOCK
DOMAINS = {'east': 'ac', 'west': 'b', 'north': 'd'}
PATIENCE_S = 15 * int(os.environ['RIG_SLOW'])
# By round: whether an array is lost, how many nodes are, and what is special.
ROUNDS = [(True, 0, ''), (True, 1, ''), (True, 1, 'proxies'), (True, 0, 'metadata'),
          (True, 0, 'node is down'), (True, 0, 'complete'), (False, 2, ''), (False, 1, '')]
STATES = ('shared', 'exclusive', 'inactive')


def pvs(arrays):
    return ' '.join(map(disks.path, arrays))


def layouts(random):
    """The options and PVs of lvcreate."""
    apart = ''.join(random.choice(DOMAINS[name]) for name in random.sample(list(DOMAINS), 3))
    return {
        'mirror': ('-m1', apart[:2]), 'offline leg': ('-m1', apart[:2]),
        'snapshot': ('-m1', apart[:2]), 'mirrored snapshot': ('-m1', apart[:2]),
        'three legs': ('-m2', apart), 'third log copy': ('-m1', apart),
        'one array': ('-m1 --alloc anywhere', 'ac'), 'crossed': ('-m1', 'ab'),
        'log beside': ('-m1 --mirrorlog disk', apart[:2]),
        'log apart': ('-m1 --mirrorlog disk', apart),
        'core log': ('-m1 --mirrorlog core', apart[:2]), 'linear': ('-asy', apart[0]),
    }


class Volume:
    def __init__(self, number, random):
        self.name, self.stamp, self.random = f'lv{number}', 1000 + number, random
        self.layout, (self.options, self.arrays) = random.choice(list(layouts(random).items()))
        self.state = random.choice(STATES)
        self.nodes = {1} if self.layout == 'linear' else set(rig.NODES)
        self.snapshot = f'snap{number}' if 'snapshot' in self.layout else None
        with open(f'{rig.DIR}/{self.name}', 'wb') as image:
            image.write(disks.block_of(self.stamp) * BLOCKS)

    def __str__(self):
        return f'vg/{self.name}'

    def write(self):
        return f'dd if=/host/{self.name} of=/dev/{self} bs=1M oflag=direct conv=nocreat,fsync'

    def read(self, name):
        return f'dd if=/dev/vg/{name} bs=1M iflag=direct status=none | cmp - /host/{self.name}'

    async def create(self):
        size = 1 if self.layout == 'crossed' else 2
        await rig.must(1, f'lvcreate -y {self.options} -l{size} -n {self.name} vg '
                          f'{pvs(self.arrays)}')
        if self.layout != 'linear':
            await rig.host(f'wait_for 60 sync on 1 cmirrorctl health {self}')
        if self.layout == 'crossed':
            await rig.must(1, f'lvextend --alloc anywhere -l2 {self} {pvs("cd")}')
        if self.layout == 'offline leg':
            await rig.must(1, f'cmirrorctl leg offline {self}_mimage_{self.random.randrange(2)}')
        await rig.must(1, self.write())

    async def take_snapshot(self):
        where = layouts(self.random)['mirror'][1]
        where = f'-m1 {pvs(where)}' if 'mirrored' in self.layout else f'-m0 {pvs(where[0])}'
        await rig.must(1, f'lvcreate -s -l3 -n {self.snapshot} {self} {where}')

    async def enter_state(self):
        if self.layout == 'crossed':
            await rig.host(f'wait_for 60 sync on 1 cmirrorctl health {self}')
        if self.state != 'shared':
            self.nodes = {self.random.choice(sorted(self.nodes))}
            await rig.must(min(self.nodes),
                           f'lvchange -y -a{"n" if self.state == "inactive" else "ey"} {self}')
        if self.state == 'inactive':
            self.nodes = set()


async def succeeds(node, text):
    task = asyncio.create_task(rig.on(node, text))
    await asyncio.wait([task], timeout=PATIENCE_S)
    if not task.done() or task.result()[0]:
        rig.say(f'n{node}# {text}: ' + (task.result()[1][-300:] if task.done() else 'hangs'))
    return task.done() and not task.result()[0]


class Aftermath:
    def __init__(self, arrays, survivors):
        self.arrays, self.survivors = set(arrays), survivors
        self.metadata = disks.Metadata()
        self.turn = asyncio.Semaphore(2 if len(survivors) > 1 else LVS)

    def legs(self, name):
        return [leg for leg in self.metadata.legs(name)
                if not self.arrays & set(self.metadata.arrays_of(leg))]

    async def start(self, lv, node, legs):
        async with self.turn:
            if await succeeds(node, f'lvchange -y -aey {lv}'):
                return 'continues'
            pv = legs and pvs(self.metadata.arrays_of(legs[0])[0])
            if pv and await succeeds(node, f'cmirrorctl force-activate --yes {lv} {pv}'):
                return 'needs-force'
        return None

    async def observe(self, lv):
        legs = [leg for leg in self.legs(lv.name) if set(self.metadata.stamps(leg)) == {lv.stamp}]
        node = min(lv.nodes & self.survivors or self.survivors)
        outcome = 'continues' if node in lv.nodes else await self.start(lv, node, legs)
        if not outcome or not await succeeds(node, f'{lv.read(lv.name)} && {lv.write()}'):
            outcome = 'waits' if legs else 'lost'
        found = {str(lv): outcome}
        if lv.snapshot:
            if outcome != 'lost' and not await succeeds(node, lv.read(lv.snapshot)):
                outcome = 'waits' if self.legs(lv.snapshot) else 'lost'
            found[f'vg/{lv.snapshot}'] = outcome
        return found


async def prepare(random, special, lost):
    for name, arrays in DOMAINS.items():
        await rig.must(1, f'cmirrorctl domain vg {name} {pvs(arrays).replace(" ", ",")}')
    volumes = [Volume(number, random) for number in range(LVS)]
    # No store is placed on an array with an offline leg.
    for lv in sorted(volumes, key=lambda lv: lv.layout == 'offline leg'):
        await lv.create()
        if lv.snapshot:
            await lv.take_snapshot()
        await lv.enter_state()
    if special == 'metadata':
        await rig.must(1, f'pvchange -y --metadataignore y {pvs(set(disks.ARRAYS) - set(lost))}')
    if special == 'complete':
        await rig.host("on_all \"echo 'activation { activation_mode=\\\"complete\\\" }' "
                       ">> /etc/lvm/lvmlocal.conf\"")
    return volumes


async def crash(nodes):
    for node in nodes:
        await rig.host(f'crash {node}')
    if len(nodes) == 1:
        await rig.host(f'wait_for 60 fencing fenced {nodes[0]}')
    elif nodes:
        await asyncio.sleep(rig.MEMBERSHIP_S)


async def predict(node, words):
    """The view of inactive LVs lags behind the last command; see cmirrorctl(8)."""
    await asyncio.sleep(15)
    for _ in range(20):
        status, text = await rig.on(node, f'cmirrorctl what-if --json {" ".join(words)}')
        if status in (0, 3) and not json.loads(text)['doubts']:
            return {lv['name']: lv for lv in json.loads(text)['lvs']}
        await asyncio.sleep(3)
    raise rig.Failure(text)


async def main(seed, number):
    random, cluster = Random(f'{seed} {number}'), Cluster()
    loses_array, node_count, special = ROUNDS[number]
    domains = random.sample(list(DOMAINS), int(loses_array))
    lost, nodes = ''.join(map(DOMAINS.get, domains)), random.sample(rig.NODES, node_count)
    words = [f'@{name}' for name in domains] + [f'n{node}' for node in nodes]
    volumes = await prepare(random, special, lost)
    if special == 'node is down':
        await crash([random.choice(rig.NODES)])
    predicted = await predict(random.choice(cluster.nodes), words)
    after = Aftermath(lost, set(cluster.nodes) - set(nodes))
    rig.say(f'round {number} ({special or "plain"}) loses {words}')
    for node in nodes:  # so that they cannot witness the loss of the array
        await rig.host(f'pause {node}')
    await cluster.set_paths([(node, array) for node in after.survivors for array in lost], 'failed')
    await crash(nodes)
    wrong = 0
    for lv, found in zip(volumes, await rig.each(after.observe, volumes)):
        for name, outcome in found.items():
            said = predicted.pop(name)
            wrong += said['outcome'] != outcome
            print('right' if said['outcome'] == outcome else 'WRONG', outcome, name,
                  f'({lv.layout} on {lv.arrays}, {lv.state} {sorted(lv.nodes)}):',
                  'predicted', said['outcome'], said['cause'], flush=True)
    os._exit(bool(wrong or predicted))  # I/O that waits never ends


asyncio.run(main(*map(int, sys.argv[1:])))
