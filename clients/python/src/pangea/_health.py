"""What a client knows of an address, and the probes that update it in the background."""

import math
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass

import httpx

_SLOW_REQUEST = 0.5
_PROBE_INTERVAL = 0.25
_POLL_INTERVAL = 0.1


def is_stale(response: httpx.Response) -> bool:
    """Report whether the address is a region that cannot merge its peers' writes. A router avoids those by itself."""
    return "X-Stale" in response.headers and "X-Routed-By" not in response.headers


@dataclass(eq=False)
class Endpoint:
    """An address, and the result of its last health check."""

    address: str
    region: str = ""
    router: bool = False
    checked_at: float = -math.inf
    failed_at: float = -math.inf
    failing: bool = False  # until a probe or a request succeeds

    def mark_failing(self) -> None:
        self.failing, self.failed_at = True, time.monotonic()


class Monitor:
    """Probes an address on demand, and while a request to it is slow.

    It uses a daemon thread, since a blocking caller cannot probe while it waits, and an event loop may end at any time.
    The thread ends when no request or probe is pending.
    """

    def __init__(self, endpoint: Endpoint, is_ready: Callable[[Endpoint], bool]) -> None:
        self._endpoint, self._is_ready = endpoint, is_ready
        self._lock = threading.Lock()
        self._requests: dict[object, float] = {}  # when each pending request began, the oldest first
        self._wanted = False
        self._thread: threading.Thread | None = None

    def request_probe(self) -> None:
        with self._lock:
            self._wanted = True
            self._start()

    @contextmanager
    def watch_request(self) -> Iterator[None]:
        request = object()
        try:
            with self._lock:
                self._requests[request] = time.monotonic()
                self._start()
            yield
        finally:
            with self._lock:
                self._requests.pop(request, None)

    def _start(self) -> None:
        if not (self._thread and self._thread.is_alive()):
            self._thread = threading.Thread(target=self._run, name="pangea-probe", daemon=True)
            with suppress(RuntimeError):  # An interpreter that is exiting starts no threads, but calls must still work.
                self._thread.start()

    def _run(self) -> None:
        while True:
            with self._lock:
                if not self._wanted and not self._requests:
                    self._thread = None
                    return
                oldest = next(iter(self._requests.values()), math.inf)
                due, self._wanted = self._wanted or time.monotonic() - oldest >= _SLOW_REQUEST, False
            if due:
                self._probe()
            time.sleep(_PROBE_INTERVAL if due else _POLL_INTERVAL)

    def _probe(self) -> None:
        began = time.monotonic()
        if not self._is_ready(self._endpoint):
            self._endpoint.mark_failing()
        elif self._endpoint.failed_at < began:
            self._endpoint.failing = False
