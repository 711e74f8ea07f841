"""How a client reaches its addresses: TLS, the proxy and the token."""

import math
import re
import ssl
import time
from pathlib import Path

import httpx

from ._health import Endpoint, is_stale
from ._types import ClientOptions
from ._wire import check_header

_PROBE_TIMEOUT = 1.0
_LOOPBACK = re.compile(r"localhost|127(\.\d+){3}|::1")


class Access:
    """The settings that all connections of a client share."""

    def __init__(self, options: ClientOptions) -> None:
        self._options = options
        self._token_read_at = -math.inf
        self.tls = options.get("tls") or ssl.create_default_context(cafile=options.get("ca_file"))
        self.proxy = httpx.Proxy(url) if (url := options.get("proxy")) else None

    def check_address(self, address: str) -> str:
        url = httpx.URL(address)
        if url.scheme not in ("http", "https") or not url.host or url.userinfo or url.query or url.fragment:
            raise ValueError("An address must be a URL such as http://localhost:8081, without a password or query.")
        if self.authorization() and url.scheme == "http" and not _LOOPBACK.fullmatch(url.host):
            raise ValueError(f"The token would travel unencrypted to {address}. Use https://.")
        if self.proxy and url.scheme == "http":
            raise ValueError(f"The proxy could read and repeat requests to {address}. Use https://, or no proxy.")
        return address.rstrip("/")

    def authorization(self) -> dict[str, str]:
        if (file := self._options.get("token_file")) and time.monotonic() - self._token_read_at > 1:
            self._token_read_at = time.monotonic()
            try:
                tokens = re.findall(r"(?m)^\s*([^#\s]+)", Path(file).read_text("utf-8-sig"))
                self._options["token"] = check_header(f"The token in {file}", tokens[0] if tokens else "")
            except (OSError, ValueError):
                if not self._options.get("token"):  # While the file is being replaced, the last token is used.
                    raise
        token = self._options.get("token")
        return {"Authorization": f"Bearer {check_header('The token', token.strip())}"} if token else {}

    def is_ready(self, endpoint: Endpoint) -> bool:
        """Probe an address on a new connection, and block until it responds."""
        request = httpx.Request("GET", endpoint.address + "/readyz", headers=self.authorization())
        request.extensions["timeout"] = httpx.Timeout(_PROBE_TIMEOUT).as_dict()
        try:
            with httpx.HTTPTransport(self.tls, proxy=self.proxy) as connection:
                response = connection.handle_request(request)
                return response.is_success and not is_stale(response)
        except httpx.RequestError:
            return False
