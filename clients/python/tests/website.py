"""The Django site of the tests. Its users are profiles, and it has no SQL database."""

import asyncio
from contextlib import aclosing

from django.contrib import auth
from django.contrib.auth.backends import BaseBackend
from django.contrib.auth.models import User
from django.http import HttpRequest, HttpResponse
from django.urls import path
from django.views.decorators.cache import cache_control

from pangea import PangeaError
from pangea.django import PangeaMiddleware, current_session

auth.user_logged_in.disconnect(dispatch_uid="update_last_login")


class Backend(BaseBackend):
    def get_user(self, user_id: int) -> User | None:
        name = current_session().profile(f"user:{user_id}")
        return name and User(pk=user_id, username=name)


class CustomMiddleware(PangeaMiddleware):
    cookie_name = "custom"

    def error_response(self, request: HttpRequest, error: PangeaError) -> HttpResponse:
        return HttpResponse(type(error).__name__, status=418)


def account(request: HttpRequest, action: str) -> HttpResponse:
    if action == "login":
        user = User(pk=int(request.GET.get("id", 1)), username="ada")
        request.pangea.put_profile(f"user:{user.pk}", user.username, ack="local")
        auth.login(request, user)
    elif action == "logout":
        auth.logout(request)
    elif action == "save":
        request.session["cart"] = "lamp"
    return HttpResponse(str(request.user))


@cache_control(public=True)
def call(request: HttpRequest) -> HttpResponse:
    """Run the function that the test has put into the request."""
    return HttpResponse(str(request.META["call"](request.pangea)))


async def count(request: HttpRequest, key: str) -> HttpResponse:
    async with aclosing(request.apangea.watch(key)) as feed:
        await anext(feed)
        counts = await asyncio.gather(request.apangea.add(key), request.apangea.add(key))
        assert (await anext(feed)).key == key
    assert current_session() is request.pangea
    return HttpResponse(str(max(counts)))


async def buy(request: HttpRequest) -> HttpResponse:
    return HttpResponse(str(await request.apangea.take_stock("none")))


urlpatterns = [path("call", call), path("count/<key>", count), path("buy", buy), path("<action>", account)]
