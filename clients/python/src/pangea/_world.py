"""What the sessions of a client share: addresses, credentials, pins and idempotency keys."""

import copy
import logging
import math
import os
import threading
import time
from collections.abc import AsyncIterator, Iterable, Sequence
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass, field

import httpx

from ._access import Access
from ._health import Endpoint, Monitor
from ._threaded import ThreadedTransport
from ._transport import AsyncTransport, BlockingTransport
from ._types import Ack, Attempt, ClientOptions
from ._wire import Request, check_options, check_policy, parse_reply, strings
from .errors import OlderBuildError, UnreachableError

_MIN_FORMAT = 8
_HEALTH_TIMEOUT = 2.0
_MAX_CHOSEN_KEYS = 10_000

Transport = BlockingTransport | AsyncTransport | ThreadedTransport


@dataclass
class _ProcessState:
    """What a forked process must not inherit: connections, threads, and locks that its parent may hold."""

    monitors: dict[Endpoint, Monitor]
    transports: dict[tuple[type[Transport], Endpoint], Transport] = field(default_factory=dict)
    busy: set[object] = field(default_factory=set)
    lock: threading.Lock = field(default_factory=threading.Lock)


class World:
    """The state of a client. Threads and forked processes may share it."""

    def __init__(self, addresses: str | Sequence[str], options: ClientOptions, transport: type[Transport]) -> None:
        check_options(options, ClientOptions)
        self.transport = transport
        self.timeout = options.get("timeout", 10.0)
        self.ack: Ack = options.get("ack", "local")
        self.on_behind = check_policy(options.get("on_behind", "fail"))
        self.behind_timeout = options.get("behind_timeout", 1.0)
        self.reconnect_timeout = options.get("reconnect_timeout", 0.75)
        self._observer = options.get("observe")
        self._size = options.get("max_connections", 32)
        if not addresses or self._size < 1 or not 0 < (self.timeout or 0) < math.inf:
            raise ValueError("A client needs an address, and a positive timeout and max_connections.")
        if not (self.behind_timeout >= 0 and self.reconnect_timeout >= 0):
            raise ValueError("behind_timeout and reconnect_timeout must be zero or more seconds.")
        self._access = Access(options)
        urls = ",".join(strings(addresses)).split(",")
        self.endpoints = [Endpoint(self._access.check_address(a.strip())) for a in urls]
        self.written_at: dict[tuple[str, str], tuple[Endpoint, str]] = {}
        self._homes: dict[str, str] = {}
        self._processes: dict[int, _ProcessState] = {}
        self.closed = False
        # This view serves any event loop. It shares the containers above, so they must only be changed in place.
        self.threaded = copy.copy(self)
        self.threaded.transport = ThreadedTransport

    @property
    def _process(self) -> _ProcessState:
        # The process id also reveals a fork in C code, which may skip the hooks of os.register_at_fork. The parent's
        # state is kept, because closing its connections here could end them there too.
        if (pid := os.getpid()) not in self._processes:
            monitors = {endpoint: Monitor(endpoint, self._access.is_ready) for endpoint in self.endpoints}
            self._processes.setdefault(pid, _ProcessState(monitors))
        return self._processes[pid]

    def _transport_to(self, endpoint: Endpoint) -> Transport:
        transports, key = self._process.transports, (self.transport, endpoint)
        if key not in transports:
            transports.setdefault(key, self.transport(self._access.tls, self._size, self._access.proxy))
        return transports[key]

    def probe_failing(self) -> None:
        for endpoint in self.endpoints:
            if endpoint.failing and not self.closed:
                self._process.monitors[endpoint].request_probe()

    def observe(self, attempt: Attempt) -> None:
        if self._observer:
            try:
                self._observer(attempt)
            except Exception:  # A faulty observer must not turn a committed write into a failure.
                logging.getLogger("pangea").exception("The function given as observe failed.")

    async def send(self, endpoint: Endpoint, request: Request, timeout: float) -> httpx.Response:
        if self.closed:
            raise RuntimeError("The client is closed.")
        headers = httpx.Headers(request.headers | self._access.authorization(), encoding="utf-8")
        if request.body:
            headers["Content-Type"] = "application/x-ndjson" if request.lines else "application/json"
        sent = httpx.Request(request.method, endpoint.address + request.path, headers=headers, content=request.body)
        pooled = not request.stream and request.path != "/healthz"
        transport, monitor = self._transport_to(endpoint), self._process.monitors[endpoint]
        try:
            with monitor.watch_request():
                return await transport.send(sent, max(timeout, 0.001), pooled, request.stream)
        except BaseException as error:
            if isinstance(error, httpx.TransportError) and not isinstance(error, httpx.TimeoutException):
                endpoint.mark_failing()
            else:  # A timeout or a cancellation may be due to the caller.
                monitor.request_probe()
            raise

    async def get_headers(self, endpoint: Endpoint, path: str, deadline: float) -> httpx.Headers:
        timeout = min(_HEALTH_TIMEOUT, deadline - time.monotonic())
        try:
            response = await self.send(endpoint, Request("GET", path), timeout)
        except httpx.RequestError as error:
            if timeout == _HEALTH_TIMEOUT and not isinstance(error, httpx.PoolTimeout):
                endpoint.mark_failing()
            raise UnreachableError(f"{endpoint.address} is unreachable: {error!r}") from error
        if response.status_code in (401, 403):
            parse_reply(Request("GET", path), response)  # This raises the problem.
        if not response.is_success:
            endpoint.mark_failing()
            raise UnreachableError(f"{endpoint.address}{path} responded with {response.status_code}.")
        return response.headers

    async def check(self, endpoint: Endpoint, deadline: float, max_age: float = math.inf) -> None:
        """Learn the format and region of an address, unless they are known. Concurrent calls share one request."""
        began = time.monotonic()
        if endpoint.checked_at > max(endpoint.failed_at, began - max_age):
            return
        # A blocking call must not wait for a task, whose event loop it may be blocking.
        async with self.turn((self.transport, endpoint), deadline):
            if endpoint.checked_at > began:
                return
            if endpoint.failed_at > began:
                raise UnreachableError(f"{endpoint.address} is unreachable.")
            headers = await self.get_headers(endpoint, "/healthz", deadline)
            if not headers.get("X-Format", "").isdecimal() or int(headers["X-Format"]) < _MIN_FORMAT:
                endpoint.mark_failing()
                raise OlderBuildError(
                    f"{endpoint.address} is not a server of format {_MIN_FORMAT} or later. Upgrade it."
                )
            endpoint.router = "X-Routed-By" in headers
            endpoint.region = headers.get("X-Routed-By") or headers.get("X-Served-By", "")
            endpoint.checked_at = time.monotonic()

    async def endpoints_in(self, region: str, deadline: float) -> list[Endpoint]:
        for endpoint in self.endpoints:
            if not endpoint.region and not endpoint.failing:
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
        if prefix:
            self._homes[prefix] = home

    def home_of(self, keys: Iterable[str]) -> str:
        """Return the home of the first key that is known to be pinned, or ""."""
        homes = self._homes.copy()  # Another thread may add a pin.
        for key in keys:
            if prefix := max(filter(key.startswith, homes), key=len, default=""):
                return homes[prefix]
        return ""

    async def close(self) -> None:
        self.closed = self.threaded.closed = True
        for transport in list(self._process.transports.values()):
            await transport.close()
