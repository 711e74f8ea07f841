"""The clients, which own the connections and make sessions."""

import math
from collections.abc import Sequence
from urllib.parse import unquote

from typing_extensions import Self, Unpack

from ._blocking import Session
from ._scope import Scope
from ._session import AsyncSession
from ._transport import AsyncTransport, BlockingTransport, run
from ._types import ClientOptions, OnBehind
from ._vector import Vector
from ._wire import check_policy
from ._world import World


def _scope(world: World, cookie: str | None, on_behind: OnBehind | None) -> Scope:
    policy = check_policy(on_behind or world.on_behind)
    behind_timeout = math.inf if policy == "fail" else world.behind_timeout
    return Scope(world, Vector(unquote(cookie or "")), world.timeout, policy, behind_timeout)


class Client:
    """A client for the given regions or routers, the nearest first. Make one per process; threads may share it."""

    def __init__(self, addresses: str | Sequence[str], **options: Unpack[ClientOptions]) -> None:
        self._world = World(addresses, options, BlockingTransport)

    def session(self, cookie: str | None = None, *, on_behind: OnBehind | None = None) -> Session:
        """Continue a session from its `cookie` or `seen`. A missing or invalid value starts a new one."""
        return Session(_scope(self._world, cookie, on_behind))

    def close(self) -> None:
        """Close all connections."""
        run(self._world.close())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()


class AsyncClient:
    """The counterpart of Client for asyncio. Make one per event loop."""

    def __init__(self, addresses: str | Sequence[str], **options: Unpack[ClientOptions]) -> None:
        self._world = World(addresses, options, AsyncTransport)

    def session(self, cookie: str | None = None, *, on_behind: OnBehind | None = None) -> AsyncSession:
        """Continue a session from its `cookie` or `seen`. A missing or invalid value starts a new one."""
        return AsyncSession(_scope(self._world, cookie, on_behind))

    async def aclose(self) -> None:
        """Close all connections."""
        await self._world.close()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *exception: object) -> None:
        await self.aclose()
