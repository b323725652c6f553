# SPDX-License-Identifier: GPL-2.0-only
"""Counts the steps, because a walk whose commands are refused proves nothing."""
from collections import Counter, defaultdict

from commands import COMMANDS
from faults import FAULTS
from rig import Failure

OUTCOMES = ('succeeded', 'refused', 'refused in a fault')
REFUSALS_MAX = 8  # of a command that has never succeeded


class Tally:
    def __init__(self):
        self.steps = self.rounds = self.writes = self.faults_in_commands = 0
        self.counts = defaultdict(Counter)
        self.seconds = defaultdict(lambda: 2)  # of each row's last success

    def count(self, row, outcome, seconds):
        self.counts[row.name][outcome] += 1
        if outcome == 'succeeded':
            self.seconds[row.name] = min(seconds, 10)

    def total(self, table):
        return sum((self.counts[row.name] for row in table), Counter())

    def show(self):
        print(' ' * 24, *(f'{outcome:>18}' for outcome in OUTCOMES))
        lines = [(row.name, self.counts[row.name]) for row in COMMANDS]
        for name, counts in lines + [('all commands', self.total(COMMANDS))]:
            print(f'{name:24}', *(f'{counts[outcome]:18}' for outcome in OUTCOMES))
        for row in FAULTS:
            print(f'{row.name:24} {self.counts[row.name]["succeeded"]:18}')
        print(f'{self.steps} steps in {self.rounds} rounds, {self.total(FAULTS)["succeeded"]} '
              f'faults ({self.faults_in_commands} during a command), {self.writes} writes')

    def check(self):
        total = self.total(COMMANDS)
        if total['succeeded'] < max(total['refused'], total.total() / 3) or not self.writes:
            raise Failure(f'too many refusals: {total["succeeded"]} of {total.total()} commands '
                          f'and {self.writes} writes succeeded')
        for name, counts in self.counts.items():
            if not counts['succeeded'] and counts['refused'] >= REFUSALS_MAX:
                raise Failure(f'too many refusals: {name} has never succeeded')
