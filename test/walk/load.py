# SPDX-License-Identifier: GPL-2.0-only
"""Verified reads and writes. All nodes use all blocks, but never one block at the same time."""
import asyncio
import random
import time

import rig

COUNT_MAX = 64  # as in blockio.c
PAUSE_S = 1


class Writer:
    """Keeps one LV open on one node."""

    def __init__(self, walk, volume, node):
        self.walk, self.volume, self.node = walk, volume, node
        self.process = None
        self.waits_since = None
        self.is_stopping = False
        self.burst = 0
        self.lock = asyncio.Lock()
        self.tried_open = asyncio.Event()
        self.wakeup = asyncio.Event()
        self.task = walk.spawn(self._run())

    def __str__(self):
        return f'{self.volume} on n{self.node}'

    def hurry(self):
        """Drops the pauses for a moment, so that a fault meets writes in flight."""
        self.burst = 15
        self.wakeup.set()

    def stop(self):
        self.is_stopping = True
        self.wakeup.set()

    async def _run(self):
        self.process = await rig.converse(self.node, '/host/blockio', f'/dev/{self.volume}')
        if await self.process.stdout.readline() == b'ok\n':
            self.tried_open.set()
            while not self.is_stopping and self.process.returncode is None:
                await self._random_io()
                await self._pause()
        self.process.stdin.close()
        await self.process.wait()
        del self.volume.writers[self.node]
        self.tried_open.set()

    async def _pause(self):
        self.burst -= 1
        self.wakeup.clear()
        delay = 0.001 if self.burst > 0 or self.is_stopping else random.uniform(0, 2 * PAUSE_S)
        timer = asyncio.get_running_loop().call_later(delay, self.wakeup.set)
        await self.wakeup.wait()
        timer.cancel()

    async def _random_io(self):
        volume = self.volume
        count = random.choice((1, 1, 2, 8))
        is_write = volume.is_writable and random.random() < 0.7
        # A stale leg shows in what another node has just written.
        first = random.randrange(volume.usable_blocks) if is_write else volume.last_written
        blocks = set(range(first, min(first + count, volume.usable_blocks)))
        if not blocks or blocks & volume.in_flight or volume.is_quiet:
            return
        volume.in_flight |= blocks
        await (self.write if is_write else self.read)(first, len(blocks))
        volume.in_flight -= blocks

    async def request(self, text):
        """Returns the numbers of the reply, or None after a permitted error or the node's death."""
        async with self.lock:
            self.waits_since = time.monotonic()
            self.process.stdin.write(f'{text}\n'.encode())
            reply = (await self.process.stdout.readline()).decode()
            self.waits_since = None
        self.walk.trace(f'{self}: {text}: {reply[:100].strip()}')
        if reply.startswith('ok') and reply.endswith('\n'):
            return [int(word) for word in reply.split()[1:]]
        if not reply.startswith('error'):
            self.stop()
        elif not self.volume.may_fail(self.node):
            raise rig.Failure(f'I/O error of {self}: {text}: {reply}')
        return None

    async def write(self, first, count):
        image, stamp = self.volume.image, self.walk.new_stamps(count)
        for i in range(count):
            image.begin_write(first + i, stamp + i)
        if await self.request(f'w {first} {count} {stamp}') is None:
            return False
        for i in range(count):
            image.settle(first + i, stamp + i)
        self.volume.last_written = first
        self.walk.tally.writes += 1
        return True

    async def read(self, first, count):
        stamps = await self.request(f'r {first} {count}')
        self.volume.image.verify(self, first, stamps or ())
        return stamps
