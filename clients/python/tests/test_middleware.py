"""PangeaMiddleware under WSGI and ASGI."""

import asyncio
import socket
from unittest import mock

import pytest
from django.test import AsyncClient as AsyncBrowser
from django.test import Client as Browser
from django.test import modify_settings, override_settings

import pangea
from pangea.errors import _problem

pytestmark = pytest.mark.usefixtures("site")


def test_the_cookie_follows_the_user_and_is_set_only_when_it_changes(region):
    browser = Browser()
    response = browser.get("/call", call=lambda db: db.add("followed"), secure=True)
    cookie = response.cookies["pangea_seen"]
    assert (cookie["httponly"], cookie["secure"], cookie["samesite"]) == (True, True, "Lax")
    assert response["Cache-Control"] == "private"
    response = browser.get("/call", call=lambda db: db.cookie)
    assert (response.text, response.cookies, response["Cache-Control"]) == (cookie.value, {}, "public")
    with region("ap"):
        assert browser.get("/call", call=lambda db: db.counter("followed")).text == "1"


@pytest.mark.parametrize(
    ("cookie", "reset"),
    [("ap%3D999999", True), ("mars%3D7", True), ("junk", False), ("ap%3D999999%2C" * 300 + "us%3D1", False)],
    ids=["lost", "foreign", "invalid", "long"],
)
def test_a_cookie_that_no_region_can_serve_is_replaced(cookie, reset):
    browser = Browser()
    browser.cookies["pangea_seen"] = cookie
    for want in (1, reset), (2, False):
        assert browser.get("/call", call=lambda db: (db.add(cookie[:20]), db.was_reset)).text == str(want)


@pytest.mark.parametrize(
    ("call", "status"),
    [
        (lambda db: db.expire("profile", "secret", 60), 404),
        (lambda db: db.put_profile("secret", 1, if_exists=True), 409),
        (lambda db: [db.claim("secret", claimant) for claimant in "ab"], 409),
        (lambda db: db.put_profile("secret", "x" * 70_000), 413),
    ],
)
def test_a_refusal_gets_a_status_and_keeps_the_earlier_writes_in_the_cookie(call, status):
    response = Browser().get("/call", call=lambda db: (db.add("earlier"), call(db)))
    assert response.status_code == status
    assert "secret" not in response.text
    assert response.cookies["pangea_seen"].value


def test_a_bug_stays_an_exception():
    with pytest.raises(pangea.ProblemError, match="no-index"):
        Browser().get("/call", call=lambda db: db.count("undeclared"))


def test_an_outage_gets_503_in_a_view_a_save_or_other_middleware(closed_address):
    with override_settings(PANGEA={"addresses": closed_address, "timeout": 0.1}):
        responses = [Browser().get("/buy"), Browser().get("/save")]
        with modify_settings(MIDDLEWARE={"append": "django.contrib.auth.middleware.LoginRequiredMiddleware"}):
            wsgi, asgi = Browser(raise_request_exception=False), AsyncBrowser(raise_request_exception=False)
            wsgi.cookies["sessionid"] = asgi.cookies["sessionid"] = "x" * 32
            responses += [wsgi.get("/me"), asyncio.run(asgi.get("/me"))]
    assert [(r.status_code, r.get("Retry-After")) for r in responses] == [(503, "1")] * 4


@pytest.mark.parametrize("status", [502, 504])
def test_a_read_that_fails_at_a_gateway_gets_503(status):
    read = mock.Mock(side_effect=_problem({"type": "", "status": status, "detail": "No response."}))
    assert Browser().get("/call", call=read).status_code == 503


def test_a_subclass_chooses_the_cookie_and_the_responses():
    with override_settings(MIDDLEWARE=["website.CustomMiddleware"]):
        response = Browser().get("/call", call=lambda db: (db.add("earlier"), db.take_stock("none")))
    assert (response.status_code, response.text, list(response.cookies)) == (418, "SoldOutError", ["custom"])


def test_async_views_work_under_asgi():
    response = asyncio.run(AsyncBrowser().get("/count/asgi"))
    assert (response.text, list(response.cookies)) == ("2", ["pangea_seen"])
    assert asyncio.run(AsyncBrowser().get("/buy")).status_code == 409


def test_async_views_under_wsgi_share_connections(region):
    with region("us", max_connections=1), mock.patch("socket.create_connection", wraps=socket.create_connection) as spy:
        assert [Browser().get("/count/wsgi").text for _ in range(10)][-1] == "20"
    assert 0 < spy.call_count < 10
