# SPDX-License-Identifier: GPL-2.0-only
"""coverage_report.py SOURCE_DIR BUILD_DIR: the report of scripts/coverage.

BUILD_DIR/counts has clang's profiles of host programs, and one archive for each boot of a node,
with its profiles and the module's gcov data. A line is covered if any of them executed it.
"""
import json
import os
import shutil
import subprocess
import sys
import tempfile
from collections import defaultdict
from dataclasses import dataclass, field
from pathlib import Path

PRODUCT = ('base', 'daemons', 'kmod', 'lib', 'tools')
GCOV = 'x86_64-linux-gnu-gcov'  # that of the module's compiler (scripts/kernel-tree)


@dataclass
class Source:
    has_run: dict[int, bool] = field(default_factory=lambda: defaultdict(bool))
    functions: dict[int, str] = field(default_factory=dict)  # by their first line


Sources = dict[str, Source]


def run(*command: str | Path) -> str:
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode:
        sys.exit(f'coverage: {command[0]} failed: {done.stderr.strip()}')
    return done.stdout


def programs(build: Path) -> list[Path]:
    """Without the daemons that pose as other releases."""
    return [path for folder in ('daemons', 'tools', 'test') for path in (build / folder).rglob('*')
            if path.parent.name != 'other' and path.is_file()
            and os.access(path, os.X_OK) and b'__llvm_covmap' in path.read_bytes()]


def read_programs(sources: Sources, build: Path, profiles: list[Path], work: Path) -> None:
    merged = build / 'merged.profdata'
    (work / 'profiles').write_text(''.join(f'{path}\n' for path in profiles))
    # A program that was killed while it created its profile leaves one without counts.
    run('llvm-profdata-19', 'merge', '--failure-mode=all', '-f', work / 'profiles', '-o', merged)
    first, *others = programs(build)
    source = Source()
    for line in run('llvm-cov-19', 'export', '--format=lcov', f'--instr-profile={merged}', first,
                    *(f'--object={path}' for path in others)).splitlines():
        kind, _, value = line.partition(':')
        number, _, rest = value.partition(',')
        if kind == 'SF':
            source = sources[os.path.realpath(value)]
        elif kind == 'FN':
            source.functions[int(number)] = rest.rpartition(':')[2]
        elif kind == 'DA':
            source.has_run[int(number)] |= rest != '0'


def read_module(sources: Sources, boot: Path) -> None:
    """The kernel names the data by the path of the object, beside which gcc left its notes."""
    found = list(boot.rglob('*.gcda'))
    for data in found:
        shutil.copy('/' / data.relative_to(boot / 'gcov').with_suffix('.gcno'), data.parent)
    for report in run(GCOV, '--json-format', '--stdout', *found).splitlines() if found else []:
        for file in json.loads(report)['files']:
            source = sources[os.path.realpath(file['file'])]
            source.functions.update({f['start_line']: f['name'] for f in file['functions']})
            for line in file['lines']:
                source.has_run[line['line_number']] |= line['count'] > 0


def read_counts(top: Path, build: Path) -> Sources:
    sources: Sources = defaultdict(Source)
    with tempfile.TemporaryDirectory(dir=build) as name:
        work = Path(name)
        for archive in build.glob('counts/*.tar.gz'):
            (work / archive.name).mkdir()
            run('tar', '-xf', archive, '-C', work / archive.name)
            read_module(sources, work / archive.name)
        profiles = [*build.glob('counts/*.profraw'), *work.rglob('*.profraw')]
        if not profiles:
            sys.exit(f'coverage: {build} has no counts: run some tests first')
        read_programs(sources, build, profiles, work)
    named = {os.path.relpath(path, top): source for path, source in sources.items()}
    return {path: source for path, source in named.items() if path.split('/')[0] in PRODUCT}


def print_folders(sources: Sources) -> None:
    folders: dict[str, list[bool]] = defaultdict(list)
    for path, source in sources.items():
        for folder in (os.path.dirname(path), 'total'):
            folders[folder] += source.has_run.values()
    print(f"{'folder':32}{'lines':>8}{'covered':>9}")
    for folder, lines in sorted(folders.items()):
        if lines:
            print(f'{folder:32}{len(lines):8}{sum(lines) / len(lines):9.1%}')
    if not any(folder.startswith('kmod') for folder in folders):
        print('kmod was not measured: no node ran the module on the quick kernel')


def untested(sources: Sources) -> list[tuple[int, str]]:
    found = []
    for path, source in sources.items():
        starts = sorted(source.functions)
        for start, end in zip(starts, [*starts[1:], sys.maxsize]):
            lines = [ran for number, ran in sorted(source.has_run.items()) if start <= number < end]
            if lines and not lines[0]:
                found.append((lines.count(False), f'{path}:{start} {source.functions[start]}'))
    return sorted(found, reverse=True)


def main() -> None:
    top, build = (Path(word).resolve() for word in sys.argv[1:])
    sources = read_counts(top, build)
    print_folders(sources)
    functions = untested(sources)
    (build / 'untested').write_text(''.join(f'{size} {place}\n' for size, place in functions))
    print(f"{len(functions)} functions never ran: see {build / 'untested'}")
    if lost := list(build.glob('counts/*.lost')):
        print(f'The counts of {len(lost)} boots are missing: those nodes did not answer')


main()
