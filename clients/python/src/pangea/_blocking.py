"""The blocking session, which runs the calls of AsyncSession on a BlockingTransport."""

import functools
from collections.abc import AsyncGenerator, Awaitable, Callable, Generator
from typing import Concatenate, ParamSpec, TypeVar

from ._queries import BaseSession
from ._session import AsyncSession
from ._transport import run

P = ParamSpec("P")
T = TypeVar("T")


def _call(method: Callable[Concatenate[AsyncSession, P], Awaitable[T]]) -> Callable[Concatenate["Session", P], T]:
    @functools.wraps(method)
    def call(self: "Session", /, *args: P.args, **kwargs: P.kwargs) -> T:
        return run(method(AsyncSession(self._scope), *args, **kwargs))

    return call


def _iterator(
    method: Callable[Concatenate[AsyncSession, P], AsyncGenerator[T, None]],
) -> Callable[Concatenate["Session", P], Generator[T, None, None]]:
    @functools.wraps(method)
    def iterate(self: "Session", /, *args: P.args, **kwargs: P.kwargs) -> Generator[T, None, None]:
        items = method(AsyncSession(self._scope), *args, **kwargs)
        try:
            while True:
                yield run(anext(items))
        except StopAsyncIteration:
            return
        finally:
            run(items.aclose())

    return iterate


class Session(BaseSession):
    """One user's view of the data, which never goes back in time in any region. Threads may share a session."""

    get = _call(AsyncSession.get)
    profile = _call(AsyncSession.profile)
    put_profile = _call(AsyncSession.put_profile)
    update = _call(AsyncSession.update)
    prefs = _call(AsyncSession.prefs)
    patch_prefs = _call(AsyncSession.patch_prefs)
    counter = _call(AsyncSession.counter)
    add = _call(AsyncSession.add)
    tags = _call(AsyncSession.tags)
    query_tags = _call(AsyncSession.query_tags)
    add_tag = _call(AsyncSession.add_tag)
    remove_tag = _call(AsyncSession.remove_tag)
    text = _call(AsyncSession.text)
    splice = _call(AsyncSession.splice)
    handle = _call(AsyncSession.handle)
    claim = _call(AsyncSession.claim)
    release = _call(AsyncSession.release)
    stock = _call(AsyncSession.stock)
    add_stock = _call(AsyncSession.add_stock)
    take_stock = _call(AsyncSession.take_stock)
    delete = _call(AsyncSession.delete)
    expire = _call(AsyncSession.expire)
    batch = _call(AsyncSession.batch)
    atomic = _call(AsyncSession.atomic)
    read = _call(AsyncSession.read)
    query_page = _call(AsyncSession.query_page)
    count = _call(AsyncSession.count)
    preview_erasure = _call(AsyncSession.preview_erasure)
    erase = _call(AsyncSession.erase)
    erasure = _call(AsyncSession.erasure)
    list = _iterator(AsyncSession.list)
    query = _iterator(AsyncSession.query)
    watch = _iterator(AsyncSession.watch)
    conflicts = _iterator(AsyncSession.conflicts)
    watch_erasure = _iterator(AsyncSession.watch_erasure)
