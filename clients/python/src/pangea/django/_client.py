"""The client that all requests of a process share."""

import atexit

from django.conf import settings
from django.core.exceptions import ImproperlyConfigured

from .. import Client

_clients: dict[str, Client] = {}


def get_client() -> Client:
    """Return the shared client for the setting PANGEA, which holds the arguments of Client."""
    options = {name.lower(): value for name, value in getattr(settings, "PANGEA", {}).items()}
    if "addresses" not in options:
        raise ImproperlyConfigured('Add a setting such as PANGEA = {"addresses": ["http://localhost:8101"]}.')
    key = repr(options)
    if key not in _clients:  # A lock could be held by another thread during a fork.
        client = Client(**options)
        atexit.register(client.close)
        _clients.setdefault(key, client)
    return _clients[key]
