"""The options and results of calls."""

import os
import re
import ssl
from collections.abc import Callable, Sequence
from dataclasses import dataclass, fields
from datetime import datetime, timedelta
from typing import Any, Literal, TypedDict

from .errors import PangeaError, _problem

Json = dict[str, Any]
Kind = Literal["profile", "prefs", "counter", "tags", "text", "handle", "stock"]
Ack = Literal["local", "peer", "all"]
OnBehind = Literal["fail", "stale", "reset"]
Expiry = timedelta | datetime | float | str


@dataclass(frozen=True)
class Attempt:
    """One request to one address. `status` is None if no response came."""

    address: str
    region: str
    method: str
    route: str
    status: int | None
    seconds: float


class ClientOptions(TypedDict, total=False):
    """The settings of a client."""

    timeout: float
    reconnect_timeout: float
    on_behind: OnBehind
    behind_timeout: float
    ack: Ack
    token: str | None
    token_file: str | os.PathLike[str] | None
    ca_file: str | os.PathLike[str] | None
    tls: ssl.SSLContext | None
    proxy: str | None
    max_connections: int
    observe: Callable[[Attempt], None] | None


class LineOptions(TypedDict, total=False):
    """The expiry and the condition of a write."""

    expires: Expiry | None
    if_match: str
    if_absent: bool
    if_exists: bool


class WriteOptions(LineOptions, total=False):
    """The options of a single write or a whole batch."""

    ack: Ack | None
    idempotency_key: str | None


class TagQuery(TypedDict, total=False):
    """A page of a set, or those of the tags in `has` that are members."""

    limit: int
    after: str | None
    descending: bool
    has: Sequence[str]


@dataclass(frozen=True)
class Record:
    """A record that was read or written. Fields that the response lacks have their defaults."""

    key: str = ""
    value: Any = None  # JSON, a count, a list of tags, a text, a claimant, or the units left
    version: str = ""
    etag: str = ""
    expires: datetime | None = None
    changed: bool | None = None  # whether the write changed a set
    size: int | None = None  # the size of the whole set
    next: str | None = None  # the cursor of the set's next page
    tag: str | None = None  # the match in an index of tags
    here: int | None = None  # the units that the region can sell without asking others
    frozen: int | None = None
    shares: dict[str, int] | None = None
    frozen_in: dict[str, int] | None = None
    error: PangeaError | None = None  # why this write of a plain batch failed
    repeated: bool = False  # an earlier attempt wrote the atomic batch, so there is no value

    def __repr__(self) -> str:
        names = [field.name for field in fields(self) if getattr(self, field.name) != field.default]
        return f"Record({', '.join(f'{name}={getattr(self, name)!r}' for name in names)})"


@dataclass(frozen=True)
class Change:
    """An event of the feed. At a `start`, read everything again; otherwise read the named record."""

    version: str
    start: bool = False
    kind: Kind | None = None
    key: str = ""


@dataclass(frozen=True)
class Conflict:
    """A write whose value `lost` was replaced by the concurrent value `won`."""

    id: str
    kind: Kind
    key: str
    at: datetime
    lost: Any
    won: Any
    field: str = ""
    reason: str = ""


@dataclass(frozen=True)
class Matched:
    """What an erasure covers. If `more` is set, the count stopped early."""

    records: int
    handles: int
    more: bool = False
    unmatched: int = 0


@dataclass(frozen=True)
class Erasure:
    """The progress of an erasure."""

    id: str
    done: bool
    matched: Matched | None = None
    stage: str = ""
    waits_for: Sequence[str] = ()
    detail: str = ""
    warning: str = ""


def known_fields(result: type, body: Json) -> Json:
    """Return the members that a result class has fields for, since newer servers may send more."""
    return {field.name: body[field.name] for field in fields(result) if field.name in body}


def parse_time(text: str) -> datetime:
    """Parse RFC 3339. Python 3.10 takes no "Z", and only fractions of three or six digits."""
    return datetime.fromisoformat(re.sub(r"\.\d+", lambda m: m[0].ljust(7, "0")[:7], text).replace("Z", "+00:00"))


def parse_record(body: Json) -> Record:
    key: str = body.get("key") or body.get("name", "")
    if body.get("status", 200) >= 400:
        return Record(key, error=_problem(body))
    value = next((body[name] for name in ("value", "tags", "text", "claimant", "left") if name in body), None)
    expires = parse_time(body["expires"]) if body.get("expires") else None
    parsed = {"key": key, "value": value, "expires": expires, "version": body.get("version_vector", "")}
    return Record(**known_fields(Record, body | parsed))


def parse_conflict(body: Json) -> Conflict:
    values = {side: body[side].get("value") for side in ("lost", "won")}
    return Conflict(**known_fields(Conflict, body | values | {"kind": body["class"], "at": parse_time(body["at"])}))


def parse_erasure(body: Json) -> Erasure:
    matched = Matched(**known_fields(Matched, body["matched"])) if "matched" in body else None
    return Erasure(**known_fields(Erasure, body | {"done": body["status"] == "done", "matched": matched}))
