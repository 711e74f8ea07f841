"""A throw-away world for an application's tests."""

import json
import os
import select
import shutil
import subprocess
from collections.abc import Mapping, Sequence
from typing import Any

from typing_extensions import Self

from ._wire import strings


class Sandbox:
    """A world on free ports, which is removed by `close` or when this process ends.

    It runs $PANGEA_BIN, or `pangea` from PATH. `indexes` are written as in topology.yaml.
    `timeout` bounds, in seconds, the start, the removal and each fault.
    `regions` has the URL of each region, beginning with the first. `address` and `addresses` are routers.
    """

    def __init__(
        self, *, regions: Sequence[str] = ("us",), indexes: Mapping[str, Any] | None = None, timeout: float = 300
    ) -> None:
        program = shutil.which(os.environ.get("PANGEA_BIN") or "pangea")
        if not program:
            raise FileNotFoundError("The program pangea was not found. Add it to PATH, or set PANGEA_BIN to its path.")
        command = [program, "sandbox", "--regions", ",".join(strings(regions))]
        if indexes:
            command += ["--indexes", json.dumps(dict(indexes))]
        self._program, self._timeout = program, timeout
        self._process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        output = self._process.stdout
        if not (output and select.select([output], [], [], timeout)[0] and (line := output.readline())):
            self.close()
            raise RuntimeError("pangea sandbox failed or timed out. Its messages are on standard error.")
        ready = json.loads(line)
        self.address: str = ready["address"]
        self.addresses: dict[str, str] = dict(sorted(ready["addresses"].items(), key=lambda a: a[1] != self.address))
        # Release 0.4.0 of the program reports only routers.
        self.regions: dict[str, str] = {name: ready.get("regions", self.addresses)[name] for name in self.addresses}
        self.root: str = ready["root"]

    def chaos(self, *words: str) -> None:
        """Run `pangea chaos`, as in `chaos("partition", "us", "ap")` or `chaos("heal")`."""
        subprocess.run([self._program, "--root", self.root, "chaos", *words], check=True, timeout=self._timeout)

    def close(self) -> None:
        """Stop the world, and remove its data."""
        if self._process.returncode is None:
            self._process.terminate()  # A forked child may hold the standard input open.
            self._process.communicate(timeout=self._timeout)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()
