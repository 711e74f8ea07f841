"""Fixtures that pytest finds once the package is installed."""

from collections.abc import Iterator

import pytest

from . import Client
from .testing import Sandbox


@pytest.fixture(scope="session")
def pangea_sandbox() -> Iterator[Sandbox]:
    """A world of one region that all tests share. Override this fixture for indexes or more regions."""
    with Sandbox() as sandbox:
        yield sandbox


@pytest.fixture
def pangea_client(pangea_sandbox: Sandbox) -> Iterator[Client]:
    """A client for the sandbox."""
    with Client(list(pangea_sandbox.regions.values())) as client:
        yield client
