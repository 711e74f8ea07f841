"""The version vector of a session."""

import re
import threading

_ENTRY = re.compile(r"([\w-]{1,64})=(?:([1-9]\d{0,9})\.)?(\d{1,20})", re.ASCII)
_MAX_LOGS = 100


def _parse(text: str) -> dict[tuple[str, int], int]:
    """Return the greatest entry of each region and epoch, or nothing if the text is invalid."""
    logs: dict[tuple[str, int], int] = {}
    for part in text.split(","):
        match = _ENTRY.fullmatch(part.strip())
        if not match or int(match[3]) >= 2**63:
            return {}
        log = match[1], int(match[2] or 1)
        logs[log] = max(logs.get(log, 0), int(match[3]))
    return logs


class Vector:
    """What a user has seen of each log. Threads may share a vector."""

    def __init__(self, text: str = "") -> None:
        self._lock = threading.RLock()
        self._logs = _parse(text)
        self.stale = False  # a read was repeated without the vector
        self.resets = 0  # how often the policy "reset" has cleared the vector

    def __str__(self) -> str:
        with self._lock:
            logs = sorted(self._logs.items())
        return ",".join(f"{region}={n}" if epoch == 1 else f"{region}={epoch}.{n}" for (region, epoch), n in logs)

    def merge(self, text: str, covers: str | None = None) -> None:
        """Merge a response's vector. It replaces a long vector that it is known to cover."""
        logs = _parse(text)
        with self._lock:
            if logs and len(self._logs) > _MAX_LOGS and covers == str(self):
                self._logs.clear()
            for log, entry in logs.items():
                self._logs[log] = max(self._logs.get(log, 0), entry)

    def clear(self) -> None:
        with self._lock:
            self._logs.clear()

    def reset(self, known_resets: int) -> None:
        """Clear the vector, unless a concurrent call has done so. The vector may then have that call's write."""
        with self._lock:
            if self.resets == known_resets:
                self.clear()
                self.resets += 1
