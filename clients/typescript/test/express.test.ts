import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { after, describe, test } from "node:test";
import { promisify } from "node:util";
import { type Attempt, Client, ProblemError, type Session, UnknownOutcomeError } from "@pangea-db/client";
import { pangea, pangeaErrors } from "@pangea-db/client/express";
import { PangeaRateLimitStore } from "@pangea-db/client/express-rate-limit";
import { PangeaSessionStore } from "@pangea-db/client/express-session";
import { startSandbox } from "@pangea-db/client/testing";
import express5 from "express";
import type { SessionData } from "express-session";
import { Browser } from "./browser.js";
import { serve } from "./serve.js";
import { serveSite } from "./site.js";

const require = createRequire(import.meta.url);
const express4 = require("express4") as typeof express5;
const sandbox = await startSandbox();
const options = { addresses: Object.values(sandbox.regions), timeout: 60_000 };
const client = new Client(options);
const closed = new Client(options);
closed.close();

describe("Express", () => {
  after(sandbox.stop);

  for (const [name, express] of Object.entries({ express4, express5 })) {
    test(`${name} sets a private cookie when the vector changes`, async (t) => {
      const app = express().set("trust proxy", true).use(pangea(client));
      const headers = { "Set-Cookie": "own=1", "Cache-Control": "public, s-maxage=9, max-age=5" };
      app.get("/add", (req, res, next) => req.pangea.add("n").then(() => res.writeHead(200, headers).end(), next));
      app.get("/seen", (req, res) => res.send(req.pangea.cookie));
      const [url, browser] = [await serve(t, app), new Browser()];

      const added = await browser.get(`${url}/add`, { "x-forwarded-proto": "https" });
      const cookies = added.headers.get("set-cookie")!;
      assert.match(cookies, /^own=1, pangea_seen=us%3D[\d.]+; Path=\/; HttpOnly; SameSite=Lax; Secure$/);
      assert.equal(added.headers.get("cache-control"), "private, max-age=5");
      const same = await browser.get(`${url}/seen`);
      assert.deepEqual([same.text, same.headers.getSetCookie()], [browser.cookies.get("pangea_seen"), []]);

      for (const bad of ["%", "mars%3D1", "us%3D999999"]) {
        browser.cookies.set("pangea_seen", bad);
        assert.equal((await browser.get(`${url}/add`)).status, 200, bad);
        assert.match(browser.cookies.get("pangea_seen")!, /^us%3D[\d.]{1,5}$/);
      }
      browser.cookies.set("pangea_seen", Array(500).fill("us%3D1").join("%2C"));
      assert.equal(await browser.text(`${url}/seen`), "");
    });

    test(`${name} responds to errors, and keeps the cookie`, async (t) => {
      const failures: Record<string, (s: Session) => Promise<unknown>> = {
        404: (s) => s.expire("prefs", "secret", { ttl: 1000 }),
        409: (s) => s.takeStock("secret"),
        413: (s) => s.putProfile("secret", "x".repeat(70_000)),
        500: (s) => s.count("undeclared"),
        503: () => closed.session().add("secret"),
        504: () => Promise.reject(new UnknownOutcomeError("secret")),
      };
      const app = express().set("env", "test");
      app.use(pangea(client, { cookie: { name: "v" } }));
      app.get("/:status", async (req, _, next) => {
        await req.pangea.add("n");
        await failures[req.params.status]!(req.pangea).catch(next);
      });
      const url = await serve(t, app.use(pangeaErrors()));
      for (const expected of Object.keys(failures)) {
        const { status, headers, text } = await new Browser().get(`${url}/${expected}`);
        assert.equal(status, Number(expected));
        assert.equal(headers.has("retry-after"), status === 503);
        assert.match(headers.get("set-cookie")!, /^v=us.*Lax$/);
        assert.doesNotMatch(text, /secret|127\.0/);
      }
    });
  }

  test("errors of the CommonJS module are instances of the ES module's classes", async () => {
    const common = require("@pangea-db/client") as { Client: typeof Client };
    assert.notEqual(common.Client, Client);
    class Own extends ProblemError {}
    await assert.rejects(
      new common.Client(options).session().takeStock("none"),
      (error) => error instanceof ProblemError && !(error instanceof UnknownOutcomeError) && !(error instanceof Own),
    );
  });

  test("the store saves any JSON, and a loaded session under a new id", async () => {
    const store = new PangeaSessionStore({ client });
    const [set, get] = [promisify(store.set.bind(store)), promisify(store.get.bind(store))];
    await set("first", { page: NaN, cut: "😀😀".slice(0, 3), path: "\\ud83d\0" } as unknown as SessionData);
    await set("second", (await get("first"))!);
    assert.deepEqual(await get("second"), { page: null, cut: "😀\uFFFD", path: "\\ud83d\0" });
  });

  test("a log-in deletes the previous session only if there is one", async (t) => {
    const attempts: Attempt[] = [];
    const store = new PangeaSessionStore({ client: new Client({ ...options, observe: (a) => attempts.push(a) }) });
    const [url, browser] = [await serveSite(t, store), new Browser()];
    await browser.get(`${url}/login/ada`);
    assert.deepEqual(new Set(attempts.map(({ method }) => method)), new Set(["PATCH"]));
    const previous = browser.copy();
    await browser.get(`${url}/login/bo`);
    assert.deepEqual([await previous.text(`${url}/me`), await browser.text(`${url}/me`)], ["nobody", "bo"]);
  });

  test("a log-in that is behind ends, and the next one works", async (t) => {
    const client = new Client({ ...options, timeout: 8000 });
    const [url, browser] = [await serveSite(t, new PangeaSessionStore({ client }), client), new Browser()];
    await browser.get(`${url}/login/ada`);
    const earlier = browser.copy();
    const ahead = `${browser.cookies.get("pangea_seen_login")}99999`;
    browser.cookies.set("pangea_seen_login", ahead);
    const began = performance.now();
    for (const user of [browser, earlier]) assert.equal(await user.text(`${url}/me`), "nobody");
    assert.ok(performance.now() - began > 4000, "A reachable region gets most of the timeout to catch up.");
    await browser.get(`${url}/become/ada`);
    browser.cookies.set("pangea_seen_login", ahead);
    assert.equal(await browser.text(`${url}/me`), "ada");
  });

  test("destroyUser ends all sessions of one user, whose list expires with them", async (t) => {
    const store = new PangeaSessionStore({ client, prefix: "s:", touchAfter: 0, userOf: (data) => data.user });
    const [url, ada, bo] = [await serveSite(t, store, client), new Browser(), new Browser()];
    const set = promisify(store.set.bind(store));
    await Promise.all(Array.from({ length: 260 }, (_, i) => set(`id${i}`, { user: "ada" } as SessionData)));
    for (const browser of [ada, bo]) await browser.get(`${url}/login/ada`);
    await bo.get(`${url}/become/bo`);
    await store.destroyUser("ada");
    assert.deepEqual([await ada.text(`${url}/me`), await bo.text(`${url}/me`)], ["nobody", "bo"]);
    const left = await Array.fromAsync(client.session().list("prefs", { prefix: "s:" }));
    assert.equal(left.length, 2);
    assert.equal(left[0]!.expires!.getTime(), left[1]!.expires!.getTime());
    await assert.rejects(new PangeaSessionStore({ client }).destroyUser("ada"), /needs the store's option userOf/);
  });

  test("the rate limit store has no hits of a new caller, and a decrement does not reject", async () => {
    assert.equal((await new PangeaRateLimitStore({ client }).get("new")).totalHits, 0);
    await new PangeaRateLimitStore({ client: closed }).decrement("new");
  });
});
