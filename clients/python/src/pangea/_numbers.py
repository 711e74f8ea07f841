"""Keeps the digits of JSON numbers that a float cannot hold, when a value is read and written back."""

import re
from collections import defaultdict
from decimal import Decimal

# Strings and integers are matched only to skip them. Python's integers are exact.
_TOKEN = re.compile(rb'"(?:[^"\\]|\\.)*"|(-?\d+[.eE][-+\d.eE]+)|\d+')


def restore_digits(read: bytes, written: bytes) -> bytes:
    """Return the JSON text `written`, in which each float that was rounded from the text `read` has its digits again.

    Raise ValueError if it is ambiguous which number a float stands for.
    """
    literals: dict[bytes, list[bytes]] = defaultdict(list)
    for literal in filter(None, _TOKEN.findall(read)):
        literals[repr(float(literal)).encode()].append(literal)
    values = {short: {Decimal(each.decode()) for each in found} for short, found in literals.items()}

    def restore(token: re.Match[bytes]) -> bytes:
        short = token[0]
        if short not in values or values[short] == {Decimal(short.decode())}:
            return short
        if len(values[short]) > 1 or not literals[short]:
            raise ValueError(
                f"The update has written nothing: {short.decode()} was rounded, and may stand for several numbers. "
                "Store such numbers as strings."
            )
        return literals[short].pop()

    return _TOKEN.sub(restore, written)
