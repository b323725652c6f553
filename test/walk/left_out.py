# SPDX-License-Identifier: GPL-2.0-only
"""Combinations that cmirror does not survive yet. Delete a row to put it into the walk.

A round has the traits of all its steps and of all states that it has passed through. The walk
takes no step that would give it every trait of a row.
"""

LEFT_OUT = {
    # On request, plain LVM runs the mirror, without leg states.
    'array loss under plain LVM': {'plain', 'storage'},
    'third leg added while plain LVM runs the mirror': {'stacked'},
}


def is_left_out(traits):
    return any(row <= traits for row in LEFT_OUT.values())


def traits_of(volume):
    """The traits of a state that outlasts the step which caused it."""
    if volume.is_exclusive and volume.is_plain and (volume.is_mirror or volume.snapshots):
        yield 'plain'
