"""The only code that differs between the blocking client and the asyncio client.

All calls are coroutines that wait only through a transport. BlockingTransport blocks instead of suspending,
so with it a coroutine finishes in one step, in the caller's thread and without an event loop.
"""

import asyncio
import contextlib
import queue
import ssl
import time
import weakref
from collections.abc import AsyncIterator, Awaitable
from typing import TypeVar, cast

import anyio
import httpx

T = TypeVar("T")

_CONNECT_TIMEOUT = 2.0
_FEED_TIMEOUT = 15.0


def run(call: Awaitable[T]) -> T:
    """Return the result of a coroutine that never suspends."""
    try:
        next(call.__await__())
    except StopIteration as done:
        return cast(T, done.value)
    raise RuntimeError("A blocking call tried to wait for an event loop.")


def _set_timeout(request: httpx.Request, seconds: float) -> None:
    # Connecting must time out first, since only then is the request known not to have been sent.
    connect = min(_CONNECT_TIMEOUT, seconds / 2)
    request.extensions["timeout"] = httpx.Timeout(seconds, connect=connect).as_dict()


class BlockingTransport:
    """The connections to one address. Feeds and health checks are not `pooled`, so they never wait for calls."""

    def __init__(self, tls: ssl.SSLContext, size: int, proxy: httpx.Proxy | None) -> None:
        # A shared pool of httpx can mistake a connection that another thread has just used for a broken one,
        # and close it. So each thread borrows a pool of its own, which has one connection.
        self._calls = [httpx.HTTPTransport(tls, proxy=proxy) for _ in range(size)]
        self._idle: queue.LifoQueue[httpx.HTTPTransport] = queue.LifoQueue()
        for connection in self._calls:
            self._idle.put(connection)
        self._health = httpx.HTTPTransport(tls, proxy=proxy)
        unlimited = httpx.Limits(max_connections=None, max_keepalive_connections=0)
        self._feeds = httpx.HTTPTransport(tls, proxy=proxy, limits=unlimited)

    async def send(self, request: httpx.Request, timeout: float, pooled: bool, stream: bool) -> httpx.Response:
        deadline = time.monotonic() + timeout
        if not pooled:
            return self._exchange(self._feeds if stream else self._health, request, deadline, stream)
        try:
            connection = self._idle.get(timeout=timeout / 2)
        except queue.Empty:
            raise httpx.PoolTimeout("all connections are in use") from None
        try:
            return self._exchange(connection, request, deadline, stream)
        finally:
            self._idle.put(connection)

    @staticmethod
    def _exchange(pool: httpx.HTTPTransport, request: httpx.Request, deadline: float, stream: bool) -> httpx.Response:
        _set_timeout(request, max(deadline - time.monotonic(), 0.001))
        response = pool.handle_request(request)
        if stream and response.is_success:
            request.extensions["timeout"]["read"] = _FEED_TIMEOUT
            return response
        body = bytearray()
        request.extensions["timeout"]["read"] = max(deadline - time.monotonic(), 0.001)
        try:
            for chunk in response.iter_raw():
                if body and time.monotonic() > deadline:
                    raise httpx.ReadTimeout("timed out")
                body += chunk
        finally:
            response.close()
        return httpx.Response(response.status_code, headers=response.headers, content=bytes(body))

    async def close(self) -> None:
        for pool in (*self._calls, self._health, self._feeds):
            pool.close()

    @staticmethod
    @contextlib.asynccontextmanager
    async def chunks(response: httpx.Response) -> AsyncIterator[AsyncIterator[bytes]]:
        async def read() -> AsyncIterator[bytes]:
            for chunk in response.iter_bytes():
                yield chunk

        with contextlib.closing(response):
            yield read()

    @staticmethod
    async def sleep(seconds: float) -> None:
        time.sleep(seconds)


class AsyncTransport:
    """The counterpart of BlockingTransport for asyncio."""

    def __init__(self, tls: ssl.SSLContext, size: int, proxy: httpx.Proxy | None) -> None:
        # A pool of httpx never frees a connection whose first request was cancelled. So each request borrows a pool
        # of its own, which has one connection, and is discarded after any failure.
        self._tls, self._proxy = tls, proxy
        self._idle: list[httpx.AsyncHTTPTransport] = []
        self._open: weakref.WeakSet[httpx.AsyncHTTPTransport] = weakref.WeakSet()
        self._loop: asyncio.AbstractEventLoop | None = None
        self._slots = asyncio.Semaphore(size)

    async def send(self, request: httpx.Request, timeout: float, pooled: bool, stream: bool) -> httpx.Response:
        self._loop = self._loop or asyncio.get_running_loop()
        if self._loop is not asyncio.get_running_loop():
            raise RuntimeError("This AsyncClient belongs to another event loop. Make one per event loop.")
        _set_timeout(request, timeout)
        failure: type[httpx.TimeoutException] = httpx.PoolTimeout
        with anyio.move_on_after(timeout):
            async with self._slots if pooled else contextlib.nullcontext():
                failure = httpx.ReadTimeout
                return await self._exchange(request, stream)
        raise failure("timed out")

    def _borrow(self, stream: bool) -> httpx.AsyncHTTPTransport:
        if self._idle and not stream:
            return self._idle.pop()
        limits = httpx.Limits(max_keepalive_connections=0 if stream else 1)
        pool = httpx.AsyncHTTPTransport(self._tls, proxy=self._proxy, limits=limits)
        self._open.add(pool)
        return pool

    async def _exchange(self, request: httpx.Request, stream: bool) -> httpx.Response:
        pool = self._borrow(stream)
        try:
            response = await pool.handle_async_request(request)
            if stream and response.is_success:
                request.extensions["timeout"]["read"] = _FEED_TIMEOUT
                response.extensions["pool"] = pool  # This keeps it in _open for as long as the feed runs.
            else:
                await response.aread()
        except BaseException:
            with anyio.CancelScope(shield=True):
                await pool.aclose()
            raise
        if not stream:
            self._idle.append(pool)
        return response

    async def close(self) -> None:
        for pool in list(self._open):
            await pool.aclose()

    @staticmethod
    @contextlib.asynccontextmanager
    async def chunks(response: httpx.Response) -> AsyncIterator[AsyncIterator[bytes]]:
        async with contextlib.aclosing(response):
            yield response.aiter_bytes()

    sleep = staticmethod(asyncio.sleep)
