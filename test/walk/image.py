# SPDX-License-Identifier: GPL-2.0-only
"""The oracle: what each block of an LV may hold, known only from the walk's own I/O."""
from rig import Failure


class Image:
    """Each block is a tuple of possible stamps, or None if it was never written or read.

    A block has several stamps from the start of a write until its acknowledgment. If that never
    comes, the first read of the healed cluster decides.
    """

    def __init__(self, blocks=()):
        self.blocks = list(blocks)
        self.copies = []

    def resize(self, count):
        self.blocks = self.blocks[:count] + [None] * (count - len(self.blocks))

    def begin_copy(self):
        """Returns the image of a snapshot or split leg that is taken before end_copy()."""
        self.copies.append(Image(self.blocks))
        return self.copies[-1]

    def end_copy(self, copy):
        self.copies.remove(copy)

    def begin_write(self, block, stamp):
        for image in [self] + self.copies:
            if block < len(image.blocks) and image.blocks[block]:
                image.blocks[block] += (stamp,)

    def settle(self, block, stamp):
        self.blocks[block] = (stamp,)

    def is_settled(self, block):
        return len(self.blocks[block] or ()) == 1

    def verify(self, where, first, stamps):
        wrong = [f'block {block} holds {stamp}, not {self.blocks[block]}'
                 for block, stamp in enumerate(stamps, first)
                 if self.blocks[block] and stamp not in self.blocks[block]]
        if wrong:
            raise Failure(f'wrong data in {len(wrong)} blocks of {where}: ' + '; '.join(wrong[:5]))
