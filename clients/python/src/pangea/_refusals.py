"""What the failures of attempts mean for a call."""

import math
import time
from collections.abc import Sequence

import httpx

from ._health import Endpoint
from ._wire import Request
from .errors import BehindError, PangeaError, ProblemError

NOT_SENT = (httpx.ConnectError, httpx.ConnectTimeout, httpx.PoolTimeout, httpx.ProxyError)
TRY_NEXT = {"other-region", "not-ready", "no-region-ready", "not-caught-up"}
TRY_EACH_ONCE = {"rights-away", "index-building", "no-index", "trimmed"}


def is_ambiguous(error: ProblemError) -> bool:
    """Report whether the request may have been written. A problem without a name comes from a proxy."""
    if error.name:
        return error.status >= 500 and error.status != 503
    return error.status >= 500 or error.status < 400 or error.status == 408


def weight(error: PangeaError) -> int:
    """Rank the failures of a call by how much they tell the application."""
    if not isinstance(error, ProblemError) or error.name == "pinned":
        return 0
    if error.name in TRY_EACH_ONCE or error.name == "absent":
        return 3
    return 2 if error.name in ("not-caught-up", "not-acknowledged") else 1


def settles(error: PangeaError, request: Request) -> bool:
    """Report whether the error holds for earlier attempts too."""
    name = error.name if isinstance(error, ProblemError) else ""
    if name in ("taken", "absent"):
        return request.path.startswith("/handle/")
    return name in ("not-acknowledged", "idempotency-key-reused")


def is_behind(error: ProblemError) -> bool:
    """Report whether the session's vector caused the refusal. One that names an unknown region is `malformed`."""
    return isinstance(error, BehindError) or (error.name == "malformed" and "X-Min-Version-Vector" in str(error))


class CatchUp:
    """Decides how long a call waits for regions to catch up with its session."""

    def __init__(self, timeout: float) -> None:
        self._timeout = timeout
        self.refused = False
        self.first_round = True
        self.deadline = math.inf
        self.cut_off: set[Endpoint] = set()  # those that have said in this round that they cannot catch up

    def note(self, endpoint: Endpoint, error: BehindError, sent_at: float) -> None:
        self.refused = True
        self.deadline = min(self.deadline, sent_at + self._timeout)
        if error.body.get("unreachable"):
            self.cut_off.add(endpoint)

    def next_round(self) -> None:
        self.first_round = False
        self.cut_off.clear()

    def timed_out(self) -> bool:
        return time.monotonic() >= self.deadline

    def is_over(self, candidates: Sequence[Endpoint], tried: set[Endpoint]) -> bool:
        healthy = {endpoint for endpoint in candidates if not endpoint.failing}
        return (bool(self.cut_off) and healthy <= self.cut_off) or (self.timed_out() and healthy <= tried)
