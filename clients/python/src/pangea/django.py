"""A session engine for Django, and the middleware that lets a session follow its user across regions."""

import atexit
import hashlib
from typing import Any

from django.conf import settings
from django.contrib.sessions import middleware
from django.contrib.sessions.backends.base import CreateError, SessionBase, UpdateError
from django.core.exceptions import ImproperlyConfigured

from . import BehindError, Client, ConditionError, ProblemError

_clients: dict[str, Client] = {}


def get_client() -> Client:
    """Return the shared client for the setting PANGEA, which holds the arguments of Client."""
    options = {name.lower(): value for name, value in getattr(settings, "PANGEA", {}).items()}
    if "addresses" not in options:
        raise ImproperlyConfigured('Add a setting such as PANGEA = {"addresses": ["http://localhost:8081"]}.')
    key = repr(options)
    if key not in _clients:  # A lock could be held by another thread during a fork.
        client = Client(**options)
        atexit.register(client.close)
        _clients.setdefault(key, client)
    return _clients[key]


def _record_key(session_key: str) -> str:
    # Keys appear in lists and in the feed, so they must not be usable as cookies.
    return "django-session:" + hashlib.sha256(session_key.encode()).hexdigest()


class SessionStore(SessionBase):  # type: ignore[misc]
    """A session in a prefs record with the fields "data" and "live".

    Only the creation writes "live". A deletion wins over concurrent saves, except those of a region that restarted
    while it was cut off. Such a save brings back "data" but not "live", so the log-out still wins.
    """

    _session_key: str | None

    def __init__(self, session_key: str | None = None, seen: str | None = None) -> None:
        super().__init__(session_key)
        self._db = get_client().session(seen if self.session_key else None)

    def load(self) -> dict[str, Any]:
        try:
            fields = self._db.prefs(_record_key(self.session_key)) if self.session_key else None
        except ProblemError as error:
            if not (isinstance(error, BehindError) or error.status in (400, 431)):
                raise
            # The vector may never be reached. A new session neither locks the user out nor shows older data.
            self._db.reset()
            self.delete()  # The user can no longer log out of this session, so it must end here.
            fields = None
        if fields and fields.get("live"):
            return dict(self.decode(fields["data"]))
        self._session_key = None
        return {}

    def exists(self, session_key: str | None) -> bool:
        return bool(session_key and (self._db.prefs(_record_key(session_key)) or {}).get("live"))

    def create(self) -> None:
        self._session_key = self._get_new_session_key()
        self.save(must_create=True)
        self.modified = True

    def save(self, must_create: bool = False) -> None:
        fields = {"data": self.encode(self._get_session(no_load=must_create))}
        if self.session_key is None:
            return self.create()
        key, expiry = _record_key(self.session_key), self.get_expiry_date().astimezone()
        try:
            if must_create:
                self._db.patch_prefs(key, fields | {"live": True}, expires=expiry, if_absent=True)
            else:
                self._db.patch_prefs(key, fields, expires=expiry, if_exists=True)
        except ConditionError as error:
            raise (CreateError if must_create else UpdateError) from error

    def delete(self, session_key: str | None = None) -> None:
        if key := session_key or self.session_key:
            self._db.delete("prefs", _record_key(key))

    @classmethod
    def clear_expired(cls) -> None:
        """Do nothing, since the regions remove expired records."""


class SessionMiddleware(middleware.SessionMiddleware):  # type: ignore[misc]
    """Django's session middleware, with a second cookie for the version vector of the last save."""

    def process_request(self, request: Any) -> None:
        if not issubclass(self.SessionStore, SessionStore):
            raise ImproperlyConfigured('This middleware needs SESSION_ENGINE = "pangea.django".')
        name = settings.SESSION_COOKIE_NAME
        request.session = self.SessionStore(request.COOKIES.get(name), request.COOKIES.get(f"{name}_seen"))

    def process_response(self, request: Any, response: Any) -> Any:
        response = super().process_response(request, response)
        name = settings.SESSION_COOKIE_NAME
        if cookie := response.cookies.get(name):
            response.cookies[f"{name}_seen"] = request.session._db.cookie if cookie.value else ""
            response.cookies[f"{name}_seen"].update(cookie)  # This copies the lifetime, scope and flags.
        return response
