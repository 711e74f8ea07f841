"""What all calls of a session have in common, and its policy for being behind."""

import math
import time
from dataclasses import dataclass, field, replace

from ._call import Call
from ._health import Endpoint
from ._refusals import is_behind
from ._types import OnBehind
from ._vector import Vector
from ._wire import Reply, Request
from ._world import World
from .errors import ProblemError


@dataclass
class Scope:
    """The settings of one view of a session. All views share the vector."""

    world: World
    vector: Vector
    timeout: float
    on_behind: OnBehind = "fail"
    behind_timeout: float = math.inf
    trace: dict[str, str] = field(default_factory=dict)
    only: Endpoint | None = None  # if set, each call makes one attempt, at this address

    def deadline(self) -> float:
        return time.monotonic() + self.timeout

    async def call(self, request: Request, deadline: float | None = None) -> Reply:
        deadline, resets = deadline or self.deadline(), self.vector.resets
        try:
            return await Call(self, request, deadline).run()
        except ProblemError as error:  # A write that may have been made raises UnknownOutcomeError instead.
            repeats = self.on_behind == "reset" or (self.on_behind == "stale" and not request.write)
            if not repeats or request.stream or not is_behind(error):
                raise
            if time.monotonic() >= deadline:
                if self.on_behind == "reset":
                    self.vector.reset(resets)
                raise
        if self.on_behind == "reset":
            return await self._repeat_and_reset(request, deadline, resets)
        self.vector.stale = True
        return await Call(replace(self, vector=Vector()), request, deadline).run()

    async def _repeat_and_reset(self, request: Request, deadline: float, resets: int) -> Reply:
        """Repeat a call without the vector, and then clear that, unless the repeat is behind too."""
        vector, caused_by_session = Vector() if self.vector.resets == resets else self.vector, True
        try:
            return await Call(replace(self, vector=vector), request, deadline).run()
        except ProblemError as error:
            caused_by_session = not is_behind(error)  # An edit is also behind if no region has its base.
            raise
        finally:
            if caused_by_session:
                self.vector.reset(resets)
                self.vector.merge(str(vector))
