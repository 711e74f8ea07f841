"""What the sessions of a client share: addresses, credentials, pins and idempotency keys."""

import math
import os
import re
import ssl
import threading
import time
from collections.abc import AsyncIterator, Callable, Iterable, Sequence
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path

import httpx

from ._transport import Transport
from ._types import Ack, ClientOptions
from ._wire import Request, check_header, check_options, parse_reply, strings
from .errors import OlderBuildError, UnreachableError

_MIN_FORMAT = 8
_HEALTH_TIMEOUT = 2.0
_FAILURE_MEMORY = 5.0
_MAX_CHOSEN_KEYS = 10_000
_LOOPBACK = re.compile(r"localhost|127(\.\d+){3}|::1")


@dataclass(eq=False)
class Endpoint:
    """An address, and the result of its last health check."""

    address: str
    region: str = ""
    router: bool = False
    checked_at: float = -math.inf
    failed_at: float = -math.inf

    def failing(self) -> bool:
        return time.monotonic() - self.failed_at < _FAILURE_MEMORY


@dataclass
class _ProcessState:
    """What a forked process must not inherit: connections, and locks that threads of its parent may hold."""

    transports: dict[Endpoint, Transport]
    busy: set[object] = field(default_factory=set)
    lock: threading.Lock = field(default_factory=threading.Lock)


class World:
    """The state of a client. Threads and forked processes may share it."""

    def __init__(self, addresses: str | Sequence[str], options: ClientOptions, transport: type[Transport]) -> None:
        check_options(options, ClientOptions)
        self.options = options
        self.transport = transport
        self.timeout = options.get("timeout", 10.0)
        self.ack: Ack = options.get("ack", "local")
        self.closed = False
        self._token_read_at = -math.inf
        size = options.get("max_connections", 32)
        if not addresses or size < 1 or not 0 < (self.timeout or 0) < math.inf:
            raise ValueError("A client needs an address, and a positive timeout and max_connections.")
        tls = options.get("tls") or ssl.create_default_context(cafile=options.get("ca_file"))
        urls = ",".join(strings(addresses)).split(",")
        self.endpoints = [Endpoint(self._check_address(a.strip())) for a in urls]
        self.written_at: dict[tuple[str, str], tuple[Endpoint, str]] = {}
        self._homes: dict[str, str] = {}
        self._new_transport: Callable[[], Transport] = lambda: transport(tls, size)
        self._processes: dict[int, _ProcessState] = {}

    @property
    def _process(self) -> _ProcessState:
        # The process id also reveals a fork in C code, which may skip the hooks of os.register_at_fork. The parent's
        # state is kept, because closing its connections here could end them there too.
        if (pid := os.getpid()) not in self._processes:
            self._processes.setdefault(pid, _ProcessState({e: self._new_transport() for e in self.endpoints}))
        return self._processes[pid]

    def _check_address(self, address: str) -> str:
        url = httpx.URL(address)
        if url.scheme not in ("http", "https") or not url.host or url.userinfo or url.query or url.fragment:
            raise ValueError("An address must be a URL such as http://localhost:8081, without a password or query.")
        if self._authorization() and url.scheme == "http" and not _LOOPBACK.fullmatch(url.host):
            raise ValueError(f"The token would travel unencrypted to {address}. Use https://.")
        return address.rstrip("/")

    def _authorization(self) -> dict[str, str]:
        if (file := self.options.get("token_file")) and time.monotonic() - self._token_read_at > 1:
            self._token_read_at = time.monotonic()
            try:
                tokens = re.findall(r"(?m)^\s*([^#\s]+)", Path(file).read_text("utf-8-sig"))
                self.options["token"] = check_header(f"The token in {file}", tokens[0] if tokens else "")
            except (OSError, ValueError):
                if not self.options.get("token"):  # While the file is being replaced, the last token is used.
                    raise
        token = self.options.get("token")
        return {"Authorization": f"Bearer {check_header('The token', token.strip())}"} if token else {}

    async def send(self, endpoint: Endpoint, request: Request, timeout: float) -> httpx.Response:
        if self.closed:
            raise RuntimeError("The client is closed.")
        headers = httpx.Headers(request.headers | self._authorization(), encoding="utf-8")
        if request.body:
            headers["Content-Type"] = "application/x-ndjson" if request.lines else "application/json"
        sent = httpx.Request(request.method, endpoint.address + request.path, headers=headers, content=request.body)
        pooled = not request.stream and request.path != "/healthz"
        try:
            return await self._process.transports[endpoint].send(sent, max(timeout, 0.001), pooled, request.stream)
        except httpx.TransportError as error:
            if not isinstance(error, httpx.PoolTimeout):
                endpoint.failed_at = time.monotonic()
            raise

    async def probe(self, endpoint: Endpoint, path: str, deadline: float) -> httpx.Headers:
        try:
            response = await self.send(
                endpoint, Request("GET", path), min(_HEALTH_TIMEOUT, deadline - time.monotonic())
            )
        except httpx.RequestError as error:
            raise UnreachableError(f"{endpoint.address} is unreachable: {error!r}") from error
        if response.status_code in (401, 403):
            parse_reply(Request("GET", path), response)  # This raises the problem.
        if not response.is_success:
            endpoint.failed_at = time.monotonic()
            raise UnreachableError(f"{endpoint.address}{path} responded with {response.status_code}.")
        return response.headers

    async def check(self, endpoint: Endpoint, deadline: float, max_age: float = math.inf) -> None:
        """Learn the format and region of an address, unless they are known. Concurrent calls share one request."""
        began = time.monotonic()
        if endpoint.checked_at > max(endpoint.failed_at, began - max_age):
            return
        async with self.turn(endpoint, deadline):
            if endpoint.checked_at > began:
                return
            if endpoint.failed_at > began:
                raise UnreachableError(f"{endpoint.address} is unreachable.")
            headers = await self.probe(endpoint, "/healthz", deadline)
            if not headers.get("X-Format", "").isdecimal() or int(headers["X-Format"]) < _MIN_FORMAT:
                endpoint.failed_at = time.monotonic()
                raise OlderBuildError(
                    f"{endpoint.address} is not a server of format {_MIN_FORMAT} or later. Upgrade it."
                )
            endpoint.router = "X-Routed-By" in headers
            endpoint.region = headers.get("X-Routed-By") or headers.get("X-Served-By", "")
            endpoint.checked_at = time.monotonic()

    async def endpoints_in(self, region: str, deadline: float) -> list[Endpoint]:
        for endpoint in self.endpoints:
            if not endpoint.region and not endpoint.failing():
                with suppress(UnreachableError, OlderBuildError):
                    await self.check(endpoint, deadline)
        return [endpoint for endpoint in self.endpoints if endpoint.region == region]

    @asynccontextmanager
    async def turn(self, name: object, deadline: float) -> AsyncIterator[None]:
        """Hold the lock of this name. It polls, so that it serves both threads and tasks."""
        pause = 0.002
        while True:
            with self._process.lock:
                if name not in self._process.busy:
                    self._process.busy.add(name)
                    break
            if time.monotonic() > deadline:
                raise UnreachableError("The call timed out while it waited for an earlier one.")
            await self.transport.sleep(pause := min(pause * 2, 0.05))
        try:
            yield
        finally:
            self._process.busy.discard(name)

    def remember(self, key: tuple[str, str], endpoint: Endpoint, region: str) -> None:
        """Note where a write with a chosen idempotency key may have been made."""
        with self._process.lock:
            self.written_at.pop(key, None)
            self.written_at[key] = endpoint, region
            if len(self.written_at) > _MAX_CHOSEN_KEYS:
                del self.written_at[next(iter(self.written_at))]

    def pin(self, prefix: str, home: str) -> None:
        with self._process.lock:
            if prefix:
                self._homes = self._homes | {prefix: home}

    def home_of(self, keys: Iterable[str]) -> str:
        """Return the home of the first key that is known to be pinned, or ""."""
        homes = self._homes
        for key in keys:
            if prefix := max(filter(key.startswith, homes), key=len, default=""):
                return homes[prefix]
        return ""

    async def close(self) -> None:
        self.closed = True
        for transport in self._process.transports.values():
            await transport.close()
