"""Pages of lists and indexes, and the feed."""

import json
import math
import random
from collections.abc import AsyncGenerator, AsyncIterator
from contextlib import aclosing, suppress
from dataclasses import replace

import httpx

from ._scope import Scope
from ._types import Change, Json, Record, parse_record
from ._wire import Request, query_string
from .errors import ProblemError, UnreachableError, _problem

_MAX_LINE_BYTES = 1 << 20


async def read_page(scope: Scope, path: str, parameters: Json, region: str = "") -> tuple[Json, str]:
    """Return a page, and the home if the whole range is pinned. If `region` is given, no other is asked."""
    prefix, deadline = parameters.get("prefix", ""), scope.deadline()
    request = Request("GET", path + query_string(parameters), keys=[prefix], region=region, strict=bool(region))
    reply = await scope.call(request, deadline)
    for pinned, home in reply.body.get("pinned", {}).items():
        if prefix.startswith(pinned):
            scope.world.pin(pinned, home)
    home = reply.body.get("home") or scope.world.home_of([prefix])
    if home and home != reply.response.headers.get("X-Served-By"):
        reply = await scope.call(replace(request, region=home), deadline)
    return reply.body, home


def items(page: Json) -> list[Record]:
    return [parse_record(item | {"version_vector": page["version_vector"]}) for item in page["items"]]


def check_complete(page: Json) -> None:
    if pinned := page.get("pinned"):
        detail = f"The result lacks keys that are pinned to other regions: {pinned}. Read those by their own prefix."
        raise _problem(page | {"type": "pinned", "status": 421, "detail": detail})


async def records(
    scope: Scope, path: str, parameters: Json, limit: int | None, size: int
) -> AsyncGenerator[Record, None]:
    left = math.inf if limit is None else limit
    if left == 0:
        return
    page, home = await read_page(scope, path, parameters | {"limit": min(left, size)})
    pinned: Json = {}
    while True:
        for item in items(page):
            yield item
        left -= len(page["items"])
        pinned |= page.get("pinned", {})
        if left <= 0 or not page.get("next"):
            break
        query = query_string(parameters | {"limit": min(left, size), "after": page["next"]})
        request = Request("GET", path + query, region=page.get("next_region", home), strict="next_region" in page)
        page = (await scope.call(request)).body
    check_complete({"pinned": pinned})


async def _events(chunks: AsyncIterator[bytes]) -> AsyncGenerator[dict[str, str], None]:
    """Yield each complete server-sent event until the connection ends."""
    event: dict[str, str] = {}
    rest = b""
    with suppress(httpx.RequestError):
        async for chunk in chunks:
            # The bytes are split, since a key may contain what Unicode counts as a line break.
            *lines, rest = (rest + chunk).split(b"\n")
            for line in lines:
                if text := line.rstrip(b"\r").decode():
                    name, _, value = text.partition(":")
                    event[name] = value.removeprefix(" ")
                else:
                    yield event
                    event = {}
            if len(rest) > _MAX_LINE_BYTES:
                return


async def _connect(scope: Scope, request: Request, last_id: str) -> httpx.Response:
    """Prefer a region that can serve the session. Events from across a partition would make it need both sides."""
    headers = {"Last-Event-ID": last_id}
    try:
        return (await scope.call(replace(request, headers=headers))).response
    except ProblemError as error:
        if error.name not in ("not-caught-up", "malformed"):
            raise
    return (await scope.call(replace(request, headers=headers | {"X-Min-Version-Vector": ""}))).response


async def changes(scope: Scope, prefixes: list[str], last_id: str) -> AsyncGenerator[Change, None]:
    request = Request("GET", "/changes" + query_string({"prefix": prefixes}), keys=prefixes, stream=True)
    connected = False
    while not scope.world.closed:
        try:
            response = await _connect(scope, request, last_id)
        except (ProblemError, UnreachableError) as error:
            status = error.status if isinstance(error, ProblemError) else 503
            if status == 410 and last_id:
                last_id = ""
            elif not connected or (400 <= status < 500 and status not in (408, 429)):
                raise
        else:
            connected = True
            homes = response.headers.get_list("X-Pinned-To", split_commas=True)
            at_home = response.headers.get("X-Served-By") in homes
            async with scope.world.transport.chunks(response) as chunks, aclosing(_events(chunks)) as events:
                if homes and not at_home and request.region not in homes:
                    request.region = homes[0]
                    continue
                if at_home and last_id:  # Changes of pinned keys are not replayed.
                    scope.vector.merge(response.headers.get("X-Version-Vector", ""))
                    yield Change(last_id, start=True)
                async for event in events:
                    if scope.world.closed:
                        return
                    last_id = event.get("id", last_id)
                    if change := _parse_change(event, last_id):
                        scope.vector.merge(last_id)
                        yield change
        await scope.world.transport.sleep(random.uniform(0.1, 0.5))


def _parse_change(event: dict[str, str], version: str) -> Change | None:
    name = event.get("event", "message")
    if name == "message" and event.get("data"):
        data = json.loads(event["data"])
        return Change(version, kind=data["class"], key=data["key"])
    return Change(version, start=True) if name == "start" else None
