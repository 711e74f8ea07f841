"""Requests and responses of the HTTP interface."""

import json
import math
import time
import uuid
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any, get_args
from urllib.parse import quote, urlencode

import httpx

from ._types import Ack, Expiry, Json, Kind, LineOptions, OnBehind, Record, TagQuery, WriteOptions, parse_record
from .errors import _problem


@dataclass
class Request:
    """A request, and what decides where it may be retried."""

    method: str
    path: str
    body: bytes = b""
    headers: dict[str, str] = field(default_factory=dict)
    keys: Sequence[str] = ()  # the keys that may be pinned
    region: str = ""  # the region to ask, if the client has an address there
    strict: bool = False  # no other region may be asked
    lines: int = 0  # the number of lines in a complete NDJSON response
    stream: bool = False
    write: bool = False
    conditional: bool = False  # two regions could each accept its condition
    anywhere: bool = False  # it may be repeated in any region
    claimants: dict[int, str] = field(default_factory=dict)  # of an atomic batch, by line from 1
    chosen_key: str = ""  # the idempotency key, if the application chose it


@dataclass
class Reply:
    """A successful response. If it is `in_doubt`, an earlier attempt may have been written too."""

    response: httpx.Response
    body: Json
    lines: list[Json]
    in_doubt: bool = False

    def record(self, key: str) -> Record:
        headers = self.response.headers
        members = {
            "key": key,
            "etag": headers.get("ETag", "").removeprefix("W/").strip('"'),
            "expires": headers.get("X-Expires"),
            "changed": {"true": True, "false": False}.get(headers.get("X-Changed")),
            "version_vector": headers.get("X-Version-Vector", ""),
        }
        return parse_record(members | self.body)


def parse_reply(request: Request, response: httpx.Response) -> Reply:
    """Raise ProblemError for an error response, and httpx.DecodingError for an incomplete one."""
    status = response.status_code
    if status == 204 or (request.stream and response.is_success):
        return Reply(response, {}, [])
    try:
        parts = response.content.splitlines() if request.lines and response.is_success else [response.content]
        lines = [{**json.loads(part)} for part in parts]
    except (ValueError, TypeError):
        lines = []
    if response.is_success:
        if len(lines) != max(request.lines, 1):
            raise httpx.DecodingError("the response is incomplete")
        return Reply(response, lines[0], lines)
    if lines and str(lines[0].get("type")).startswith("/problems/"):
        raise _problem(lines[0] | {"status": status})
    name = "not-modified" if status == 304 else ""
    raise _problem({"type": name, "status": status, "detail": response.reason_phrase})


def encode(value: Any) -> bytes:
    return json.dumps(value, ensure_ascii=False, allow_nan=False, separators=(",", ":")).encode()


def segment(key: str) -> str:
    if not isinstance(key, str) or key in ("", ".", ".."):
        raise ValueError(f'A key must be a string other than "", "." and "..", not {key!r}.')
    return quote(key, safe="")


def path_of(kind: Kind, *keys: str) -> str:
    if kind not in get_args(Kind):
        raise ValueError(f"The class {kind!r} is unknown. Use one of {', '.join(get_args(Kind))}.")
    return "/".join(["", kind, *map(segment, keys)])


def query_string(parameters: Mapping[str, Any]) -> str:
    query = urlencode({name: value for name, value in parameters.items() if value not in (None, "")}, doseq=True)
    return f"?{query}" if query else ""


def strings(values: str | Iterable[str]) -> list[str]:
    """Return a list, in which a lone string is one item rather than its characters."""
    items = [values] if isinstance(values, str) else list(values)
    if not all(isinstance(item, str) for item in items):
        raise TypeError(f"Each of {items!r} must be a string.")
    return items


def check_options(options: Mapping[str, object], allowed: type) -> None:
    if unknown := options.keys() - allowed.__annotations__.keys():
        raise TypeError(f"The option {min(unknown)!r} is unknown. Use {', '.join(allowed.__annotations__)}.")


def check_policy(on_behind: OnBehind) -> OnBehind:
    if on_behind not in get_args(OnBehind):
        raise ValueError(f'on_behind must be "fail", "stale" or "reset", not {on_behind!r}.')
    return on_behind


def check_header(name: str, value: str) -> str:
    if not (isinstance(value, str) and value.strip() and value.isascii() and value.isprintable()):
        raise ValueError(f"{name} must be a non-empty string of printable ASCII.")
    return value.strip()


def tag_members(query: TagQuery) -> Json:
    check_options(query, TagQuery)
    if "has" in query:
        return {"has": strings(query["has"])} if query["has"] else {"limit": 0}
    members = {"limit": query.get("limit", 100), "order": "desc" if query.get("descending") else "asc"}
    return members | ({"after": query["after"]} if query.get("after") else {})


def edit_members(at: int | None, delete: int, insert: str, seen: str | None) -> Json:
    members = {"at": at, "delete": delete, "insert": insert, "seen": seen or None}
    return {name: value for name, value in members.items() if value is not None}


def format_expiry(expiry: Expiry) -> str:
    if isinstance(expiry, str):
        return expiry
    if isinstance(expiry, datetime):
        if expiry.utcoffset() is None:
            raise ValueError("An expiry needs a time zone. Use an aware datetime, or a timedelta.")
        return expiry.isoformat()
    if isinstance(expiry, timedelta):
        expiry = expiry.total_seconds()
    elif not isinstance(expiry, int | float) or expiry > 1e9:  # So large a number is a Unix time.
        raise ValueError(f"An expiry is a number of seconds from now, a timedelta or a datetime, not {expiry!r}.")
    return f"{math.ceil(expiry * 1000)}ms"


def line_members(options: LineOptions) -> dict[str, str]:
    members = {}
    if (expiry := options.get("expires")) is not None:
        members["expires"] = format_expiry(expiry)
    if options.get("if_absent"):
        members["if_none_match"] = "*"
    if "if_match" in options:  # A missing tag must not make the write unconditional.
        members["if_match"] = check_header("if_match", options["if_match"])
    elif options.get("if_exists"):
        members["if_match"] = "*"
    return members


def is_conditional(members: Json) -> bool:
    return "if_none_match" in members or members.get("if_match", "*") != "*"


def new_idempotency_key() -> str:
    """Returns a UUIDv7. Keys that begin with the time are neighbours in a region's index, which saves disk reads."""
    millis = f"{time.time_ns() // 1_000_000:012x}"
    # After the digit of the version, a UUIDv4 has the same variant and random bits.
    return f"{millis[:8]}-{millis[8:]}-7{str(uuid.uuid4())[15:]}"


def write_request(method: str, path: str, body: bytes, options: WriteOptions, ack: Ack) -> Request:
    check_options(options, WriteOptions)
    members = line_members(options)
    names = {"expires": "X-Expires", "if_match": "If-Match", "if_none_match": "If-None-Match"}
    headers = {names[name]: check_header(name, value) for name, value in members.items()}
    chosen = str(options.get("idempotency_key") or "")
    if not chosen.isprintable() or chosen != chosen.strip():
        raise ValueError("An idempotency key cannot have control characters, or spaces at its ends.")
    headers["Idempotency-Key"] = chosen or new_idempotency_key()
    headers["X-Ack"] = check_header("ack", options.get("ack") or ack)
    request = Request(method, path, body, headers, write=True, conditional=is_conditional(members), chosen_key=chosen)
    return request


def erasure_request(path: str, prefixes: Sequence[str], keys: Sequence[str]) -> Request:
    prefixes, keys = strings(prefixes), strings(keys)
    return Request("POST", path, encode({"prefixes": prefixes, "keys": keys}), keys=prefixes + keys)


def _index_value(value: object) -> str | float:
    if not isinstance(value, str | int | float):
        raise TypeError(f"An index is queried by booleans, strings and numbers, not by {value!r}.")
    return json.dumps(value) if isinstance(value, bool) else value


def index_range(equal: Sequence[object], start: object, stop: object) -> Json:
    bounds = {name: _index_value(value) for name, value in (("from", start), ("to", stop)) if value is not None}
    return {"eq": [_index_value(value) for value in equal], **bounds}
