# SPDX-License-Identifier: GPL-2.0-only
"""The measurements of rig-scattered.sh. Each argument is GIB_RATE."""
import functools
import itertools
import mmap
import os
import subprocess
import sys
import time

BLOCK = 4096
WARM_UP_S = 45
MEASURE_S = 63  # three of cmirror's longest periods


def read_at(path, size, offset=0):
    data = mmap.mmap(-1, size)
    fd = os.open(path, os.O_RDONLY | os.O_DIRECT)
    os.preadv(fd, [data], offset)
    os.close(fd)
    return data


def bit_count(data):
    return int.from_bytes(data, 'little').bit_count()


@functools.cache
def bitmap_pages(log):
    """The offsets of the pages of slot 0 and of the out-of-sync bitmap; see disk-format.md."""
    data = read_at(log, 4 << 20)
    return [at for at in range(0, len(data), BLOCK)
            if data[at:at + 6] in (b'cMbp\0\0', b'cMbp\xff\xff')]


def cmirror_dirty_mib(log, _gib):
    pages = {}
    for page in (read_at(log, BLOCK, at) for at in bitmap_pages(log)):
        pages[page[12:16]] = pages.get(page[12:16], 0) | int.from_bytes(page[32:], 'little')
    return 2 * sum(bits.bit_count() for bits in pages.values())


def md_dirty_mib(log, gib):
    data = read_at(log, 4 * BLOCK)
    at = data.find(b'bitm', 0)
    chunk_mib = int.from_bytes(data[at + 52:at + 56], 'little') >> 20
    return chunk_mib * bit_count(data[at + 256:at + 256 + gib * 1024 // chunk_mib // 8])


class Contender:
    def __init__(self, case, device, log, dirty_mib):
        self.gib, self.rate = map(int, case.split('_'))
        self.device, self.log, self.dirty_mib = device, log, dirty_mib
        self.worst_mib = 0

    def log_writes(self):
        with open(f'/sys/block/{os.path.basename(os.path.realpath(self.log))}/stat') as stat:
            return int(stat.read().split()[4])


def run(contenders, seconds):
    """Sets the figures of each: writes per second, log writes per 100, and ms per write."""
    before = [one.log_writes() for one in contenders]
    words = [word for one in contenders for word in (one.device, str(one.rate))]
    load = subprocess.Popen(['/host/scatter', str(seconds), *words], stdout=subprocess.PIPE)
    for one in itertools.takewhile(lambda _: load.poll() is None, itertools.cycle(contenders)):
        time.sleep(0.2)
        one.worst_mib = max(one.worst_mib, one.dirty_mib(one.log, one.gib))
    for one, earlier, line in zip(contenders, before, load.stdout, strict=True):
        writes, mean_ms = map(float, line.split())
        one.figures = writes / seconds, 100 * (one.log_writes() - earlier) / writes, mean_ms


def md_of(case):
    member = os.path.basename(os.path.realpath(f'/dev/mapper/member{case}_0'))
    return '/dev/' + os.listdir(f'/sys/block/{member}/holders')[0]


def main():
    pairs = [(Contender(case, f'/dev/vg/m{case}', f'/dev/mapper/vg-m{case}_mlog_mimage_0',
                        cmirror_dirty_mib),
              Contender(case, md_of(case), f'/dev/mapper/head{case}_0', md_dirty_mib))
             for case in sys.argv[1:]]
    contenders = [one for pair in pairs for one in pair]
    run(contenders, WARM_UP_S)
    for one in contenders:
        one.worst_mib = 0
    run(contenders, MEASURE_S)
    print('GiB; then for cmirror and MD: writes/s, log writes per 100, ms per write, GiB to copy')
    for pair in pairs:
        rates, logs, times = zip(*(one.figures for one in pair))
        figures = (*rates, *logs, *times, *(one.worst_mib / 1024 for one in pair))
        is_met = logs[0] <= (logs[1] / 2 if 10 <= logs[1] <= 50 else logs[1] + 1)
        print(f'{pair[0].gib:5}', *(f'{figure:7.2f}' for figure in figures),
              f' speed {times[1] / times[0]:.2f}', '' if is_met else 'TOO MANY LOG WRITES')


main()
