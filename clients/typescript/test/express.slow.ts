import assert from "node:assert/strict";
import { after, describe, test, type TestContext } from "node:test";
import { promisify } from "node:util";
import { Client } from "@pangea-db/client";
import { PangeaRateLimitStore } from "@pangea-db/client/express-rate-limit";
import { PangeaSessionStore } from "@pangea-db/client/express-session";
import { startSandbox } from "@pangea-db/client/testing";
import express from "express";
import { rateLimit } from "express-rate-limit";
import session from "express-session";
import { serve } from "./serve.js";

const regions = ["us", "eu", "ap"] as const;
const sandbox = await startSandbox({ regions });
const clients = regions.map((region) => new Client({ addresses: [sandbox.addresses[region]], timeout: 60_000 }));

/** Waits until each region has applied what the others have. */
async function converge() {
  for (const from of clients) {
    const { version } = await from.session().text("any");
    for (const to of clients) await to.session(version).text("any");
  }
}

/** Starts an application in a region, and records the methods of its writes. */
async function application(t: TestContext, region: (typeof regions)[number], touchAfter?: number) {
  const writes: string[] = [];
  const client = new Client({
    addresses: [sandbox.addresses[region]],
    observe: ({ method }) => method === "GET" || writes.push(method),
  });
  const store = new PangeaSessionStore({ client, touchAfter, prefix: t.name });
  const limits = new PangeaRateLimitStore({ client });
  const app = express();
  app.get("/limited", rateLimit({ windowMs: 1e12, limit: 2, store: limits }), (_, res) => res.end());
  app.use(
    session({
      store,
      secret: "test",
      resave: false,
      saveUninitialized: false,
      rolling: true,
      cookie: { maxAge: 3_600_000 },
    }),
  );
  app.get("/me", (req, res) => res.send(req.session.user ?? "nobody"));
  app.get("/login/:user", (req, res) => {
    req.session.user = req.params.user;
    res.send("ok");
  });
  app.get("/logout", (req, res, next) => req.session.destroy((error) => (error ? next(error) : res.send("ok"))));
  app.get("/overtaken", async (req, res) => {
    await promisify(store.destroy.bind(store))(req.sessionID);
    req.session.user = "late";
    res.send("ok");
  });
  const address = await serve(t, app);
  async function get(path: string, cookie = "") {
    const response = await fetch(address + path, { headers: { cookie } });
    return {
      status: response.status,
      text: await response.text(),
      cookie: response.headers.get("set-cookie")?.split(";")[0],
    };
  }
  return { get, writes, limits, stored: () => Array.fromAsync(client.session().list("prefs", { prefix: t.name })) };
}

describe("Express", () => {
  after(sandbox.stop);

  test("a log-in in us is valid in ap at once", async (t) => {
    const [us, ap] = [await application(t, "us"), await application(t, "ap")];
    for (let i = 0; i < 20; i++) {
      const { cookie } = await us.get(`/login/user${i}`);
      assert.equal((await ap.get("/me", cookie)).text, `user${i}`);
    }
    assert.deepEqual(ap.writes, []);
  });

  test("a touch moves only the expiry", async (t) => {
    const us = await application(t, "us", 0);
    const { cookie } = await us.get("/login/ada");
    const [before] = await us.stored();
    await us.get("/me", cookie);
    const [touched] = await us.stored();
    assert.deepEqual(us.writes, ["PATCH", "POST"]);
    assert.equal(touched!.etag, before!.etag);
    assert.ok(touched!.expires! > before!.expires!);
  });

  test("a request that a log-out has overtaken does not restore the session", async (t) => {
    const us = await application(t, "us");
    const { cookie } = await us.get("/login/ada");
    assert.equal((await us.get("/overtaken", cookie)).text, "ok");
    assert.equal((await us.get("/me", cookie)).text, "nobody");
  });

  test("regions share a rate limit", async (t) => {
    const [us, ap] = [await application(t, "us"), await application(t, "ap")];
    assert.equal((await us.get("/limited")).status, 200);
    await converge();
    assert.deepEqual([(await ap.get("/limited")).status, (await ap.get("/limited")).status], [200, 429]);
    await ap.limits.decrement("127.0.0.1");
    assert.equal((await ap.limits.get("127.0.0.1")).totalHits, 2);
    await ap.limits.resetKey("127.0.0.1");
    await ap.limits.decrement("127.0.0.1");
    for (const status of [200, 200, 429]) assert.equal((await ap.get("/limited")).status, status);
  });

  test("a log-out during a partition wins over later touches and saves", async (t) => {
    const [us, ap] = [await application(t, "us"), await application(t, "ap", 0)];
    const [touched, saved] = [(await us.get("/login/ada")).cookie, (await us.get("/login/bo")).cookie];
    await sandbox.chaos("partition", "us", "ap");
    await sandbox.chaos("partition", "eu", "ap");
    for (const cookie of [touched, saved]) assert.equal((await us.get("/logout", cookie)).text, "ok");
    assert.equal((await ap.get("/me", touched)).text, "ada");
    await ap.get("/login/changed", saved);
    assert.equal((await ap.get("/me", saved)).text, "changed");
    await sandbox.chaos("heal");
    await converge();
    for (const app of [us, ap]) {
      for (const cookie of [touched, saved]) assert.equal((await app.get("/me", cookie)).text, "nobody");
    }
  });
});
