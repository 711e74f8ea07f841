// These tests look at connections and headers, which a region does not show.
import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { Agent, type RequestListener } from "node:http";
import { tmpdir } from "node:os";
import { test, type TestContext } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Client, OlderBuildError, UnavailableError, UnknownOutcomeError } from "@pangea-db/client";
import { serve } from "./serve.js";

async function stub(t: TestContext, listener: RequestListener, format = 8) {
  const address = await serve(t, (request, response) => {
    if (request.url === "/healthz") response.writeHead(200, { "x-format": format, "x-served-by": "us" }).end();
    else listener(request, response);
  });
  return { addresses: [address], timeout: 60_000 };
}

test("a burst of calls shares 256 connections", async (t) => {
  const sockets = new Set();
  const client = new Client(
    await stub(t, ({ url, socket }, response) => {
      if (url !== "/readyz") sockets.add(socket);
      response.end('{"value":1}');
    }),
  );
  await Promise.all(Array.from({ length: 600 }, () => client.session().add("k")));
  assert.ok(sockets.size <= 256, `${sockets.size} connections`);
});

test("idempotency keys are unique and begin with the time", async (t) => {
  const keys = new Set<string>();
  const client = new Client(
    await stub(t, ({ url, headers }, response) => {
      if (url !== "/readyz") keys.add(String(headers["idempotency-key"]));
      response.end('{"value":1}');
    }),
  );
  const begun = Date.now();
  await Promise.all(Array.from({ length: 50 }, () => client.session().add("k")));
  assert.equal(keys.size, 50);
  for (const key of keys) {
    assert.match(key, /^[\da-f]{8}-[\da-f]{4}-7[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
    const millis = parseInt(key.replace("-", "").slice(0, 12), 16);
    assert.ok(begun <= millis && millis <= Date.now(), key);
  }
});

test("an older server gets no write", async (t) => {
  const client = new Client(await stub(t, () => assert.fail("The write was sent."), 7));
  await assert.rejects(client.session().add("k"), OlderBuildError);
});

test("a canceled write is unknown only if it was sent", async (t) => {
  const controller = new AbortController();
  const session = new Client(await stub(t, () => controller.abort())).session();
  await assert.rejects(session.add("k", 1, { signal: controller.signal }), UnknownOutcomeError);
  await assert.rejects(session.add("k", 1, { signal: controller.signal }), { name: "AbortError" });
  await assert.rejects(session.counter("k", { timeout: 50 }), UnavailableError);
});

test("a token file may have comments and be replaced", { timeout: 60_000 }, async (t) => {
  const folder = await mkdtemp(`${tmpdir()}/pangea-token-`);
  t.after(() => rm(folder, { recursive: true }));
  const tokenFile = `${folder}/token`;
  await writeFile(tokenFile, "\uFEFF#writer\r\n\r\nfirst # until May\r\n");
  const options = await stub(t, ({ headers }, response) =>
    response.end(JSON.stringify({ value: headers.authorization })),
  );
  const session = new Client({ ...options, tokenFile }).session();
  assert.equal(await session.profile("k"), "Bearer first");
  await writeFile(tokenFile, "second");
  while ((await session.profile("k")) !== "Bearer second") await sleep(100, undefined, { signal: t.signal });
  assert.throws(() => new Client({ ...options, caFile: tokenFile }), /certificate in PEM/);
});

test("a failing address stays last until a probe succeeds", { timeout: 60_000 }, async (t) => {
  const near = { ready: false, probes: 0, calls: 0 };
  const first = await stub(t, ({ url, socket }, response) => {
    near[url === "/readyz" ? "probes" : "calls"]++;
    if (near.ready) response.end('{"value":"near"}');
    else socket.destroy();
  });
  const second = await stub(t, (_, response) => response.end('{"value":"far"}'));
  const session = new Client({ addresses: [...first.addresses, ...second.addresses] }).session();
  while ((await session.profile("k")) === "far") {
    assert.equal(near.calls, 1);
    near.ready = near.probes >= 2;
    await sleep(50, undefined, { signal: t.signal });
  }
});

test("the application's agent makes the connections", async (t) => {
  const server = await stub(t, ({ socket }, response) => response.end(`{"value":${socket.remotePort}}`));
  const agent = new Agent({ keepAlive: true });
  const port = await new Client({ ...server, agent: () => agent }).session().profile("k");
  const sockets = [agent.sockets, agent.freeSockets].flatMap((pools) => Object.values(pools).flat());
  assert.ok(sockets.some((socket) => socket?.localPort === port));
});
