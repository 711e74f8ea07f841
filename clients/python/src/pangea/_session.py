"""The calls on single records and batches. The blocking session wraps these methods."""

import builtins
import inspect
import random
import time
from collections.abc import Callable, Mapping
from contextlib import suppress
from typing import Any

from typing_extensions import Unpack

from . import _wire
from ._batch import Batch, send_atomic, send_lines
from ._numbers import restore_digits
from ._queries import QuerySession
from ._types import Ack, Expiry, Json, Kind, Record, TagQuery, WriteOptions
from ._wire import Request, encode, path_of, query_string, write_request
from .errors import ConditionError, NotAcknowledgedError, NotFoundError, PangeaError, _unknown

_MAX_EDIT_BYTES = 256 << 10
_EDIT_PART_CHARS = 40_000  # A character takes up to six bytes in JSON.
_MAX_TEXT_CHARS = 1_000_000


class AsyncSession(QuerySession):
    """One user's view of the data, which never goes back in time in any region."""

    async def _read(self, kind: Kind, key: str, query: str = "", etag: str = "") -> Record:
        request = Request("GET", path_of(kind, key) + query, keys=[] if kind == "handle" else [key])
        if etag:
            request.headers["If-None-Match"] = '"' + _wire.check_header("etag", etag).strip('"') + '"'
        return (await self._scope.call(request)).record(key)

    async def _read_profile(self, key: str) -> tuple[Record | None, bytes]:
        """Return a profile and the text of its response."""
        with suppress(NotFoundError):
            reply = await self._scope.call(Request("GET", path_of("profile", key), keys=[key]))
            return reply.record(key), reply.response.content
        return None, b""

    async def _write(self, method: str, kind: Kind, key: str, verb: str, body: Any, options: WriteOptions) -> Record:
        content = b"" if method == "DELETE" or verb == "/expire" else encode(body)
        return await self._send(method, kind, key, verb, content, options)

    async def _send(
        self, method: str, kind: Kind, key: str, verb: str, content: bytes, options: WriteOptions
    ) -> Record:
        request = write_request(method, path_of(kind, key) + verb, content, options, self._scope.world.ack)
        request.keys = [] if kind == "handle" else [key]
        if kind == "tags":
            request.headers["Prefer"] = "return=minimal"
        return (await self._scope.call(request)).record(key)

    async def get(self, kind: Kind, key: str, *, etag: str = "") -> Record | None:
        """Read a record with its entity tag and expiry. Raise NotModifiedError if it still has `etag`."""
        with suppress(NotFoundError):
            return await self._read(kind, key, etag=etag)
        return None

    async def profile(self, key: str, default: Any = None) -> Any:
        """Return the value of a profile, or `default` if it is absent."""
        return record.value if (record := await self.get("profile", key)) else default

    async def put_profile(self, key: str, value: Any, **options: Unpack[WriteOptions]) -> Record:
        """Replace a profile with any JSON value."""
        return await self._write("PUT", "profile", key, "", value, options)

    async def update(
        self, key: str, change: Callable[[Any], Any], *, expires: Expiry | None = None, ack: Ack | None = None
    ) -> Record:
        """Replace a profile with `change(value)`, where the value is None if the profile is absent.

        If another write comes first, `change` is called again, so it must have no side effects.
        """
        deadline, backoff = self._scope.deadline(), 0.004
        while True:
            began = time.monotonic()
            current, text = await self.with_timeout(deadline - began)._read_profile(key)
            value = change(current.value if current else None)
            if inspect.isawaitable(value):
                value = await value
            if value is None:
                raise TypeError("The function given to update returned None. It must return the new value.")
            options: WriteOptions = {"if_match": current.etag} if current else {"if_absent": True}
            options.update({"expires": expires, "ack": ack})
            content = restore_digits(text, encode(value))
            remaining = self.with_timeout(deadline - time.monotonic())
            try:
                return await remaining._send("PUT", "profile", key, "", content, options)
            except ConditionError:
                backoff, now = min(backoff * 2, 0.128), time.monotonic()
                if now + backoff + (now - began) > deadline:
                    raise
            await self._scope.world.transport.sleep(random.uniform(0, backoff))

    async def prefs(self, key: str) -> dict[str, Any] | None:
        """Return the fields of prefs, or None if the record is absent."""
        return record.value if (record := await self.get("prefs", key)) else None

    async def patch_prefs(self, key: str, fields: Mapping[str, Any], **options: Unpack[WriteOptions]) -> Record:
        """Set the given fields. None removes a field."""
        return await self._write("PATCH", "prefs", key, "", dict(fields), options)

    async def counter(self, key: str) -> int:
        """Return the value of a counter, which starts at 0."""
        return int((await self._read("counter", key)).value)

    async def add(self, key: str, by: int = 1, **options: Unpack[WriteOptions]) -> int:
        """Add a positive or negative number to a counter, and return the new value."""
        if by == 0 and not options:
            return await self.counter(key)
        verb = "/decr" if by < 0 else "/incr"
        return int((await self._write("POST", "counter", key, verb, {"by": abs(by)}, options)).value)

    async def tags(self, key: str) -> builtins.list[str]:
        """Return a whole set, sorted."""
        return list((await self._read("tags", key)).value)

    async def query_tags(self, key: str, **query: Unpack[TagQuery]) -> Record:
        """Read a part of a set, with the `size` of the whole and the cursor `next`."""
        if "has" in query:  # Many tags would not fit in a URL.
            return (await self.read(("tags", key), tags={key: query}))[0] or Record(key, [], size=0)
        return await self._read("tags", key, query_string(_wire.tag_members(query)))

    async def add_tag(self, key: str, tag: str, **options: Unpack[WriteOptions]) -> bool:
        """Add a tag to a set, and report whether it was new in this region."""
        return bool((await self._write("POST", "tags", key, "/add", {"tag": tag}, options)).changed)

    async def remove_tag(self, key: str, tag: str, **options: Unpack[WriteOptions]) -> bool:
        """Remove a tag from a set, and report whether it was a member in this region."""
        return bool((await self._write("POST", "tags", key, "/remove", {"tag": tag}, options)).changed)

    async def text(self, key: str) -> Record:
        """Read a text. Pass its `version` to `splice` as `seen`."""
        return await self._read("text", key)

    async def splice(
        self,
        key: str,
        *,
        at: int | None = None,
        delete: int = 0,
        insert: str = "",
        seen: str | None = None,
        **options: Unpack[WriteOptions],
    ) -> Record:
        """Replace `delete` characters at `at`, by default the end. Positions refer to the version `seen`."""
        edit = _wire.edit_members(at, delete, insert, seen)
        if len(encode(edit)) > _MAX_EDIT_BYTES:
            return await self._splice_in_parts(key, edit, options)
        return await self._write("POST", "text", key, "/splice", edit, options)

    async def _splice_in_parts(self, key: str, edit: Json, options: WriteOptions) -> Record:
        """Send the last part first, since each part goes in front of the one before."""
        record, insert, chosen = await self.text(key), edit["insert"], options.get("idempotency_key")
        if len(record.value) + len(insert) - edit["delete"] > _MAX_TEXT_CHARS:
            raise ValueError(f"A text has at most {_MAX_TEXT_CHARS:,} characters.")
        if chosen and "seen" not in edit:
            raise ValueError(
                "An edit of over 256 KiB with an idempotency key needs `seen`, so that it can be repeated."
            )
        edit.setdefault("seen", record.version)
        for n, start in enumerate(reversed(range(0, len(insert), _EDIT_PART_CHARS))):
            part = edit | {"insert": insert[start : start + _EDIT_PART_CHARS]}
            try:
                record = await self._write("POST", "text", key, "/splice", part, options)
            except NotAcknowledgedError:
                if start == 0:  # The acknowledgement of the final part covers the others.
                    raise
            except PangeaError as error:
                if n > 0:
                    raise _unknown(error) from error
                raise
            edit["delete"] = 0
            options.update({"if_absent": False, "idempotency_key": chosen and f"{chosen}/{n + 1}"})
        return record

    async def handle(self, name: str, *, nearby: bool = False) -> str | None:
        """Return the claimant of a handle, or None. With `nearby`, read the local copy instead of asking the owner."""
        with suppress(NotFoundError):
            return str((await self._read("handle", name, "?consistency=eventual" if nearby else "")).value)
        return None

    async def claim(self, name: str, claimant: str, **options: Unpack[WriteOptions]) -> None:
        """Claim a name that is unique across regions. Raise TakenError if another claimant holds it."""
        await self._write("PUT", "handle", name, "", {"claimant": claimant}, options)

    async def release(self, name: str, claimant: str, **options: Unpack[WriteOptions]) -> None:
        """Release a handle. Raise NotFoundError if it is free, and TakenError if another claimant holds it."""
        await self._write("DELETE", "handle", name, query_string({"claimant": claimant}), None, options)

    async def stock(self, key: str) -> Record:
        """Read a stock. Its `value` is the number of units left in the world."""
        return await self._read("stock", key)

    async def add_stock(self, key: str, units: int = 1, **options: Unpack[WriteOptions]) -> Record:
        """Put units on sale."""
        return await self._write("POST", "stock", key, "/add", {"by": units}, options)

    async def take_stock(self, key: str, units: int = 1, **options: Unpack[WriteOptions]) -> Record:
        """Take all the units or none. Raise SoldOutError if too few are left."""
        return await self._write("POST", "stock", key, "/take", {"by": units}, options)

    async def delete(self, kind: Kind, key: str, **options: Unpack[WriteOptions]) -> None:
        """Delete a record, if it exists. Handles and stock cannot be deleted."""
        await self._write("DELETE", kind, key, "", None, options)

    async def expire(self, kind: Kind, key: str, when: Expiry, **options: Unpack[WriteOptions]) -> Record:
        """Set only the expiry of a record. Raise NotFoundError if it is absent."""
        return await self._write("POST", kind, key, "/expire", None, {**options, "expires": when})

    async def batch(self, batch: Batch, **options: Unpack[WriteOptions]) -> builtins.list[Record]:
        """Make independent writes in one request. Check the `error` of each result."""
        request = write_request("POST", "/batch", b"", options, self._scope.world.ack)
        return await send_lines(self._scope, request, list(batch._lines))

    async def atomic(self, batch: Batch, **options: Unpack[WriteOptions]) -> builtins.list[Record]:
        """Make all the writes or none. The claimant of a handle must be unique to this call."""
        return await send_atomic(self._scope, list(batch._lines), options)
