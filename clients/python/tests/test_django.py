"""A real Django site with authentication, served from two regions."""

import asyncio
from copy import deepcopy
from datetime import timedelta

import django
import pytest
from django.conf import settings
from django.contrib import auth
from django.contrib.sessions.backends.base import CreateError, UpdateError
from django.core.management import call_command
from django.http import HttpResponse
from django.test import Client as Browser
from django.test import override_settings
from django.urls import path
from django.utils import timezone

from pangea.django import SessionStore, _record_key, get_client


def view(request, action):
    if action == "login":
        auth.login(request, auth.get_user_model().objects.get())
    elif action == "logout":
        auth.logout(request)
    elif action == "save":
        request.session["cart"] = "lamp"
    return HttpResponse(str(request.user))


urlpatterns = [path("<action>", view)]


@pytest.fixture(scope="module", autouse=True)
def site(pangea_sandbox):
    settings.configure(
        SECRET_KEY="test",
        ALLOWED_HOSTS=["testserver"],
        ROOT_URLCONF=__name__,
        INSTALLED_APPS=["django.contrib.auth", "django.contrib.contenttypes"],
        DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}},
        MIDDLEWARE=["pangea.django.SessionMiddleware", "django.contrib.auth.middleware.AuthenticationMiddleware"],
        SESSION_ENGINE="pangea.django",
        PANGEA={"addresses": pangea_sandbox.address},
    )
    django.setup()
    call_command("migrate", verbosity=0)
    auth.get_user_model().objects.create(username="ada")


@pytest.fixture
def region(pangea_sandbox):
    return lambda name: override_settings(PANGEA={"addresses": pangea_sandbox.addresses[name], "timeout": 60})


def test_a_login_in_us_is_valid_in_ap_at_once(region):
    for _ in range(3):  # The first round also opens the connections, which gives replication time.
        browser = Browser()
        with region("us"):
            browser.get("/login")
        with region("ap"):
            assert browser.get("/me").text == "ada"
    assert browser.cookies["sessionid_seen"]["httponly"]


def test_a_logout_during_a_partition_wins_over_a_later_save(region, pangea_sandbox):
    browser, copy = Browser(), Browser()
    browser.get("/login")
    copy.cookies = deepcopy(browser.cookies)
    with region("ap"):
        assert copy.get("/me").text == "ada"

    pangea_sandbox.chaos("partition", "us", "ap")
    try:
        browser.get("/logout")
        assert browser.cookies["sessionid_seen"]["max-age"] == 0
        with region("ap"):
            assert copy.get("/save").text == "ada"
    finally:
        pangea_sandbox.chaos("heal")

    cookies = copy.cookies
    db = get_client().session(cookies["sessionid_seen"].value).with_timeout(60)
    db.add("healed")  # This waits for the save, so the vector then covers the writes of both sides.
    cookies["sessionid_seen"] = db.cookie
    for name in ("us", "ap"):
        with region(name):
            copy.cookies = deepcopy(cookies)
            assert copy.get("/me").text == "AnonymousUser"


def test_data_that_survives_a_logout_is_not_a_session(db):
    db.patch_prefs(_record_key("logged-out"), {"data": SessionStore().encode({"user": "ada"})})
    assert SessionStore("logged-out", db.cookie).load() == {}


def test_a_vector_of_another_world_does_not_lock_the_user_out():
    browser = Browser()
    browser.cookies.load({"sessionid": "x" * 32, "sessionid_seen": "mars%3D7"})
    browser.get("/login")
    assert browser.get("/me").text == "ada"


def test_the_store_keeps_djangos_contract():
    store = SessionStore("chosen-by-the-visitor")
    store["a"] = "😀"
    store.save()
    assert store.session_key != "chosen-by-the-visitor"
    assert asyncio.run(SessionStore(store.session_key).aget("a")) == "😀"
    with pytest.raises(CreateError):
        store.save(must_create=True)
    store.set_expiry(timezone.now() - timedelta(hours=1))
    store.save()
    assert not store.exists(store.session_key)
    with pytest.raises(UpdateError):
        store.save()
