"""A real Django site with authentication, served from two regions."""

import asyncio
import json
import time
from copy import deepcopy
from datetime import timedelta
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from threading import Thread

import pytest
from django.conf import settings
from django.contrib.sessions.backends.base import CreateError, UpdateError
from django.test import Client as Browser
from django.test import override_settings
from django.utils import timezone

from pangea.django import SessionStore, end_sessions, get_client
from pangea.django._keys import ended_key, record_key, user_prefix

pytestmark = pytest.mark.usefixtures("site")


class FullRegion(BaseHTTPRequestHandler):
    """Is healthy but refuses all calls. Filling the disk of a real region needs root."""

    def respond(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.send_response(200 if self.path in ("/healthz", "/readyz") else 503)
        self.send_header("X-Format", "8")
        self.end_headers()
        self.wfile.write(b'{"type":"/problems/unavailable"}')

    do_GET = do_PUT = do_PATCH = do_POST = respond  # noqa: N815


@pytest.fixture
def full_region():
    with HTTPServer(("127.0.0.1", 0), FullRegion) as server:
        Thread(target=server.serve_forever).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


def logged_in(user_id=1):
    browser = Browser()
    assert browser.get("/login", {"id": user_id}).text == "ada"
    return browser


def copy_of(browser):
    copy = Browser()
    copy.cookies = deepcopy(browser.cookies)
    return copy


def user_of(browser):
    """Replay the cookies, and leave them unchanged."""
    return copy_of(browser).get("/me").text


def test_a_login_in_us_is_valid_in_ap_at_once(region):
    for _ in range(3):  # The first round also opens the connections, which gives replication time.
        browser = Browser()
        with region("us"):
            browser.get("/login")
        with region("ap"):
            assert browser.get("/me").text == "ada"
    assert browser.cookies["sessionid_seen"]["httponly"]


def test_a_logout_during_a_partition_wins_over_a_later_save(region, partition):
    browser = logged_in()
    copy = copy_of(browser)
    with partition():
        browser.get("/logout")
        assert browser.cookies["sessionid_seen"]["max-age"] == 0
        with region("ap"):
            assert copy.get("/save").text == "ada"
    for name in ("us", "ap"):
        with region(name):
            assert user_of(copy) == "AnonymousUser"


def test_logouts_survive_the_loss_of_a_region_that_was_cut_off(region, partition):
    logged_out, ended, other = logged_in(), logged_in(2), logged_in()
    with partition():
        with region("ap"):
            unknown_in_us = logged_in(2)
        with region("us", "ap"):
            copy_of(logged_out).get("/logout")
            end_sessions(2)
        with region("ap"):
            assert list(map(user_of, [logged_out, ended, unknown_in_us, other])) == ["AnonymousUser"] * 3 + ["ada"]


def test_a_session_that_is_behind_ends_under_any_policy(region, partition):
    saved = logged_in()
    with partition():
        with region("us", ack="peer"):  # The store accepts what no peer acknowledges, but a view does not.
            saved.get("/save")
            created = logged_in()
            response = Browser().get("/call", call=lambda db: db.add("unacknowledged"))
            assert (response.status_code, response.get("Retry-After")) == (504, None)
        with region("ap", on_behind="stale", behind_timeout=0):
            assert user_of(saved) == user_of(created) == "AnonymousUser"
            again = copy_of(created)
            again.get("/login")
            assert user_of(again) == "ada"
    assert user_of(saved) == user_of(created) == "AnonymousUser"


def test_the_loss_of_an_unchanged_save_keeps_the_login(region, partition):
    browser = logged_in()
    with partition(), override_settings(SESSION_SAVE_EVERY_REQUEST=True):
        assert "sessionid_seen" in browser.get("/me").cookies
        with region("ap"):
            assert user_of(browser) == "ada"


def test_a_login_waits_for_a_reachable_region_for_most_of_the_timeout(region):
    with region("us", timeout=5, behind_timeout=1):
        began = time.monotonic()
        assert SessionStore("x" * 32, "ap=999999999").load() == {}
        assert time.monotonic() - began >= 3


def test_end_sessions_ends_only_the_earlier_sessions_of_one_user(monkeypatch):
    monkeypatch.setattr("pangea.django._logout._SESSIONS_PER_BATCH", 2)
    browsers = [logged_in(3), logged_in(3), logged_in(3), logged_in(33)]
    end_sessions(3)
    assert list(map(user_of, [*browsers, logged_in(3)])) == ["AnonymousUser"] * 3 + ["ada"] * 2
    db = get_client().session()
    assert len(list(db.list("profile", user_prefix(3)))) == 1
    assert all(record.expires for record in db.list("profile", "django-session:"))


def test_sessions_and_cookies_of_release_0_4_work_and_can_be_ended():
    # The client of that release has written these records and cookies for two log-ins of user 4.
    db, browsers = get_client().session(), []
    db.put_profile("user:4", "ada")
    for session in json.loads(Path(__file__).with_name("sessions-0.4.0.json").read_text()):
        db.patch_prefs(session["key"], session["fields"], expires=600)
        db.add("earlier")  # A log-in took two writes, so this makes the log as long as the cookie says.
        browsers.append(Browser())
        browsers[-1].cookies.load(session["cookies"])
    assert browsers[0].get("/save").text == "ada"
    assert list(map(user_of, browsers)) == ["ada"] * 2
    end_sessions(4)
    assert next(db.list("profile", ended_key(4))).expires > timezone.now() + timedelta(days=399)
    assert list(map(user_of, browsers)) == ["AnonymousUser"] * 2


def test_a_session_that_release_0_4_has_extended_can_be_ended(db, monkeypatch):
    browser = logged_in(5)
    # The session has outlived its entry in the user's list.
    db.delete("profile", next(db.list("profile", user_prefix(5))).key)
    later = time.time() + settings.SESSION_COOKIE_AGE + 1
    monkeypatch.setattr(time, "time", lambda: later)
    assert user_of(browser) == "ada"
    end_sessions(5)
    assert user_of(browser) == "AnonymousUser"


@pytest.mark.parametrize("user", [{}, {"_auth_user_id": "6"}], ids=["anonymous", "user"])
def test_a_session_holds_64_kib(user):
    class Padded(SessionStore):
        def encode(self, data):
            return json.dumps(data).encode().hex().ljust(64 * 1024 - len('{"data":"","live":true}'))

        def decode(self, text):
            return json.loads(bytes.fromhex(text))

    store = Padded()
    for page in range(2):
        store.update(user | {"page": page})
        store.save()
        assert Padded(store.session_key)["page"] == page
    end_sessions(6)
    assert store.exists(store.session_key) == (not user)


def test_a_subclass_chooses_the_keys_and_cannot_reuse_one():
    class Fixed(SessionStore):
        def _get_new_session_key(self):
            return "always-the-same"

    Fixed().create()
    with pytest.raises(CreateError):
        Fixed().create()


def test_a_session_is_created_in_the_next_region_if_one_refuses_writes(region, full_region):
    with region(addresses=[full_region, settings.PANGEA["addresses"]], timeout=10):
        assert user_of(logged_in()) == "ada"


def test_data_that_survives_a_logout_is_not_a_session(db):
    db.patch_prefs(record_key("logged-out"), {"data": SessionStore().encode({"user": "ada"})})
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
