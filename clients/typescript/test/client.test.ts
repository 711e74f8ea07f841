import assert from "node:assert/strict";
import { after, describe, test } from "node:test";
import { Batch, Client, isProblem, UnavailableError } from "@pangea-db/client";
import { startSandbox } from "@pangea-db/client/testing";

const sandbox = await startSandbox({ indexes: { top: { class: "counter", prefix: "likes:" } } });
const client = new Client({ addresses: [sandbox.address], timeout: 60_000 });
const s = client.session();

describe("a session", () => {
  after(sandbox.stop);

  test("keeps the digits of numbers that an update does not change", async () => {
    const url = `${sandbox.address}/profile/digits`;
    const store = async (body: string) => (await fetch(url, { method: "PUT", body })).text();
    const stored = async () => /"value":(\{.*?\}|\[.*?\])/.exec(await (await fetch(url)).text())?.[1];
    const kept = String.raw`"id":-1234567890123456789,"ids":[-1234567890123456790],"two":2.000000000000000001,"pi":3.14159265358979323846,"text":"\"3.141592653589793"`;
    await store(`{${kept},"n":1.50,"m":15e-1}`);
    await s.update<object>("digits", (value) => ({ ...value, n: 2 }));
    assert.equal(await stored(), `{${kept},"n":2,"m":15e-1}`);

    for (const ambiguous of ["[9007199254740992,9007199254740993]", "[1,9007199254740993]"]) {
      await store(ambiguous);
      await assert.rejects(
        s.update<number[]>("digits", (value = []) => [2 ** 53, ...value]),
        RangeError,
      );
      assert.equal(await stored(), ambiguous);
    }
  });

  test("keeps 64-bit counters exact in every kind of response", async () => {
    const big = 2n ** 59n + 1n;
    assert.equal(await s.add("likes:a", big), big);
    assert.equal(await s.counter("likes:a"), big);
    assert.deepEqual(await s.atomic(new Batch().add("likes:b", -big)), [{ value: -big }]);
    assert.deepEqual(await s.batch(new Batch().setCounter("likes:c", 3)), [{ value: 3n, changed: true }]);
    const [a, absent] = await s.read([
      { class: "counter", key: "likes:a" },
      { class: "profile", key: "absent" },
    ]);
    assert.deepEqual([a?.value, absent], [big, undefined]);
    const listed = await Array.fromAsync(s.list("counter", { prefix: "likes:", pageSize: 1 }));
    assert.deepEqual(
      listed.map(({ value }) => value),
      [big, -big, 3n],
    );
    const page = await s.queryPage("top", { class: "counter", limit: 1 });
    const rest = await Array.fromAsync(s.query("top", { class: "counter", after: page.next }));
    assert.deepEqual(
      [...page.items, ...rest].map(({ value }) => value),
      [-big, 3n, big],
    );
    assert.equal(await s.count("top", { from: 0 }), 2);
  });

  test("returns keys and falsy values unchanged", async () => {
    for (const [key, value] of Object.entries({ "a/../b": null, "%2F+ ?#": 0, "😀": "", "x/incr": false })) {
      await s.putProfile(key, value);
      const item = await s.get("profile", key);
      assert.deepEqual([item?.key, item?.value], [key, value]);
    }
  });

  test("edits texts by code points, in parts if they are long", async () => {
    const { version } = await s.splice("note", { insert: "😀a😀" });
    const insert = Array.from({ length: 35_000 }, (_, i) => `🌍${i}`).join("");
    assert.equal((await s.splice("note", { at: 1, delete: 1, insert, seen: version })).text, `😀${insert}😀`);
    assert.equal((await s.splice("long", { insert })).text, insert);
  });

  test("applies conditions and expiries, and revalidates a cached record", async () => {
    const expires = new Date(Date.now() + 3_600_000);
    const { etag } = await s.patchPrefs("p", { a: 1 }, { ifAbsent: true, expires });
    const cached = await s.get("prefs", "p");
    assert.deepEqual([cached?.etag, cached?.expires], [etag, expires]);
    assert.equal((await s.get("prefs", "p", { cached }))?.value, cached?.value);
    await s.patchPrefs("p", { a: 2 }, { ifMatch: etag });
    assert.deepEqual((await s.get("prefs", "p", { cached }))?.value, { a: 2 });
    await assert.rejects(s.delete("prefs", "p", { ifMatch: etag }), { code: "changed" });
    await s.expire("prefs", "p", { expires: "never" });
    assert.equal((await s.get("prefs", "p"))?.expires, undefined);
  });

  test("loses no concurrent update, and counts an idempotency key once", async () => {
    await Promise.all(Array.from({ length: 8 }, () => s.update<number>("n", (n = 0) => n + 1)));
    assert.equal(await s.profile("n"), 8);
    const add = () => s.add("once", 1, { idempotencyKey: "order:17" });
    assert.deepEqual(await Promise.all([add(), add(), add()]), [1n, 1n, 1n]);
  });

  test("reports changes and members of a set", async () => {
    assert.deepEqual(
      [await s.addTag("t", "a"), await s.addTag("t", "a"), await s.removeTag("t", "b")],
      [true, false, false],
    );
    assert.deepEqual(await s.queryTags("t", { has: [] }), { tags: [], size: 1, next: undefined });
  });

  test("names the refused write of a batch", async () => {
    await s.claim("ada", "user:1");
    const batch = new Batch().add("users").claim("ada", "user:2");
    await assert.rejects(s.atomic(batch), { code: "taken", line: 2, key: "ada" });
    const [added, claimed] = await s.batch(batch);
    assert.equal(added?.value, 1n);
    assert.ok(isProblem(claimed?.error, "taken"));
    assert.equal(await s.handle("ada", { nearby: true }), "user:1");
  });

  test("ends a feed on abort and on close", async () => {
    const other = new Client({ addresses: [sandbox.address] });
    const controller = new AbortController();
    const aborted = s.watch({ prefixes: ["quiet"], signal: controller.signal });
    const closed = other.session().watch({ prefixes: ["quiet"] });
    for (const feed of [aborted, closed]) assert.equal((await feed.next()).value?.start, true);
    const rest = Promise.all([Array.fromAsync(aborted), Array.fromAsync(closed)]);
    controller.abort();
    other.close();
    assert.deepEqual(await rest, [[], []]);
    await assert.rejects(other.session().add("closed"), UnavailableError);
  });

  test("continues from a cookie, and ignores a damaged one", () => {
    assert.equal(client.session(s.cookie).seen, s.seen);
    assert.equal(client.session("us=9007199254740993,eu=10.1,eu=2.09").seen, "eu=2.9,eu=10.1,us=9007199254740993");
    for (const cookie of ["%", "us=1,eu", "us=-1", `us=${2n ** 63n}`]) assert.equal(client.session(cookie).seen, "");
  });

  test("follows its policy if it is behind", async () => {
    const ahead = "us=999999";
    const lenient = new Client({ addresses: [sandbox.regions.us], timeout: 60_000, onBehind: "stale" });
    const [stale, reset] = [lenient.session(ahead), lenient.session(ahead, { onBehind: "reset" })];
    const refused = assert.rejects(stale.add("behind"), { code: "not-caught-up" });
    await Promise.all([refused, reset.add("behind"), reset.add("behind")]);
    assert.equal(await stale.counter("behind"), 2n);
    assert.deepEqual([stale.stale, stale.wasReset, stale.seen], [true, false, ahead]);
    assert.deepEqual([reset.stale, reset.wasReset], [false, true]);
    assert.throws(() => client.session("", { onBehind: "ignore" as "fail" }), /onBehind must be/);
  });

  test("is not reset if only the base of an edit is behind", async () => {
    const editor = client.session("", { onBehind: "reset" });
    await editor.splice("base", { insert: "a" });
    const { seen } = editor;
    await assert.rejects(editor.splice("base", { at: 0, insert: "b", seen: "us=999999" }), { code: "not-caught-up" });
    assert.deepEqual([editor.wasReset, editor.seen], [false, seen]);
  });

  test("refuses arguments that would be changed on the way", async () => {
    await assert.rejects(s.add("k", 2 ** 53), /pass a bigint/);
    await assert.rejects(s.add(".."), /A key must/);
    await assert.rejects(s.splice("k", { insert: "😀".slice(1) }), /surrogate/);
    await assert.rejects(s.patchPrefs("k", { age: NaN }), /NaN/);
    await assert.rejects(s.putProfile("k", undefined), /must be JSON/);
    await assert.rejects(s.putProfile("k", 1, { ifMatch: undefined }), /ifMatch is empty/);
    assert.throws(() => new Client({ addresses: [`${sandbox.address}/path`] }), /base URLs/);
  });

  test("follows the progress of an erasure", async () => {
    await s.putProfile("person/1/a", 1);
    const id = await client.erase({ prefixes: ["person/1/"] });
    const controller = new AbortController();
    const waiting = client.awaitErasure(id, {
      signal: controller.signal,
      onProgress: ({ matched }) => controller.abort(matched),
    });
    await assert.rejects(waiting, { name: "AbortError", cause: { records: 1, handles: 0 } });
  });
});
