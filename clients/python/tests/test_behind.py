"""Sessions that are behind, in cases that the shared scenarios do not cover."""

import httpx
import pytest

import pangea
from pangea._transport import BlockingTransport


def test_a_lost_response_is_retried_after_another_region_was_behind(pangea_sandbox, partition, monkeypatch):
    def lose_response(pool, request, *rest):
        response = exchange(pool, request, *rest)
        if request.method == "POST" and response.is_success:
            monkeypatch.undo()
            raise httpx.ReadError("The connection broke.")
        return response

    exchange, (us, ap) = BlockingTransport._exchange, pangea_sandbox.regions.values()
    with partition(), pangea.Client(ap) as there, pangea.Client([us, ap], behind_timeout=0, timeout=60) as client:
        db = there.session()
        db.add("retried")
        monkeypatch.setattr(BlockingTransport, "_exchange", staticmethod(lose_response))
        assert client.session(db.seen, on_behind="reset").add("retried") == 2


def test_a_reset_keeps_the_write_of_a_concurrent_call(pangea_sandbox, monkeypatch):
    def overtake(pool, request, *rest):
        if request.url.path == "/counter/overtaken":
            sent.append(request.headers.get("X-Min-Version-Vector"))
            if len(sent) == 1:
                db.add("overtaken")
        return exchange(pool, request, *rest)

    exchange, sent = BlockingTransport._exchange, []
    monkeypatch.setattr(BlockingTransport, "_exchange", staticmethod(overtake))
    with pangea.Client(pangea_sandbox.regions["us"], timeout=60) as client:
        db = client.session("mars=1", on_behind="reset")
        assert db.counter("overtaken") == 1
    assert all(sent)


def test_an_edit_whose_base_is_behind_does_not_reset(pangea_sandbox):
    with pangea.Client(pangea_sandbox.regions["us"], timeout=60) as client:
        db = client.session(on_behind="reset")
        db.splice("base", insert="a")
        seen = db.seen
        with pytest.raises(pangea.BehindError):
            db.splice("base", at=0, insert="b", seen="us=999999")
        assert (db.was_reset, db.seen) == (False, seen)
