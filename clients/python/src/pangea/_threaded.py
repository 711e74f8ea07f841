"""The transport that lets any event loop use a blocking client."""

import asyncio
import ssl
import time
from concurrent.futures import ThreadPoolExecutor

import anyio
import httpx

from ._transport import AsyncTransport, BlockingTransport, run


class ThreadedTransport:
    """Sends requests from threads, so that connections outlive event loops. Under WSGI, each async view has its own."""

    def __init__(self, tls: ssl.SSLContext, size: int, proxy: httpx.Proxy | None) -> None:
        self._tls, self._proxy = tls, proxy
        self._blocking = BlockingTransport(tls, size, proxy)
        self._calls = ThreadPoolExecutor(size, "pangea-call")
        self._health = ThreadPoolExecutor(1, "pangea-health")

    async def send(self, request: httpx.Request, timeout: float, pooled: bool, stream: bool) -> httpx.Response:
        if stream:  # A feed has its own connection anyway, and must not hold a thread.
            return await AsyncTransport(self._tls, 1, self._proxy).send(request, timeout, pooled, stream)
        threads = self._calls if pooled else self._health
        job = threads.submit(self._send, request, time.monotonic() + timeout, pooled)
        with anyio.move_on_after(timeout):
            return await asyncio.wrap_future(job)
        raise (httpx.PoolTimeout if job.cancel() else httpx.ReadTimeout)("timed out")

    def _send(self, request: httpx.Request, deadline: float, pooled: bool) -> httpx.Response:
        if (timeout := deadline - time.monotonic()) <= 0:
            raise httpx.PoolTimeout("all connections are in use")
        return run(self._blocking.send(request, timeout, pooled, stream=False))

    async def close(self) -> None:
        self._calls.shutdown(wait=False)
        self._health.shutdown(wait=False)
        await self._blocking.close()

    chunks = staticmethod(AsyncTransport.chunks)
    sleep = staticmethod(asyncio.sleep)
