import socket
from contextlib import contextmanager
from functools import partial

import django
import pytest
from django.conf import settings
from django.test import override_settings
from waiting import eventually

from pangea import Client
from pangea.testing import Sandbox


@pytest.fixture(scope="session")
def pangea_sandbox():
    indexes = {
        "top": {"class": "counter", "prefix": "likes:"},
        "active": {"class": "prefs", "prefix": "member/", "suffix": "/account", "by": ["active:bool"]},
    }
    with Sandbox(regions=["us", "ap"], indexes=indexes) as sandbox:
        yield sandbox


@pytest.fixture
def db(pangea_client):
    return pangea_client.session().with_timeout(60)


@pytest.fixture
def partition(pangea_sandbox):
    """Separates the regions for a block. Before and after it, each has the other's writes."""

    def converge():
        seen = ""
        for name in ("us", "ap", "us"):
            with Client(pangea_sandbox.regions[name], timeout=60) as client:
                db = client.session(seen)
                eventually(partial(db.add, "converged"))
                seen = db.seen

    @contextmanager
    def separated():
        converge()
        pangea_sandbox.chaos("partition", "us", "ap")
        try:
            yield
        finally:
            pangea_sandbox.chaos("heal")
        converge()

    return separated


@pytest.fixture
def closed_address():
    with socket.socket() as reserved:
        reserved.bind(("127.0.0.1", 0))
        yield f"http://127.0.0.1:{reserved.getsockname()[1]}"


@pytest.fixture(scope="session")
def site(pangea_sandbox):
    settings.configure(
        SECRET_KEY="test",
        ALLOWED_HOSTS=["testserver"],
        ROOT_URLCONF="website",
        INSTALLED_APPS=["django.contrib.auth", "django.contrib.contenttypes"],
        AUTHENTICATION_BACKENDS=["website.Backend"],
        MIDDLEWARE=[
            "pangea.django.PangeaMiddleware",
            "pangea.django.SessionMiddleware",
            "django.contrib.auth.middleware.AuthenticationMiddleware",
        ],
        SESSION_ENGINE="pangea.django",
        PANGEA={"addresses": pangea_sandbox.regions["us"], "timeout": 60},
    )
    django.setup()


@pytest.fixture
def region(pangea_sandbox):
    """Makes the site use the named regions for a block."""

    def use(*names, **options):
        addresses = [pangea_sandbox.regions[name] for name in names]
        return override_settings(PANGEA={"addresses": addresses, "timeout": 60, "behind_timeout": 60} | options)

    return use
