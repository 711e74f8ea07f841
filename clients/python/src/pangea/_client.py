"""The clients, which own the connections and make sessions."""

from collections.abc import Sequence
from urllib.parse import unquote

from typing_extensions import Self, Unpack

from ._blocking import Session, run
from ._call import Scope
from ._session import AsyncSession
from ._transport import AsyncTransport, BlockingTransport
from ._types import ClientOptions
from ._vector import Vector
from ._world import World


def _scope(world: World, cookie: str | None) -> Scope:
    return Scope(world, Vector(unquote(cookie or "")), world.timeout)


class Client:
    """A client for the given regions or routers, the nearest first. Make one per process; threads may share it."""

    def __init__(self, addresses: str | Sequence[str], **options: Unpack[ClientOptions]) -> None:
        self._world = World(addresses, options, BlockingTransport)

    def session(self, cookie: str | None = None) -> Session:
        """Continue a session from its `cookie` or `seen`. A missing or invalid value starts a new one."""
        return Session(_scope(self._world, cookie))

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

    def session(self, cookie: str | None = None) -> AsyncSession:
        """Continue a session from its `cookie` or `seen`. A missing or invalid value starts a new one."""
        return AsyncSession(_scope(self._world, cookie))

    async def aclose(self) -> None:
        """Close all connections."""
        await self._world.close()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *exception: object) -> None:
        await self.aclose()
