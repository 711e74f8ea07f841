"""The exceptions that calls raise."""

from typing import Any


class PangeaError(Exception):
    """The base class of all errors of a call."""


class UnknownOutcomeError(PangeaError):
    """The write may have happened, or may still happen. `__cause__` is the last failure."""


class UnreachableError(PangeaError):
    """No address responded in time. Nothing was written."""


class OlderBuildError(PangeaError):
    """The server is too old for this client. Nothing was written."""


class ProblemError(PangeaError):
    """A server responded with an error. `name` is its stable name, and `body` has all its members."""

    def __init__(self, body: dict[str, Any]) -> None:
        super().__init__(body)
        self.body = body
        self.name: str = body["type"].removeprefix("/problems/")
        self.status: int = body["status"]
        self.line: int | None = body.get("line")

    def __str__(self) -> str:
        line = f" in line {self.line}" if self.line else ""
        return f"{self.status} {self.name}{line}: {self.body.get('detail', '')}"


class NotFoundError(ProblemError):
    """There is no such record, handle or erasure."""


class TakenError(ProblemError):
    """The handle is held by `body["claimant"]`."""


class SoldOutError(ProblemError):
    """Only `body["left"]` units are left."""


class ConditionError(ProblemError):
    """The condition of a write failed. `name` is "changed", "exists" or "gone"."""


class NotModifiedError(ProblemError):
    """The record still has the entity tag that was passed to `get`."""


class BehindError(ProblemError):
    """No reachable region has all that the session has seen."""


class NotAcknowledgedError(ProblemError):
    """One region has committed the write, but too few others have stored it."""


_CLASSES = {
    "absent": NotFoundError,
    "taken": TakenError,
    "sold-out": SoldOutError,
    "changed": ConditionError,
    "exists": ConditionError,
    "gone": ConditionError,
    "not-modified": NotModifiedError,
    "not-caught-up": BehindError,
    "not-acknowledged": NotAcknowledgedError,
}


def _problem(body: dict[str, Any]) -> ProblemError:
    return _CLASSES.get(body["type"].removeprefix("/problems/"), ProblemError)(body)


def _unknown(cause: PangeaError) -> UnknownOutcomeError:
    # A problem's detail may say that nothing was written, which is true only of the last attempt.
    reason = f"{cause.status} {cause.name}" if isinstance(cause, ProblemError) else cause
    error = UnknownOutcomeError(f"The write may have happened, or may still happen. The last attempt got: {reason}")
    error.__cause__ = cause
    return error
