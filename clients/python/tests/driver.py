"""Plays the calls of clients/conformance/README.md, with the blocking client or with --asyncio."""

import asyncio
import inspect
import json
import sys

import pangea

ARGUMENTS = {
    "put_profile": ("key", "value"),
    "patch_prefs": ("key", "value"),
    "add": ("key", "by"),
    "add_tag": ("key", "tag"),
    "remove_tag": ("key", "tag"),
    "splice": ("key",),
    "claim": ("key", "claimant"),
    "release": ("key", "claimant"),
    "add_stock": ("key", "units"),
    "take_stock": ("key", "units"),
    "delete": ("class", "key"),
    "expire": ("class", "key"),
}


def pick(call, *names):
    return {name: call[name] for name in names if name in call}


def options(call):
    expiry = {"expires": call["ttl_ms"] / 1000} if "ttl_ms" in call else {}
    return expiry | pick(call, "idempotency_key", "ack", "if_match", "if_absent", "if_exists")


def write(target, call):
    arguments = [int(call[name]) if name == "by" else call[name] for name in ARGUMENTS[call["call"]]]
    keywords = options(call) | pick(call, "at", "delete", "insert", "seen")
    if call["call"] == "expire":
        arguments.append(keywords.pop("expires"))
    return getattr(target, call["call"])(*arguments, **keywords)


def value(kind, result):
    result = result.value if isinstance(result, pangea.Record) else result
    return str(result) if kind == "counter" else result


def failure(error):
    name = "unknown" if isinstance(error, pangea.UnknownOutcomeError) else getattr(error, "name", "") or "other"
    return {"error": name, "message": str(error)} | ({"line": error.line} if getattr(error, "line", None) else {})


def line_result(call, record):
    if record.error:
        return failure(record.error)
    return {"value": str(record.value)} if call["call"] == "add" and record.value is not None else {}


async def done(result):
    """Return the result of a call of either client, with an iterator as a list."""
    if inspect.isasyncgen(result):
        return [item async for item in result]
    if inspect.isgenerator(result):
        return list(result)
    return await result if inspect.isawaitable(result) else result


async def close(resource):
    if resource:
        await done(resource.aclose() if hasattr(resource, "aclose") else resource.close())


async def play(s, call):
    name, kind, key = call["call"], call.get("class"), call.get("key")
    bounds = {"start": call.get("from"), "stop": call.get("to")}
    match name:
        case "get" if kind in ("profile", "prefs", "text"):
            record = await done(s.get(kind, key)) or pangea.Record()
            return {"value": record.value, "etag": record.etag, "version": record.version}
        case "get":
            return {"value": value(kind, await done(getattr(s, kind)(key)))}
        case "query_tags":
            page = await done(s.query_tags(key, **pick(call, "limit", "after", "has")))
            return {"tags": page.value, "size": page.size, "next": page.next or ""}
        case "update":
            return (await done(s.update(key, lambda old: [*(old or []), call["append"]], **options(call)))).value
        case "read":
            wanted = [(record["class"], record["key"]) for record in call["records"]]
            return [value(kind, record) for (kind, _), record in zip(wanted, await done(s.read(*wanted)), strict=True)]
        case "list":
            records = await done(s.list(kind, **pick(call, "prefix", "descending")))
            return [{"key": record.key, "value": value(kind, record)} for record in records]
        case "query":
            found = s.query(call["index"], *call.get("equal", ()), **bounds, **pick(call, "descending", "limit"))
            return [record.key for record in await done(found)]
        case "count":
            return await done(s.count(call["index"], *call.get("equal", ()), **bounds))
        case "batch" | "atomic":
            batch = pangea.Batch()
            for line in call["writes"]:
                write(batch, line)
            return list(map(line_result, call["writes"], await done(getattr(s, name)(batch, **options(call)))))
        case "conflicts":
            return [conflict.lost for conflict in await done(s.conflicts(key=key))]
        case "preview_erasure":
            return vars(await done(s.preview_erasure(prefixes=call["prefixes"])))
        case "erase":
            return await done(s.erase(prefixes=call["prefixes"]))
        case "erasure":
            return {"done": (await done(s.erasure(call["id"]))).done}
    return value("counter" if name == "add" else "", await done(write(s, call)))


class Driver:
    client = session = feed = feed_session = None

    async def play(self, call):
        name = call["call"]
        if name in ("connect", "watch", "unwatch"):
            await close(self.feed)
        if name == "connect":
            await close(self.client)
            make = pangea.AsyncClient if "--asyncio" in sys.argv else pangea.Client
            timeouts = {option[:-3]: ms / 1000 for option, ms in call.items() if option.endswith("timeout_ms")}
            self.client = make(call["addresses"], **timeouts, **pick(call, "token", "ca_file", "on_behind"))
        self.session = self.client.session(call.get("session"), **pick(call, "on_behind"))
        if "timeout_ms" in call:
            self.session = self.session.with_timeout(call["timeout_ms"] / 1000)
        if name == "watch":
            self.feed, self.feed_session = self.session.watch(*call["prefixes"], after=call.get("after")), self.session
        if name in ("watch", "next"):
            self.session = self.feed_session
            change = await anext(self.feed) if inspect.isasyncgen(self.feed) else next(self.feed)
            subject = {"start": True} if change.start else {"class": change.kind, "key": change.key}
            return subject | {"version": change.version}
        return None if name in ("connect", "unwatch") else await play(self.session, call)


async def main():
    driver = Driver()
    while line := await asyncio.to_thread(sys.stdin.buffer.readline):
        try:
            reply = {"result": await driver.play(json.loads(line))}
        except (pangea.PangeaError, ValueError) as error:
            reply = failure(error)
        if session := driver.session:
            reply |= {"session": session.seen, "stale": session.stale, "was_reset": session.was_reset}
        print(json.dumps(reply), flush=True)
    await close(driver.feed)
    await close(driver.client)


if __name__ == "__main__":
    asyncio.run(main())
