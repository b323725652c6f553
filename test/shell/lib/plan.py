# SPDX-License-Identifier: GPL-2.0-only
"""Selects shell tests and packs them into jobs, for test/shell/run.

A job is one boot of a rig. Each selected script is in exactly one job, and in exactly one of the
shards. The plan depends only on the tree, the arguments and the environment, so several machines
agree on the shards.
"""
import argparse
import fnmatch
import math
import os
import re
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent.parent
UNMEASURED_S = (120.0, 60.0)
JOB_WALL_S = 1800  # a boot is small beside this, and the last job does not run alone for long
JOB_MIN_CPU_S = 100  # below this, another boot costs more than an even share gains
BOOT_CPU_S = 3  # for each node
UNSHARED = {'--bare', '--packages', '--san', '--systemd'}


class PlanError(Exception):
    pass


def read_table(path: Path) -> dict[str, list[str]]:
    rows = (line.partition('#')[0].split() for line in path.read_text().splitlines())
    return {row[0]: row[1:] for row in rows if row}


MERGED = read_table(HERE / 'merged')
PROFILES = read_table(HERE / 'profiles')
SUBJECTS = read_table(HERE / 'subjects')
TIMES = read_table(HERE.parent / 'times')


def parse_options(words: list[str]) -> dict[str, str]:
    """The last value of an option counts, as in the rig."""
    following = [*words[1:], '--']
    return {word: '' if value.startswith('--') else value
            for word, value in zip(words, following) if word.startswith('--')}


class Script:
    def __init__(self, path: Path) -> None:
        self.path = path
        self.name = path.stem
        self.text = path.read_text()
        self.wall_s, self.cpu_s = map(float, TIMES.get(f'shell/{self.name}', UNMEASURED_S))
        self.subjects = self.words('subjects')
        self.rig = self.words('rig')
        if not self.rig or self.rig[0].startswith('--'):
            self.rig.insert(0, {'1': 'local', '4': 'kernel'}.get(self.name[0], 'trio'))

    def words(self, key: str) -> list[str]:
        found = re.search(f'^# {key}: (.*)', self.text, re.M)
        return found[1].split() if found else []

    def has(self, mark: str) -> bool:
        return bool(re.search(f'^# {mark}$', self.text, re.M))

    def check(self) -> None:
        if self.rig[0] not in PROFILES:
            raise PlanError(f'{self.name}: {self.rig[0]} is not in test/shell/profiles')
        for subject in self.subjects:
            if subject not in SUBJECTS:
                raise PlanError(f'{self.name}: {subject} is not in test/shell/subjects')

    def is_called(self, pattern: str) -> bool:
        return any(fnmatch.fnmatchcase(part, pattern) for part in (self.name, self.name[:3]))

    def matches(self, pattern: str) -> bool:
        if pattern.startswith('@'):
            return pattern[1:] in self.subjects
        pattern = os.path.basename(pattern).removesuffix('.sh')
        names = [self.name, *(old for old, new in MERGED.items() if self.name in new)]
        return (self.is_called(pattern)
                or any(f'{name}-'.startswith(f'{pattern}-') for name in names))

    def options(self) -> dict[str, str]:
        options = parse_options(['--module', 'all', *PROFILES[self.rig[0]], *self.rig[1:]])
        if {'--bare', '--cluster'} & set(self.rig):
            options.pop('--vg', None)
        options |= parse_options(os.environ.get('CM_RIG_OPTIONS', '').split())
        kernel = os.environ.get('CM_KERNEL')
        if kernel and os.environ.get('CM_ENGINE') != 'qemu' and not self.has('packaged kernel'):
            options.setdefault('--kernel', kernel)
        if self.has('alone'):
            options['--alone'] = ''
        return options

    def cost_s(self) -> float:
        """What it adds to a run on two processors."""
        return self.wall_s if self.has('alone') else self.cpu_s / 2


class Group:
    """A row of test/long/turns: each full run takes the next few of these scripts."""

    def __init__(self, words: list[str], scripts: list[Script]) -> None:
        if len(words) < 3 or not words[0].isdecimal() or words[1] != 'of':
            raise PlanError(f"test/long/turns: expected COUNT of NAME..., not '{' '.join(words)}'")
        self.count = int(words[0])
        self.members: list[Script] = []
        for name in words[2:]:
            found = [script for script in scripts if script.is_called(name)]
            if not found:
                raise PlanError(f'test/long/turns: no shell test is called {name}')
            self.members += found

    def turn(self, seed: int) -> list[Script]:
        first = (seed - 1) * self.count
        return [self.members[(first + i) % len(self.members)] for i in range(self.count)]

    def dearest_turn(self) -> list[Script]:
        return max(map(self.turn, range(len(self.members))), key=cpu_s)


def full_run(scripts: list[Script], seed: int | None) -> list[Script]:
    """Without a seed, this is a run that costs at least as much as that of any seed."""
    text = (HERE.parent / 'long/turns').read_text().replace('\\\n', '')
    rows = (line.partition('#')[0].split() for line in text.splitlines())
    groups = [Group(row, scripts) for row in rows if row]
    members = [script for group in groups for script in group.members]
    for script in members:
        if members.count(script) > 1:
            raise PlanError(f'test/long/turns: {script.name} is named twice')
    taken = [script for group in groups
             for script in (group.dearest_turn() if seed is None else group.turn(seed))]
    return [script for script in scripts if script in taken or script not in members]


def full_run_cpu_s() -> float:
    """Of both processors, with the boots."""
    scripts = all_scripts()
    for script in scripts:
        if f'shell/{script.name}' not in TIMES:
            raise PlanError(f'{script.name} is not in test/times: run it, then scripts/save-times')
    jobs = pack(full_run(scripts, None), 1)
    return sum(cpu_s(job) + BOOT_CPU_S * int(job[0].options()['--nodes']) for job in jobs)


def all_scripts() -> list[Script]:
    return [Script(path) for path in sorted(HERE.glob('[0-9]*.sh'))]


def select(names: list[str], suite: str) -> list[Script]:
    scripts = all_scripts()
    left_out = os.environ.get('S', '').split()
    for name in names + left_out:
        if name.startswith('@') and name[1:] not in SUBJECTS:
            raise PlanError(f"no subject is called {name[1:]}, but: {' '.join(SUBJECTS)}")
        if name in names and not any(script.matches(name) for script in scripts):
            raise PlanError(f'no shell test is called {name}')
    if names:
        scripts = [s for s in scripts if any(map(s.matches, names))]
    elif suite == 'full':
        if not (seed := os.environ.get('CM_SEED') or '1').isdecimal():
            raise PlanError(f"CM_SEED: a number, not '{seed}'")
        scripts = full_run(scripts, int(seed))
    else:
        scripts = [s for s in scripts if suite in ('all', 'long' if s.has('long') else 'short')]
    return [s for s in scripts if not any(map(s.matches, left_out))]


def take_shard(scripts: list[Script], shard: str) -> list[Script]:
    """A shard is a range of names, because neighbors share boots."""
    found = re.fullmatch('([1-9][0-9]*)/([1-9][0-9]*)', shard)
    if not found or int(found[1]) > int(found[2]):
        raise PlanError(f"--shard: K/N with K from 1 to N, not '{shard}'")
    costs = [script.cost_s() + 1 for script in scripts]
    share_s = sum(costs) / int(found[2])
    return [script for i, script in enumerate(scripts)
            if (sum(costs[:i]) + costs[i] / 2) // share_s == int(found[1]) - 1]


def cpu_s(scripts: list[Script]) -> float:
    """A script that runs alone keeps the other processor idle."""
    return 2 * sum(script.cost_s() for script in scripts)


def wall_s(job: list[Script]) -> float:
    return sum(script.wall_s for script in job)


def pack(scripts: list[Script], rigs: int) -> list[list[Script]]:
    """The longest jobs come first, so that all rigs end at about the same time."""
    jobs: list[list[Script]] = []
    open_jobs: dict[str, list[Script]] = {}
    share_s = min(JOB_WALL_S, wall_s(scripts) / rigs)
    for script in scripts:
        options = script.options()
        options.pop('--script-time', None)
        key = str(sorted(options.items()))
        job = open_jobs.pop(key, [])
        limit_s = share_s if cpu_s(job) >= JOB_MIN_CPU_S else JOB_WALL_S
        if not job or wall_s(job) + script.wall_s > limit_s:
            job = []
            jobs.append(job)
        job.append(script)
        if not (UNSHARED & set(options) or script.has('breaks its node')):
            open_jobs[key] = job
    return sorted(jobs, key=wall_s, reverse=True)


def job_line(job: list[Script]) -> str:
    options = job[0].options()
    options.pop('--bare', None)
    options['--script-time'] = str(max(int(s.options().get('--script-time', 600)) for s in job))
    words = ' '.join(word for pair in sorted(options.items()) for word in pair if word)
    return '\t'.join((words, ' '.join(str(script.path) for script in job)))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('output', choices=('scripts', 'costs', 'jobs', 'full-minutes'))
    parser.add_argument('names', nargs='*')
    parser.add_argument('--suite', choices=('short', 'long', 'full', 'all'), default='short')
    parser.add_argument('--shard', default='1/1')
    parser.add_argument('--rigs', type=int, default=1)
    arguments = parser.parse_args()
    if arguments.output == 'full-minutes':
        print(math.ceil(full_run_cpu_s() / 60))
        return
    if not re.fullmatch('([1-9][0-9]*)?', kills := os.environ.get('CM_KILLS', '')):
        raise PlanError(f"CM_KILLS: a positive count, or nothing for all cells, not '{kills}'")
    scripts = take_shard(select(arguments.names, arguments.suite), arguments.shard)
    if not scripts:
        raise PlanError('no shell test is left to run')
    for script in scripts:
        script.check()
    if arguments.output == 'jobs':
        lines = [job_line(job) for job in pack(scripts, arguments.rigs)]
    elif arguments.output == 'costs':
        lines = [f'{script.name} {script.cost_s():.0f}' for script in scripts]
    else:
        lines = [str(script.path) for script in scripts]
    print('\n'.join(lines))


try:
    main()
except PlanError as error:
    sys.exit(str(error))
