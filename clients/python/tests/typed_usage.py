"""Checked by mypy only: both sessions keep their signatures. An ignore comment that is not needed is an error."""

from typing_extensions import assert_type

import pangea


async def use(blocking: pangea.Session, session: pangea.AsyncSession) -> None:
    assert_type(blocking.add("n", by=2, ack="peer"), int)
    assert_type(await session.add("n"), int)
    assert_type(next(blocking.with_timeout(1).list("prefs")), pangea.Record)
    blocking.add("n", "2")  # type: ignore[arg-type]
    blocking.add("n", ttl=2)  # type: ignore[call-arg]
