"""Retries and failover, as docs/client-rules.md prescribes them."""

import math
import random
import re
import time
from contextlib import AsyncExitStack
from dataclasses import replace
from typing import TYPE_CHECKING

import httpx

from ._health import Endpoint, is_stale
from ._refusals import NOT_SENT, TRY_EACH_ONCE, TRY_NEXT, CatchUp, is_ambiguous, settles, weight
from ._types import Attempt
from ._wire import Reply, Request, parse_reply
from .errors import BehindError, OlderBuildError, PangeaError, ProblemError, UnreachableError, _problem, _unknown

if TYPE_CHECKING:
    from ._scope import Scope

_READ_TIMEOUT = 2.0
_CLAIM_TIMEOUT = 3.0


class Call:
    """The attempts of one request."""

    def __init__(self, scope: "Scope", request: Request, deadline: float) -> None:
        self.scope, self.world, self.request, self.deadline = scope, scope.world, request, deadline
        self.home = request.region or self.world.home_of(request.keys)
        self.key = request.chosen_key, request.region  # A batch has one request for each home.
        self.in_doubt = False  # an attempt may have been written
        self.bound: Endpoint | None = None  # the only address that may be tried
        self.only_region = ""
        self.tried: set[Endpoint] = set()  # in this round
        self.last_round = scope.only is not None
        self.catch_up = CatchUp(scope.behind_timeout)
        self.reconnect_by = math.inf  # when to give up the bound address, which accepts no connection
        self.excluded: set[Endpoint] = set()
        self.claim_timeout = _CLAIM_TIMEOUT
        self.retry_after = 0.0
        self.refusal_time = 0.0  # how long the last refusal took
        self.error: PangeaError = UnreachableError("No suitable address responded in time.")

    async def run(self) -> Reply:
        async with AsyncExitStack() as stack:
            if self.request.chosen_key:
                try:
                    await stack.enter_async_context(self.world.turn(self.key, self.deadline))
                except UnreachableError as error:
                    raise _unknown(error) from error
                if earlier := self.world.written_at.get(self.key):
                    self.only_region = earlier[1]
                    self._doubt(earlier[0])
            try:
                return await self._rounds()
            except PangeaError as error:
                if self.in_doubt and not settles(error, self.request):
                    raise _unknown(error) from error
                raise

    def _remaining(self) -> float:
        return self.deadline - time.monotonic()

    async def _candidates(self) -> list[Endpoint]:
        endpoints = self.world.endpoints
        if only := self.bound or self.scope.only:
            endpoints = [only]
        elif self.home:
            there = await self.world.endpoints_in(self.home, self.deadline)
            if self.request.stream:
                endpoints = there + [endpoint for endpoint in endpoints if endpoint not in there]
            elif there or self.request.strict:
                endpoints = there
        return sorted((e for e in endpoints if e not in self.excluded), key=lambda e: e.failing)

    async def _rounds(self) -> Reply:
        backoff = 0.05
        while (candidates := await self._candidates()) and self._remaining() > 0:
            self.world.probe_failing()
            if self.catch_up.is_over(candidates, self.tried):
                break
            if untried := [endpoint for endpoint in candidates if endpoint not in self.tried]:
                self.tried.add(untried[0])
                if reply := await self._attempt(untried[0], untried[1:]):
                    return reply
                continue
            patience = min(self.reconnect_by, self.catch_up.deadline) - time.monotonic()
            if patience <= 0:
                break
            pause = min(max(self.retry_after, random.uniform(backoff / 2, backoff)), patience)
            # A round that the deadline cuts short would turn a clear refusal into an unknown outcome.
            if self.last_round or pause + self.refusal_time * len(candidates) + 0.05 > self._remaining():
                break
            await self.world.transport.sleep(pause)
            self.tried, backoff, self.retry_after = set(), min(backoff * 2, 1.0), 0.0
            self.catch_up.next_round()
        raise self.error

    async def _attempt(self, endpoint: Endpoint, untried: list[Endpoint]) -> Reply | None:
        """Return the reply, return None to try again, or raise the error that ends the call."""
        reconnect_by = min(self.reconnect_by, time.monotonic() + self.world.reconnect_timeout)
        self.reconnect_by = reconnect_by if self.bound else math.inf
        try:
            await self._prepare(endpoint)
        except (UnreachableError, OlderBuildError) as error:
            if isinstance(error, OlderBuildError):
                self.excluded.add(endpoint)
            self._failed(error)
            return None
        began, seen = time.monotonic(), str(self.scope.vector)
        try:
            response = await self._send(endpoint, seen, last=not untried)
            if is_stale(response):
                endpoint.mark_failing()
                if not (self.request.write or self.request.stream or all(other.failing for other in untried)):
                    return None
            reply = parse_reply(self.request, response)
        except httpx.RequestError as error:
            if not isinstance(error, NOT_SENT):
                self.reconnect_by = math.inf
                self._doubt(endpoint)
            if isinstance(error, httpx.ReadTimeout):
                self.claim_timeout *= 2
            self._failed(UnreachableError(f"{endpoint.address} did not respond: {error!r}"))
            return None
        except ProblemError as error:
            self.refusal_time, self.reconnect_by = time.monotonic() - began, math.inf
            if isinstance(error, BehindError) and not self.request.stream:
                self.catch_up.note(endpoint, error, began)
            self._failed(error)
            try:
                return await self._refused(endpoint, error, response)
            except ProblemError:
                # Only a refusal that ends the call is merged. Otherwise a session could need both sides of a partition.
                self.scope.vector.merge(response.headers.get("X-Version-Vector", ""))
                raise
        except BaseException:  # A cancelled write may still arrive.
            self._doubt(endpoint)
            raise
        endpoint.failing = is_stale(response)
        self._remember(endpoint)
        for line in reply.lines if self.request.lines else ():
            self.scope.vector.merge(line.get("version_vector", ""))
        return replace(reply, in_doubt=self.in_doubt)

    async def _prepare(self, endpoint: Endpoint) -> None:
        await self.world.check(endpoint, self.deadline, max_age=1.0 if self.request.write else math.inf)
        if self.request.write and not self.request.anywhere and not self.bound:
            self.only_region = "" if endpoint.router else endpoint.region
            if endpoint.router and self.request.chosen_key:
                ready = await self.world.get_headers(endpoint, "/readyz", self.deadline)
                self.only_region = ready.get("X-Served-By", endpoint.region)

    async def _send(self, endpoint: Endpoint, seen: str, last: bool) -> httpx.Response:
        request, timeout = self.request, self._remaining()
        if request.anywhere:
            timeout = min(timeout, self.claim_timeout)
        elif not request.write and (not last or (self.catch_up.refused and self.catch_up.first_round)):
            timeout = min(timeout, _READ_TIMEOUT)
        if request.stream and endpoint.region == self.home:  # No other region reports changes of its pinned keys.
            seen = ""
        headers = {"X-Min-Version-Vector": seen, "X-Only-Region": self.only_region} | self.scope.trace | request.headers
        if self.catch_up.timed_out():
            headers["Prefer"] = ", ".join(filter(None, [headers.get("Prefer"), "vector-wait=0"]))
        request = replace(request, headers={name: value for name, value in headers.items() if value})
        route = re.split("[/?]", request.path)[1]
        began, status, region = time.monotonic(), None, endpoint.region
        try:
            response = await self.world.send(endpoint, request, timeout)
            status, region = response.status_code, response.headers.get("X-Served-By", region)
            if response.is_success and not request.stream:
                covers = not request.write and route != "handle"
                self.scope.vector.merge(response.headers.get("X-Version-Vector", ""), seen if covers else None)
            return response
        finally:
            seconds = time.monotonic() - began
            self.world.observe(Attempt(endpoint.address, region, request.method, route, status, seconds))

    def _remember(self, endpoint: Endpoint) -> None:
        if self.request.chosen_key:
            self.world.remember(self.key, endpoint, self.only_region)

    def _doubt(self, endpoint: Endpoint) -> None:
        """Note that a write may have been made at this address."""
        if not self.request.write:
            return
        self.in_doubt = True
        self.catch_up = CatchUp(self.scope.behind_timeout)  # Earlier refusals must not prevent the retry.
        self._remember(endpoint)
        if not self.request.anywhere:
            self.bound = endpoint
            if not self.only_region:  # A router could send the retry to a region that lacks the idempotency key.
                self.excluded.add(endpoint)

    def _failed(self, error: PangeaError) -> None:
        self.error = max(error, self.error, key=weight)

    async def _refused(self, endpoint: Endpoint, error: ProblemError, response: httpx.Response) -> Reply | None:
        request, name = self.request, error.name
        if (seconds := response.headers.get("Retry-After", "")).isdecimal():
            self.retry_after = float(seconds)
        if name in ("not-ready", "no-region-ready"):
            endpoint.mark_failing()
        if is_ambiguous(error) or response.headers.get("X-Repeated") == "true":
            self._doubt(endpoint)

        if name == "taken" and self.in_doubt and (error.line, error.body.get("claimant")) in request.claimants.items():
            return self._written_earlier(error, response)
        if name == "not-acknowledged" and not request.claimants:
            raise error
        if name == "pinned":
            self.home = error.body.get("home", "")
            self.world.pin(error.body.get("prefix", ""), self.home)
            self.excluded.add(endpoint)
            if not await self.world.endpoints_in(self.home, self.deadline):
                raise error
        elif (
            name in TRY_EACH_ONCE
            or (name == "absent" and request.path.startswith("/erasures/"))
            or (name == "not-caught-up" and request.stream)
        ):
            self.last_round = True
        elif name not in TRY_NEXT and error.status != 429 and not is_ambiguous(error):
            if error.status != 503:
                raise error
            if request.conditional:  # End the round, since the next region could accept the condition too.
                self.tried.update(self.world.endpoints)
        return None

    def _written_earlier(self, error: ProblemError, response: httpx.Response) -> Reply:
        """Settle an atomic batch whose retry has found its own claim."""
        vector = error.body.get("version_vector", "")
        self.scope.vector.merge(vector)
        if self.request.headers["X-Ack"] == "all":
            detail = "The batch was written, but some regions may not have stored it."
            raise _problem({"type": "not-acknowledged", "status": 504, "detail": detail})
        return Reply(response, {}, [{"repeated": True, "version_vector": vector}] * self.request.lines)
