"""Requests with several lines."""

from collections.abc import Mapping
from copy import deepcopy
from dataclasses import replace
from typing import Any

from typing_extensions import Self, Unpack

from ._refusals import is_ambiguous
from ._scope import Scope
from ._types import Expiry, Json, Kind, LineOptions, Record, WriteOptions, parse_record
from ._wire import Request, check_options, edit_members, encode, is_conditional, line_members, write_request
from .errors import PangeaError, ProblemError, _unknown

_FINAL = ("pinned", "not-acknowledged", "idempotency-key-reused")  # These hold for earlier attempts too.


class Batch:
    """Writes for `Session.batch` or `Session.atomic`. The methods mirror those of a session, and can be chained."""

    def __init__(self) -> None:
        self._lines: list[Json] = []

    def __len__(self) -> int:
        return len(self._lines)

    def _append(self, op: str, key: str, options: LineOptions, **members: Any) -> Self:
        check_options(options, LineOptions)
        # The id keeps a line's idempotency key the same if the line is sent on to its home.
        self._lines.append({"op": op, "key": key, "id": str(len(self)), **deepcopy(members), **line_members(options)})
        return self

    def put_profile(self, key: str, value: Any, **options: Unpack[LineOptions]) -> Self:
        return self._append("profile.put", key, options, value=value)

    def patch_prefs(self, key: str, fields: Mapping[str, Any], **options: Unpack[LineOptions]) -> Self:
        return self._append("prefs.patch", key, options, value=dict(fields))

    def add(self, key: str, by: int = 1, **options: Unpack[LineOptions]) -> Self:
        return self._append("counter.decr" if by < 0 else "counter.incr", key, options, by=abs(by))

    def add_tag(self, key: str, tag: str, **options: Unpack[LineOptions]) -> Self:
        return self._append("tags.add", key, options, tag=tag)

    def remove_tag(self, key: str, tag: str, **options: Unpack[LineOptions]) -> Self:
        return self._append("tags.remove", key, options, tag=tag)

    def splice(
        self,
        key: str,
        *,
        at: int | None = None,
        delete: int = 0,
        insert: str = "",
        seen: str | None = None,
        **options: Unpack[LineOptions],
    ) -> Self:
        return self._append("text.splice", key, options, **edit_members(at, delete, insert, seen))

    def claim(self, name: str, claimant: str) -> Self:
        return self._append("handle.put", name, {}, claimant=claimant)

    def release(self, name: str, claimant: str) -> Self:
        return self._append("handle.delete", name, {}, claimant=claimant)

    def add_stock(self, key: str, units: int = 1) -> Self:
        return self._append("stock.add", key, {}, by=units)

    def take_stock(self, key: str, units: int = 1) -> Self:
        return self._append("stock.take", key, {}, by=units)

    def delete(self, kind: Kind, key: str, **options: Unpack[LineOptions]) -> Self:
        return self._append(f"{kind}.delete", key, options)

    def expire(self, kind: Kind, key: str, when: Expiry, **options: Unpack[LineOptions]) -> Self:
        return self._append(f"{kind}.expire", key, {**options, "expires": when})

    def set_counter(self, key: str, value: int, **options: Unpack[LineOptions]) -> Self:
        """Set a counter. This needs the role operator, and a plain batch."""
        return self._append("counter.set", key, options, value=value)

    def set_stock(self, key: str, units: int, *, restock: bool = False) -> Self:
        """Set a stock as `set_counter` does. Raising one that has sales needs `restock`."""
        return self._append("stock.set", key, {}, value=units, restock=restock)


async def _send(scope: Scope, request: Request, lines: list[Json], deadline: float) -> list[Record]:
    request = replace(request, body=b"".join(encode(line) + b"\n" for line in lines), lines=len(lines))
    request.keys = [line["key"] for line in lines if not (line.get("op") or line["class"]).startswith("handle")]
    request.conditional |= any(map(is_conditional, lines))
    reply = await scope.call(request, deadline)
    records = [parse_record({"key": line["key"]} | result) for line, result in zip(lines, reply.lines, strict=True)]
    for i, record in enumerate(records):
        error = record.error
        if not isinstance(error, ProblemError) or error.name in _FINAL:
            continue
        if request.write and (reply.in_doubt or is_ambiguous(error)):
            records[i] = replace(record, error=_unknown(error))
    return records


async def send_lines(scope: Scope, request: Request, lines: list[Json]) -> list[Record]:
    """Send independent lines, and repeat those that are pinned elsewhere at their homes."""
    deadline = scope.deadline()
    records = await _send(scope, request, lines, deadline) if lines else []
    elsewhere: dict[str, list[int]] = {}
    for i, record in enumerate(records):
        if isinstance(error := record.error, ProblemError) and error.name == "pinned":
            scope.world.pin(error.body.get("prefix", ""), error.body["home"])
            elsewhere.setdefault(error.body["home"], []).append(i)
    for home, positions in elsewhere.items():
        if await scope.world.endpoints_in(home, deadline):
            # A read is repeated whole, so that it comes from one snapshot unless its keys have several homes.
            sent = positions if request.write else range(len(lines))
            try:
                results = await _send(scope, replace(request, region=home), [lines[i] for i in sent], deadline)
            except PangeaError as failure:  # The results of the other lines stand.
                results = [replace(records[i], error=failure) for i in sent]
            for i, result in zip(sent, results, strict=True):
                if getattr(result.error, "name", "") != "pinned":
                    records[i] = result
    return records


async def send_atomic(scope: Scope, lines: list[Json], options: WriteOptions) -> list[Record]:
    request = write_request("POST", "/batch?atomic=true", b"", options, scope.world.ack)
    if not any(line["op"] == "handle.delete" for line in lines):
        request.claimants = {n: line["claimant"] for n, line in enumerate(lines, 1) if line["op"] == "handle.put"}
        request.anywhere = bool(request.claimants)
    return await _send(scope, request, lines, scope.deadline()) if lines else []
