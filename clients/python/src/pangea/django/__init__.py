"""Middleware and a session engine for Django."""

from ._client import get_client as get_client
from ._logout import end_sessions as end_sessions
from ._middleware import PangeaMiddleware as PangeaMiddleware
from ._middleware import current_session as current_session
from ._sessions import SessionMiddleware as SessionMiddleware
from ._sessions import SessionStore as SessionStore
