"""A session engine for Django, and the middleware that lets a session follow its user across regions."""

import time
from contextlib import suppress
from dataclasses import replace
from typing import Any

from django.conf import settings
from django.contrib.sessions import middleware
from django.contrib.sessions.backends.base import VALID_KEY_CHARS, CreateError, SessionBase, UpdateError
from django.core.exceptions import ImproperlyConfigured
from django.utils.crypto import get_random_string

from .. import Batch, BehindError, ConditionError, NotAcknowledgedError, PangeaError, ProblemError, Session
from ._client import get_client
from ._keys import digest, ended_key, record_key, user_prefix
from ._logout import write_durably

_USER_ID = "_auth_user_id"
_CATCH_UP_SHARE = 0.6  # A log-in waits for a lagging region for this part of the timeout.
_MAX_BATCHED_BYTES = 63 * 1024  # A line of a batch has the limit of a body, but also holds the key and options.


class SessionStore(SessionBase):  # type: ignore[misc]
    """A session in a prefs record with the fields "data", "live" and "listed", the time when it leaves its user's list.

    Only the creation writes "live". A deletion wins over concurrent saves, except those of a region that restarted
    while it was cut off. Such a save brings back "data" but not "live", so the log-out still wins.
    """

    _session_key: str | None
    _unused_key: str | None = None
    _loaded: str | None = None

    def __init__(self, session_key: str | None = None, seen: str | None = None) -> None:
        super().__init__(session_key)
        # Older data could revive a session, so calls fail whatever the client's policy is.
        scope = get_client().session(seen if self.session_key else None, on_behind="fail")._scope
        patience = max(scope.world.behind_timeout, _CATCH_UP_SHARE * scope.world.timeout)
        self._db = Session(replace(scope, behind_timeout=patience))
        self._last_change = self._db.cookie

    def load(self) -> dict[str, Any]:
        try:
            data = self._read() if self.session_key else None
        except ProblemError as error:
            if not (isinstance(error, BehindError) or error.status in (400, 431)):
                raise
            # The vector may never be reached. A new session neither locks the user out nor shows older data.
            self._db.reset()
            self._abandon()
            data = None
        if data is None:
            self._session_key = None
        return data or {}

    def _read(self) -> dict[str, Any] | None:
        fields = self._db.prefs(record_key(self.session_key))
        if not fields or not fields.get("live"):
            return None
        data = dict(self.decode(fields["data"]))
        listed = fields.get("listed", 0) > time.time()  # Release 0.4.0 extends a session, but not its entry.
        if _USER_ID in data and not listed and self._db.profile(ended_key(data[_USER_ID])):
            self._abandon()
            return None
        self._loaded = fields["data"]
        return data

    def _abandon(self) -> None:
        """End a session that its user can no longer log out of. It is not loaded again, even if that fails."""
        key, self._session_key = self.session_key, None
        self.delete(key)

    def exists(self, session_key: str | None) -> bool:
        return bool(session_key and (self._db.prefs(record_key(session_key)) or {}).get("live"))

    def _get_new_session_key(self) -> str:
        # A key of 165 random bits needs no condition, which would keep the write in one region.
        self._unused_key = str(get_random_string(32, VALID_KEY_CHARS))
        return self._unused_key

    def create(self) -> None:
        self._session_key = self._get_new_session_key()
        try:
            self.save(must_create=True)
        finally:
            self._unused_key = None
        self.modified = True

    def save(self, must_create: bool = False) -> None:
        data = self._get_session(no_load=must_create)
        if self.session_key is None:
            return self.create()
        try:
            self._write(data, must_create)
        except ConditionError as error:
            raise (CreateError if must_create else UpdateError) from error
        # SESSION_SAVE_EVERY_REQUEST saves unchanged data. Losing such a save must not end the log-in.
        if must_create or self._loaded is None or self.decode(self._loaded) != data:
            self._loaded, self._last_change = None, self._db.cookie

    def _write(self, data: dict[str, Any], must_create: bool) -> None:
        """Write the session. It needs no acknowledgement, since its vector leads to the region that has it."""
        key, expiry = record_key(self.session_key), self.get_expiry_date().astimezone()
        fields: dict[str, Any] = {"data": self.encode(data)} | ({"live": True} if must_create else {})
        if_absent, if_exists = must_create and self.session_key != self._unused_key, not must_create
        if _USER_ID not in data or len(fields["data"]) > _MAX_BATCHED_BYTES:
            with suppress(NotAcknowledgedError):
                self._db.patch_prefs(key, fields, expires=expiry, if_absent=if_absent, if_exists=if_exists)
            fields, if_absent, if_exists = {}, False, True
        if _USER_ID in data:
            fields["listed"] = int(expiry.timestamp())
            batch = Batch().patch_prefs(key, fields, expires=expiry, if_absent=if_absent, if_exists=if_exists)
            batch.put_profile(user_prefix(data[_USER_ID]) + digest(self.session_key), True, expires=expiry)
            with suppress(NotAcknowledgedError):
                self._db.atomic(batch)

    def delete(self, session_key: str | None = None) -> None:
        if key := session_key or self.session_key:
            write_durably(self._db, Batch().delete("prefs", record_key(key)))

    @classmethod
    def clear_expired(cls) -> None:
        """Do nothing, since the regions remove expired records."""


class SessionMiddleware(middleware.SessionMiddleware):  # type: ignore[misc]
    """Django's session middleware, with a second cookie for the version vector of the last change."""

    def process_request(self, request: Any) -> None:
        if not issubclass(self.SessionStore, SessionStore):
            raise ImproperlyConfigured('This middleware needs SESSION_ENGINE = "pangea.django".')
        name = settings.SESSION_COOKIE_NAME
        request.session = self.SessionStore(request.COOKIES.get(name), request.COOKIES.get(f"{name}_seen"))

    def process_response(self, request: Any, response: Any) -> Any:
        try:
            response = super().process_response(request, response)
        except PangeaError as error:
            handler = getattr(request, "_pangea_middleware", None)
            if failure := handler and handler.process_exception(request, error):
                return failure
            raise
        name = settings.SESSION_COOKIE_NAME
        if cookie := response.cookies.get(name):
            response.cookies[f"{name}_seen"] = request.session._last_change if cookie.value else ""
            response.cookies[f"{name}_seen"].update(cookie)  # This copies the lifetime, scope and flags.
        return response
