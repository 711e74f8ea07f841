"""Waiting for a world to recover from a fault."""

import time
from collections.abc import Callable
from contextlib import suppress

from pangea import BehindError


def eventually(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 60
    while time.monotonic() < deadline:
        with suppress(BehindError):
            if condition():
                return
        time.sleep(0.1)
    raise AssertionError("The condition did not hold within a minute.")
