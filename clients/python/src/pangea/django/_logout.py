"""Log-outs that survive the loss of the region that took them."""

from collections.abc import Callable
from dataclasses import replace
from itertools import islice

from django.conf import settings

from .. import Batch, PangeaError, Session
from ._client import get_client
from ._keys import PREFIX, ended_key, user_prefix

_PEER_TIMEOUT = 1.0
_ADDRESS_TIMEOUT = 1.5
_SESSIONS_PER_BATCH = 100
_MAX_COOKIE_AGE = 400 * 86400  # This is the limit of browsers. `set_expiry` can exceed SESSION_COOKIE_AGE.


def end_sessions(user_id: object) -> None:
    """End all sessions in which this user is logged in. Call it again if it raises an error."""
    _at_each_address(lambda db: _delete_listed(db, user_prefix(user_id)))
    # Release 0.4.0 did not list sessions. A peer that acknowledges this write has the region's deletions too.
    ended = Batch().put_profile(ended_key(user_id), True, expires=max(settings.SESSION_COOKIE_AGE, _MAX_COOKIE_AGE))
    write_durably(get_client().session(), ended)


def _delete_listed(db: Session, prefix: str) -> None:
    listed = db.list("profile", prefix)
    while entries := list(islice(listed, _SESSIONS_PER_BATCH)):
        batch = Batch()
        for entry in entries:
            batch.delete("prefs", PREFIX + entry.key.removeprefix(prefix)).delete("profile", entry.key)
        db.atomic(batch, ack="local")


def write_durably(db: Session, batch: Batch) -> None:
    """Make writes that may be repeated, and send them to each address unless a peer acknowledges them in time."""
    world = db._scope.world
    try:
        db.with_timeout(min(world.timeout, _PEER_TIMEOUT)).atomic(batch, ack="all" if world.ack == "all" else "peer")
    except PangeaError:
        _at_each_address(lambda there: there.atomic(batch, ack="local"))


def _at_each_address(work: Callable[[Session], object]) -> None:
    """Do the work at each address that is not failing. If none completes it, do it with the usual retries."""
    client, done = get_client(), False
    for endpoint in client._world.endpoints:
        if endpoint.failing:
            continue
        try:
            work(Session(replace(client.session(on_behind="fail")._scope, only=endpoint, timeout=_ADDRESS_TIMEOUT)))
        except PangeaError:
            continue
        done = True
    if not done:
        work(client.session(on_behind="fail"))
