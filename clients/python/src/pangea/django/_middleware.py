"""The middleware that gives each request a session for the application's data."""

import logging
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import replace
from typing import Any

from asgiref.sync import iscoroutinefunction, markcoroutinefunction, sync_to_async
from django.conf import settings
from django.core.signals import got_request_exception
from django.http import HttpResponse
from django.utils.cache import patch_cache_control

from .. import AsyncSession, OnBehind, Session, errors
from ._client import get_client

_MAX_COOKIE_BYTES = 3800
_TEXTS = {
    404: "Not found.",
    409: "The request conflicts with the current data.",
    413: "The request is too large.",
    503: "The service is unavailable. Try again in a moment.",
    504: "The change may have been made. Check before you repeat it.",
}

_current: ContextVar[Session] = ContextVar("pangea_session")


def current_session() -> Session:
    """Return `request.pangea` to code that has no request, such as `get_user` of an authentication backend.

    Outside PangeaMiddleware, as in a management command, each call returns a new session.
    """
    return _current.get(None) or get_client().session()


def _status(error: errors.PangeaError) -> int | None:
    match error:
        case errors.UnknownOutcomeError() | errors.NotAcknowledgedError():
            return 504
        case errors.UnreachableError() | errors.ProblemError(status=429 | 502 | 503 | 504):
            return 503  # After 502 or 504, a write would have an unknown outcome.
        case errors.TakenError() | errors.SoldOutError() | errors.ConditionError():
            return 409
        case errors.NotFoundError():
            return 404
        case errors.ProblemError(status=413):
            return 413
    return None


def _note_exception(request: Any = None, **_: object) -> None:
    """Keep an error of other middleware, which Django turns into a 500 without calling `process_exception`."""
    error = sys.exc_info()[1]
    if isinstance(error, errors.PangeaError) and hasattr(request, "_pangea_error"):
        request._pangea_error = error


class PangeaMiddleware:
    """Sets `request.pangea` and `request.apangea`, keeps their vector in a cookie, and responds to Pangea's errors.

    List it before middleware that uses Pangea. A subclass may override `cookie_name`, `on_behind` and `error_response`.
    """

    sync_capable = async_capable = True
    cookie_name = "pangea_seen"
    on_behind: OnBehind = "reset"

    def __init__(self, get_response: Any) -> None:
        self.get_response = get_response
        if iscoroutinefunction(get_response):
            markcoroutinefunction(self)
        got_request_exception.connect(_note_exception)

    def __call__(self, request: Any) -> Any:
        if iscoroutinefunction(self):
            return self._call_async(request)
        with self._session(request) as received:
            response = self.get_response(request)
            response = self.process_exception(request, request._pangea_error) or response
        return self._set_cookie(request, response, received)

    async def _call_async(self, request: Any) -> Any:
        with self._session(request) as received:
            response = await self.get_response(request)
            if error := request._pangea_error:
                response = await sync_to_async(self.process_exception)(request, error) or response
        return self._set_cookie(request, response, received)

    def error_response(self, request: Any, error: errors.PangeaError) -> Any:
        """Return the response to an error, or None if it is a bug of the application and must stay an exception."""
        if not (status := _status(error)):
            return None
        headers = {"Cache-Control": "no-store"} | ({"Retry-After": "1"} if status == 503 else {})
        return HttpResponse(_TEXTS[status], status=status, content_type="text/plain", headers=headers)

    def process_exception(self, request: Any, error: Exception | None) -> Any:
        response = self.error_response(request, error) if isinstance(error, errors.PangeaError) else None
        if response and response.status_code >= 500:
            logging.getLogger("pangea").warning("A request failed: %s", error)
        return response

    @contextmanager
    def _session(self, request: Any) -> Iterator[str]:
        """Give the request its session, and yield the session's initial cookie."""
        cookie = request.COOKIES.get(self.cookie_name, "")
        session = get_client().session(cookie if len(cookie) <= _MAX_COOKIE_BYTES else "", on_behind=self.on_behind)
        request.pangea = session
        request.apangea = AsyncSession(replace(session._scope, world=session._scope.world.threaded))
        request._pangea_middleware, request._pangea_error = self, None
        token = _current.set(session)
        try:
            yield session.cookie
        finally:
            _current.reset(token)

    def _set_cookie(self, request: Any, response: Any, received: str) -> Any:
        cookie = request.pangea.cookie
        if cookie != received and len(cookie) <= _MAX_COOKIE_BYTES:
            response.set_cookie(
                self.cookie_name,
                cookie,
                max_age=None if cookie else 0,
                domain=settings.SESSION_COOKIE_DOMAIN,
                secure=request.is_secure() or settings.SESSION_COOKIE_SECURE,
                httponly=True,
                samesite="Lax",
            )
            patch_cache_control(response, private=True)
        return response
