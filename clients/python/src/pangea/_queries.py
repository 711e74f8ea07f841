"""The state of a session, and its calls that find, follow or erase many records."""

import builtins
from collections.abc import AsyncGenerator, Mapping, Sequence
from dataclasses import replace
from urllib.parse import quote

from typing_extensions import Self

from . import _streams, _types, _wire
from ._batch import send_lines
from ._scope import Scope
from ._types import Ack, Change, Conflict, Erasure, Kind, Matched, Record, TagQuery
from ._wire import Request, path_of, query_string, segment
from .errors import NotFoundError, ProblemError, UnreachableError


class BaseSession:
    """The methods of a session that send nothing."""

    def __init__(self, scope: Scope) -> None:
        self._scope = scope

    @property
    def seen(self) -> str:
        """The version vector of all that the session has read and written."""
        return str(self._scope.vector)

    @property
    def cookie(self) -> str:
        """The version vector, encoded for a cookie. Pass it to `Client.session` in the user's next request."""
        return quote(self.seen, safe="")

    @property
    def stale(self) -> bool:
        """Whether the policy "stale" has let a read return data that may be older than what the session has seen."""
        return self._scope.vector.stale

    @property
    def was_reset(self) -> bool:
        """Whether the policy "reset" has made the session forget what it had seen."""
        return self._scope.vector.resets > 0

    def reset(self) -> None:
        """Forget what the session has seen, so that reads may return older data."""
        self._scope.vector.clear()

    def with_timeout(self, seconds: float) -> Self:
        """Return a view of this session whose calls have another timeout."""
        return type(self)(replace(self._scope, timeout=seconds))

    def with_trace(self, traceparent: str | None, tracestate: str | None = None) -> Self:
        """Return a view of this session that sends W3C trace headers. Values that HTTP forbids are left out."""
        given = {"traceparent": traceparent, "tracestate": tracestate}
        trace = {name: text.strip() for name, text in given.items() if text and text.isascii() and text.isprintable()}
        return type(self)(replace(self._scope, trace=trace))


class QuerySession(BaseSession):
    """The calls of AsyncSession that cover many records."""

    async def read(
        self, *records: tuple[Kind, str], tags: Mapping[str, TagQuery] | None = None
    ) -> builtins.list[Record | None]:
        """Read up to 1,000 records from one snapshot. `tags` selects parts of sets, by key."""
        if not all(len(record) == 2 and isinstance(record[0], str) for record in records):
            raise TypeError("Give each record as its own argument, as in read((kind, key), (kind, key)).")
        parts = {("tags", key): _wire.tag_members(query) for key, query in (tags or {}).items()}
        lines = [{"class": kind, "key": key} | parts.get((kind, key), {}) for kind, key in records]
        results = await send_lines(self._scope, Request("POST", "/read"), lines)
        for result in results:
            if result.error and not isinstance(result.error, NotFoundError):
                raise result.error
        return [None if result.error else result for result in results]

    def list(
        self,
        kind: Kind,
        prefix: str = "",
        *,
        after: str | None = None,
        descending: bool = False,
        limit: int | None = None,
        page_size: int = 100,
        max_tags: int | None = None,
    ) -> AsyncGenerator[Record, None]:
        """Iterate over the records under a prefix, in the order of their keys."""
        parameters = {"prefix": prefix, "after": after, "order": "desc" if descending else None, "tags": max_tags}
        return _streams.records(self._scope, path_of(kind), parameters, limit, page_size)

    def query(
        self,
        index: str,
        *equal: str | float,
        start: str | float | None = None,
        stop: str | float | None = None,
        descending: bool = False,
        limit: int | None = None,
        page_size: int = 100,
    ) -> AsyncGenerator[Record, None]:
        """Iterate over an index. `equal` fixes the leading fields; the next is at least `start`, and below `stop`."""
        parameters = _wire.index_range(equal, start, stop) | {"order": "desc" if descending else None}
        return _streams.records(self._scope, f"/index/{segment(index)}", parameters, limit, page_size)

    async def query_page(
        self,
        index: str,
        *equal: str | float,
        start: str | float | None = None,
        stop: str | float | None = None,
        descending: bool = False,
        limit: int = 100,
        after: str | None = None,
    ) -> tuple[builtins.list[Record], str | None]:
        """Return one page of `query`, and the cursor to pass as `after`. Only the last page has no cursor."""
        region, _, cursor = (after or "").rpartition("~")
        paging = {"order": "desc" if descending else None, "limit": limit, "after": cursor}
        parameters = _wire.index_range(equal, start, stop) | paging
        page, _ = await _streams.read_page(self._scope, f"/index/{segment(index)}", parameters, region)
        _streams.check_complete(page)
        return _streams.items(page), f"{page.get('next_region', '')}~{page['next']}" if page.get("next") else None

    async def count(
        self, index: str, *equal: str | float, start: str | float | None = None, stop: str | float | None = None
    ) -> int:
        """Count the records that `query` would find."""
        parameters = _wire.index_range(equal, start, stop) | {"count": "true"}
        page, _ = await _streams.read_page(self._scope, f"/index/{segment(index)}", parameters)
        _streams.check_complete(page)
        return int(page["count"])

    def watch(self, *prefixes: str, after: str | None = None) -> AsyncGenerator[Change, None]:
        """Follow the changes under the prefixes, across failures. `after` is the `version` of an earlier change."""
        return _streams.changes(
            self._scope, _wire.strings(prefixes), _wire.check_header("after", after) if after else ""
        )

    async def conflicts(
        self, kind: Kind | None = None, *, key: str = "", prefix: str = "", before: str = ""
    ) -> AsyncGenerator[Conflict, None]:
        """Iterate over the writes that the responding region has lost, newest first."""
        region = ""
        while True:
            query = query_string({"class": kind, "key": key, "prefix": prefix, "before": before})
            reply = await self._scope.call(Request("GET", f"/conflicts{query}", keys=[key or prefix], region=region))
            page, region = reply.body["conflicts"], reply.response.headers.get("X-Served-By", "")
            for item in page:
                yield _types.parse_conflict(item)
            if not (before := reply.body.get("next") or (page[-1]["id"] if page else "")):
                return

    async def preview_erasure(self, *, prefixes: Sequence[str] = (), keys: Sequence[str] = ()) -> Matched:
        """Count what `erase` would cover, and erase nothing."""
        reply = await self._scope.call(_wire.erasure_request("/erasures/preview", prefixes, keys))
        return Matched(**_types.known_fields(Matched, reply.body["matched"]))

    async def erase(self, *, prefixes: Sequence[str] = (), keys: Sequence[str] = (), ack: Ack | None = None) -> str:
        """Start to erase records from all regions and logs, and return the id of the erasure."""
        request = replace(_wire.erasure_request("/erasures", prefixes, keys), write=True, anywhere=True)
        request.headers["X-Ack"] = ack or ("all" if self._scope.world.ack == "all" else "peer")
        return str((await self._scope.call(request)).body["id"])

    async def erasure(self, id: str) -> Erasure:
        """Return the progress of an erasure."""
        return _types.parse_erasure((await self._scope.call(Request("GET", f"/erasures/{segment(id)}"))).body)

    async def watch_erasure(self, id: str) -> AsyncGenerator[Erasure, None]:
        """Yield the progress of an erasure whenever it changes, until it is done. Outages do not end the loop."""
        last = None
        while True:
            try:
                if (now := await self.erasure(id)) != last:
                    yield (last := now)
                if now.done:
                    return
            except (UnreachableError, ProblemError) as error:
                if isinstance(error, ProblemError) and error.status < 500:
                    raise
            await self._scope.world.transport.sleep(1)
