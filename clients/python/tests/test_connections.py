"""A client's connections and probes: forks, cancelled calls and proxies."""

import asyncio
import gc
import multiprocessing
import socket
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from waiting import eventually

import pangea
from pangea._transport import run


def test_forked_processes_get_their_own_responses(pangea_sandbox):
    def read(key):
        for _ in range(50):
            assert db.profile(key) == key
        client.close()

    with pangea.Client(pangea_sandbox.address, timeout=20) as client:
        db, keys = client.session(), [f"fork:{n}" for n in range(8)]
        for key in keys:
            db.put_profile(key, key)
        children = [multiprocessing.get_context("fork").Process(target=read, args=[key]) for key in keys]
        for child in children:
            child.start()
        for child in children:
            child.join()
        assert [child.exitcode for child in children] == [0] * len(keys)
        assert db.profile(keys[0]) == keys[0]


def test_a_fork_does_not_inherit_a_running_health_check(pangea_sandbox):
    async def fork_during_the_check(db):
        world = db._scope.world
        async with world.turn((world.transport, world.endpoints[0]), time.monotonic()):
            child = multiprocessing.get_context("fork").Process(target=db.counter, args=["fork"])
            child.start()
        child.join()
        return child.exitcode

    with pangea.Client(pangea_sandbox.address) as client:
        assert run(fork_during_the_check(client.session())) == 0


def test_a_silent_address_stays_last_until_a_probe_succeeds_even_after_a_fork(pangea_sandbox):
    def asked():
        attempts.clear()
        client.session().counter("silent")
        return [attempt.region for attempt in attempts]

    attempts = []
    with pangea.Client(list(pangea_sandbox.regions.values()), observe=attempts.append) as client:
        assert asked() == ["us"]
        pangea_sandbox.chaos("pause", "us")
        try:
            eventually(lambda: asked() == ["ap"])
            child = multiprocessing.get_context("fork").Process(target=eventually, args=[lambda: asked() == ["us"]])
            child.start()  # The last call has started a probe, which the child does not inherit.
        finally:
            pangea_sandbox.chaos("resume", "us")
        child.join()
        assert child.exitcode == 0


def test_a_client_asks_its_proxy_for_a_tunnel(closed_address):
    with socket.create_server(("127.0.0.1", 0)) as proxy, ThreadPoolExecutor() as pool:
        proxy.settimeout(10)
        address, url = closed_address.replace("http", "https"), f"http://127.0.0.1:{proxy.getsockname()[1]}"
        with pangea.Client(address, proxy=url, token="secret", timeout=1) as client:
            call = pool.submit(client.session().add, "proxied")
            with proxy.accept()[0] as connection:
                head = connection.recv(4096).decode()
            assert isinstance(call.exception(), pangea.UnreachableError)
    assert head.startswith(f"CONNECT {address.removeprefix('https://')} ")
    assert "secret" not in head


# A socket that is cancelled while it connects never reaches httpx, and the garbage collector closes it.
@pytest.mark.filterwarnings("ignore:unclosed:ResourceWarning")
def test_a_call_can_be_cancelled_at_any_step(pangea_sandbox):
    async def main():
        async with pangea.AsyncClient(pangea_sandbox.address, max_connections=1) as client:
            db = client.session()
            await db.add("cancelled", 7)
            for steps in range(60):
                for _ in range(2):  # The first cancellation ends the connection, and the second interrupts a new one.
                    call = asyncio.create_task(db.counter("cancelled"))
                    for _ in range(steps):
                        await asyncio.sleep(0)
                    call.cancel()
                    await asyncio.wait([call])
                assert await db.counter("cancelled") == 7

    asyncio.run(main())
    gc.collect()
