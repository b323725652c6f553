# SPDX-License-Identifier: GPL-2.0-only
"""Rows of the tables in commands.py and faults.py, and what a row can do."""
import contextlib
import dataclasses
import re
import time
from typing import Callable, Optional

import rig
from volumes import Volume


@dataclasses.dataclass
class Row:
    name: str
    function: Callable
    weight: float
    on: Optional[Callable]  # selects the volumes that it applies to; None if it takes none
    when: Callable  # whether it applies to this state of the walk
    traits: set  # see left_out.py


class Table(list):
    def row(self, weight, on=None, when=lambda walk: True, traits=''):
        """Decorates a coroutine that takes a Step, and with `on` also a Volume."""
        def add(function):
            self.append(Row(function.__name__, function, weight, on, when, set(traits.split())))
            return function
        return add


class Refused(Exception):
    """A command has failed or was killed."""


@contextlib.contextmanager
def must_succeed():
    """For the commands by which the manual ends a fault."""
    try:
        yield
    except Refused as refusal:
        raise rig.Failure(f'a remedy is refused: {refusal}') from None


class Step:
    def __init__(self, walk, row, volume, random):
        self.walk, self.row, self.volume, self.random = walk, row, volume, random
        self.number = walk.tally.steps
        self.node = self.pick(*walk.cluster.nodes)
        if volume and volume.family[0].is_exclusive and random.random() < 0.8:
            self.node = min(volume.writers, default=self.node)  # other nodes must refuse
        self.held = []
        self.text = ''
        self.hold(volume.family if volume else [])

    def pick(self, *choices):
        return self.random.choice(choices)

    def say(self, text):
        rig.say(f'[{self.number}] {text}')

    def hold(self, volumes):
        """Keeps other steps from these volumes."""
        for volume in volumes:
            volume.is_busy = True
            self.held.append(volume)

    def new_volume(self, image=None, origin=None):
        volume = Volume(self.walk, f'{"snap" if origin else "lv"}{self.number}', image, origin)
        self.walk.volumes.known.append(volume)
        self.hold([volume])
        return volume

    def at_end(self, undo):
        """Registers a coroutine function that lifts what this step has done."""
        self.walk.round.lifts.append((self, undo))

    async def run(self, text, node=None, statuses=(0,)):
        """Types a command. The step ends if it is refused."""
        if re.match('lv|vg|pv', text):
            text = self.pick('', 'lvm ') + text
        node, self.text, start = node or self.node, text, time.monotonic()
        self.say(f'n{node}# {text}')
        status, output = await rig.on(node, text)
        self.walk.trace(f'[{self.number}] status {status}: {output}')
        self.walk.volumes.update()
        if status not in statuses:
            lines = [line for line in output.splitlines() if 'WARNING' not in line]
            self.say('\n'.join([f'status {status} after {time.monotonic() - start:.0f} s'] + lines))
            raise Refused(output)
        return output

    def expect(self, condition):
        """Checks the effect of the command that has just succeeded."""
        if not condition:
            raise rig.Failure(f'step {self.number}: "{self.text}" succeeded without its effect')

    async def take(self):
        walk, start, outcome = self.walk, time.monotonic(), 'succeeded'
        try:
            await self.row.function(self, *([self.volume] if self.volume else []))
        except Refused as refusal:
            outcome = 'refused in a fault' if walk.round.has_faults else 'refused'
            # clvmd may yet complete an interrupted command.
            causes = {'merge'} if walk.round.is_calm else {'node', 'daemon', 'merge'}
            if (walk.round.traits & causes or
                    re.search('still in progress|stays suspended', str(refusal))):
                self.held.clear()
        walk.tally.count(self.row, outcome, time.monotonic() - start)
        await rig.each(self._release, [volume for volume in self.held if volume in walk.volumes])

    async def _release(self, volume):
        await volume.open()
        volume.is_busy = volume.may_vanish = False
