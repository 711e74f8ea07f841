"""The keys of the session engine. They appear in lists and in the feed, so they have only hashes.

All have one prefix, so that a pin gives them one home.
"""

import hashlib

PREFIX = "django-session:"


def digest(value: object) -> str:
    return hashlib.sha256(str(value).encode()).hexdigest()


def record_key(session_key: str) -> str:
    """Return the key of the prefs that hold a session."""
    return PREFIX + digest(session_key)


def user_prefix(user_id: object) -> str:
    """Return the prefix of a user's list, which has a profile under the digest of each session's key."""
    return f"{PREFIX}user:{digest(user_id)}:"


def ended_key(user_id: object) -> str:
    """Return the key of the profile that ends those sessions of a user that are in no list."""
    return f"{PREFIX}ended:{digest(user_id)}"
