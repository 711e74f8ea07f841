"""What is particular to Python. The shared scenarios test retries and failover."""

import asyncio
import pickle
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone
from pathlib import Path

import httpx
import pytest

import pangea
from pangea._vector import Vector
from pangea.testing import Sandbox


def test_every_call_is_in_both_sessions_and_in_the_readme():
    readme = (Path(__file__).parents[1] / "README.md").read_text("utf-8")
    for name in set(dir(pangea.AsyncSession)) - {"seen", "cookie", "stale", "was_reset"}:
        assert name.startswith("_") or (hasattr(pangea.Session, name) and f"{name}(" in readme), name


def test_vectors_merge_by_region_and_epoch():
    vector = Vector("eu=40,eu=2.9,us=11")
    vector.merge("ap=1,eu=2.10,eu=3,us=012")
    assert str(vector) == "ap=1,eu=40,eu=2.10,us=12"


@pytest.mark.parametrize("cookie", [None, "junk", "us=1\r\nX: y", "us=9223372036854775808", "%ff"])
def test_an_invalid_cookie_starts_a_new_session(pangea_client, cookie):
    assert pangea_client.session(cookie).seen == ""


def test_update_keeps_the_digits_of_numbers(db, pangea_sandbox):
    url = pangea_sandbox.address + "/profile/digits"
    kept = r'"pi":3.14159265358979323846,"id":12345678901234567890123,"text":"\"3.141592653589793"'
    httpx.put(url, content="{" + kept + ',"n":1.50}', trust_env=False)
    db.update("digits", lambda value: value | {"n": 2.5, "old": [value["n"]] * 2})
    assert kept + ',"n":2.5,"old":[1.5,1.5]' in httpx.get(url, trust_env=False).text

    for stored in "[0.10000000000000000001,0.10000000000000000002]", "[1,0.10000000000000000001]":
        httpx.put(url, content=stored, trust_env=False)
        with pytest.raises(ValueError, match="several numbers"):
            db.update("digits", lambda value: [0.1, value[1]])
        assert stored in httpx.get(url, trust_env=False).text


def test_keys_and_values_come_back_exactly(db):
    key = "odd/../%2F+ ?#😀\u2028x"
    feed = db.watch("odd/")
    assert next(feed).start
    assert db.add(key, 2**53 + 1, idempotency_key="zoë") == 2**53 + 1
    assert next(feed).key == key
    feed.close()
    db.put_profile(key, None)
    assert (db.profile(key, "default"), db.profile("absent", "default")) == (None, "default")
    counter, absent = db.read(("counter", key), ("prefs", key))
    assert (counter.key, counter.value, absent) == (key, 2**53 + 1, None)


def test_expiries_and_conditions(db):
    when = datetime(2099, 1, 1, 0, 0, 0, 120_000, timezone(timedelta(hours=2)))
    written = db.put_profile("form", 1, expires=when)
    assert db.get("profile", "form").expires == when
    assert db.expire("profile", "form", timedelta(hours=1)).expires < when
    assert db.expire("profile", "form", "never").expires is None
    with pytest.raises(pangea.NotModifiedError):
        db.get("profile", "form", etag=written.etag)
    db.put_profile("form", 2, if_match=written.etag)
    with pytest.raises(pangea.ConditionError) as refused:
        db.put_profile("form", 3, if_match=written.etag)
    assert pickle.loads(pickle.dumps(refused.value)).body["value"] == 2


def test_pages(db):
    batch = pangea.Batch().set_stock("lamp", 4)
    for n in range(5):
        batch.set_counter(f"likes:{n}", n).add_tag("fans", str(n))
    assert [result.error for result in db.batch(batch)] == [None] * 11
    assert [r.value for r in db.list("counter", "likes:", limit=3, page_size=2)] == [0, 1, 2]
    assert [r.value for r in db.query("top", stop=4, descending=True, page_size=3)] == [3, 2, 1, 0]
    assert (db.count("top", stop=0), db.count("top", 0)) == (0, 1)
    rest, end = db.query_page("top", after=db.query_page("top", limit=3)[1])
    assert ([r.value for r in rest], end) == ([3, 4], None)
    assert db.query_tags("fans", after=db.query_tags("fans", limit=3).next).value == ["3", "4"]
    assert (db.query_tags("fans", has=["1", "9"]).value, db.query_tags("fans", has=[]).value) == (["1"], [])
    assert [(r.value, r.size) for r in db.list("tags", "fans", max_tags=1)] == [(["0"], 5)]
    assert (db.add_tag("fans", "1"), db.remove_tag("fans", "1")) == (False, True)


def test_an_index_is_queried_by_booleans(db):
    for key, active in ("1/account", True), ("2/account", False), ("2/other", True):
        db.patch_prefs(f"member/{key}", {"active": active})
    assert [record.key for record in db.query("active", True)] == ["member/1/account"]
    assert (db.count("active", False), db.count("active", start=False), db.count("active", stop=False)) == (1, 2, 0)


def test_a_long_edit_is_sent_in_parts(db):
    long = "".join(f"{n}😀" for n in range(32_000))
    seen = db.splice("book", insert="[?]").version
    assert db.splice("book", at=1, delete=1, insert=long, seen=seen, idempotency_key="edit").value == f"[{long}]"


def test_an_erasure_reports_its_progress(db):
    db.put_profile("person/1/name", "Ada")
    assert db.preview_erasure(prefixes="person/1/").records == 1
    assert next(db.watch_erasure(db.erase(prefixes=["person/1/"]))).matched.records == 1


def test_threads_share_a_session(pangea_sandbox):
    with pangea.Client(pangea_sandbox.address, max_connections=3, timeout=60) as client, ThreadPoolExecutor(8) as pool:
        db = client.session()
        assert sorted(pool.map(lambda _: db.add("threads"), range(100)))[-1] == 100
        assert set(pool.map(lambda _: db.add("threads", idempotency_key="once"), range(8))) == {101}
        list(pool.map(lambda n: db.update("threads", lambda old: [*(old or []), n]), range(16)))
        assert sorted(db.profile("threads")) == list(range(16))


def test_tasks_share_connections_that_a_feed_does_not_use(pangea_sandbox):
    async def main():
        async with pangea.AsyncClient(
            pangea_sandbox.address, max_connections=1, timeout=60, observe=attempts.append
        ) as client:
            db = client.session()
            feed = db.watch("quiet:")
            assert (await anext(feed)).start
            waiting = asyncio.ensure_future(anext(feed))
            assert sorted(await asyncio.gather(*(db.add("tasks") for _ in range(50)))) == list(range(1, 51))
            waiting.cancel()
            with pytest.raises(asyncio.CancelledError):
                await waiting

    attempts = []
    asyncio.run(main())
    assert [(a.region, a.route, a.status) for a in attempts].count(("us", "counter", 200)) == 50


def test_a_faulty_observer_does_not_fail_a_committed_write(pangea_sandbox, caplog):
    with pangea.Client(pangea_sandbox.address, observe=lambda attempt: attempt.duration) as client:
        assert client.session().add("observed") == 1
    assert "duration" in caplog.text


def test_an_update_awaits_its_function(pangea_sandbox):
    async def main():
        async with pangea.AsyncClient(pangea_sandbox.address) as client:
            db = client.session()

            async def change(old):
                return [old, await db.counter("awaited")]

            await db.update("awaited", change)
            assert await db.profile("awaited") == [None, 0]

    asyncio.run(main())


@pytest.mark.parametrize(
    ("call", "message"),
    [
        (lambda db: db.add(".."), "A key must"),
        (lambda db: db.add("n", ttl=5), "'ttl' is unknown"),
        (lambda db: db.add("n", expires=datetime(2099, 1, 1)), "time zone"),
        (lambda db: db.put_profile("n", 1, if_match=None), "if_match must"),
        (lambda db: db.put_profile("n", float("nan")), "JSON"),
        (lambda db: db.delete("profiles", "n"), "Use one of"),
        (lambda db: db.update("n", lambda old: None), "must return"),
        (lambda db: db.add("n", expires=1_800_000_000), "seconds from now"),
        (lambda db: db.count("top", None), "strings and numbers"),
        (lambda db: pangea.Client("http://db.invalid", on_behind="wait"), "on_behind must"),
        (lambda db: pangea.Client("http://db.invalid", reconnect_timeout=-1), "zero or more"),
        (lambda db: pangea.Client("http://db.invalid", proxy="http://proxy.invalid"), "or no proxy"),
        (lambda db: pangea.Client("localhost:8081"), "must be a URL"),
        (lambda db: pangea.Client("http://db.invalid", token="secret"), "unencrypted"),
    ],
)
def test_invalid_arguments_are_refused(db, call, message):
    with pytest.raises((ValueError, TypeError), match=message):
        call(db)


def test_a_sandbox_that_cannot_start_raises():
    with pytest.raises(RuntimeError, match="sandbox failed"):
        Sandbox(indexes={"bad": {"class": "nothing"}})
