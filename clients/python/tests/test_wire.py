"""Headers of requests, which a region does not show."""

import time
import uuid

from pangea._wire import write_request


def test_idempotency_keys_are_unique_and_begin_with_the_time():
    begun = time.time_ns() // 1_000_000
    keys = {write_request("PUT", "/profile/a", b"1", {}, "local").headers["Idempotency-Key"] for _ in range(50)}
    assert len(keys) == 50
    for key in map(uuid.UUID, keys):
        assert key.version == 7
        assert begun <= key.int >> 80 <= time.time_ns() // 1_000_000
