# SPDX-License-Identifier: GPL-2.0-only
"""The load and the counts of rig-scattered.sh. Each argument is GIB_RATE."""
import mmap
import os
import random
import sys
import time

BLOCK = 4096
WARM_UP_S = 45
MEASURE_S = 63  # three of cmirror's longest periods
STEPS_PER_S = 50
block = mmap.mmap(-1, BLOCK)


def read_start(path, size):
    data = mmap.mmap(-1, size)
    fd = os.open(path, os.O_RDONLY | os.O_DIRECT)
    os.readv(fd, [data])
    os.close(fd)
    return data


def bit_count(data):
    return int.from_bytes(data, 'little').bit_count()


def cmirror_dirty_mib(log, _gib):
    """The bitmap pages of all slots and the out-of-sync bitmap; see disk-format.md."""
    data, pages = read_start(log, 4 << 20), {}
    for page in (data[at:at + BLOCK] for at in range(0, len(data), BLOCK)):
        if page[:4] == b'cMbp':
            pages[page[12:16]] = pages.get(page[12:16], 0) | int.from_bytes(page[32:], 'little')
    return 2 * sum(bits.bit_count() for bits in pages.values())


def md_dirty_mib(log, gib):
    data = read_start(log, 1 << 20)
    at = data.find(b'bitm', 0)
    chunk_mib = int.from_bytes(data[at + 52:at + 56], 'little') >> 20
    return chunk_mib * bit_count(data[at + 256:at + 256 + gib * 1024 // chunk_mib // 8])


class Contender:
    def __init__(self, case, device, log, dirty_mib):
        self.gib, self.rate = map(int, case.split('_'))
        self.fd = os.open(device, os.O_WRONLY | os.O_DIRECT)
        self.log, self.dirty_mib = log, dirty_mib
        self.random = random.Random(case)
        self.worst_mib = self.before = 0

    def log_writes(self):
        with open(f'/sys/block/{os.path.basename(os.path.realpath(self.log))}/stat') as stat:
            return int(stat.read().split()[4])

    def step(self):
        for _ in range(self.rate // STEPS_PER_S):
            os.pwrite(self.fd, block, self.random.randrange(self.gib << 18) * BLOCK)


def run(contenders, seconds):
    """Returns the share of the wanted rate that was reached."""
    start = time.monotonic()
    for step in range(seconds * STEPS_PER_S):
        time.sleep(max(0, start + step / STEPS_PER_S - time.monotonic()))
        for one in contenders:
            one.step()
        if step % 10 == 0:
            one = contenders[step // 10 % len(contenders)]
            one.worst_mib = max(one.worst_mib, one.dirty_mib(one.log, one.gib))
    return seconds / (time.monotonic() - start)


def main():
    pairs = [(Contender(case, f'/dev/vg/m{case}', f'/dev/mapper/vg-m{case}_mlog_mimage_0',
                        cmirror_dirty_mib),
              Contender(case, f'/dev/md{nr}', f'/dev/mapper/head{case}_0', md_dirty_mib))
             for nr, case in enumerate(sys.argv[1:])]
    contenders = [one for pair in pairs for one in pair]
    run(contenders, WARM_UP_S)
    for one in contenders:
        one.before = one.log_writes()
    share = run(contenders, MEASURE_S)
    print('  GiB writes/s   log writes per 100: cmirror, MD   GiB to copy at worst: cmirror, MD')
    for pair in pairs:
        ours, md = (100 * (one.log_writes() - one.before) / one.rate / MEASURE_S for one in pair)
        is_met = ours <= (md / 2 if 10 <= md <= 50 else md + 1)
        print(f'{pair[0].gib:5} {pair[0].rate * share:8.0f} {ours:26.1f} {md:6.1f}',
              f'{pair[0].worst_mib / 1024:28.1f} {pair[1].worst_mib / 1024:6.1f}',
              '' if is_met else 'MISSED')


main()
