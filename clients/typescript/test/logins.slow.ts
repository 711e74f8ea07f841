import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { appendFile, mkdir, writeFile } from "node:fs/promises";
import { after, describe, test } from "node:test";
import { Client } from "@pangea-db/client";
import { PangeaSessionStore } from "@pangea-db/client/express-session";
import { startSandbox } from "@pangea-db/client/testing";
import ts from "typescript";
import { Browser } from "./browser.js";
import { serveSite } from "./site.js";

const RELEASE_0_4 = "ec1c4954";

/** Compiles and imports the client of a commit. */
async function importRelease(commit: string) {
  const git = (...args: string[]) => execFileSync("git", args, { encoding: "utf8" }).trim();
  await mkdir(`build/${commit}/src`, { recursive: true });
  for (const file of git("ls-tree", "--name-only", commit, "src/").split("\n")) {
    const code = ts.transpile(git("show", `${commit}:./${file}`), { target: ts.ScriptTarget.ES2023 });
    await writeFile(`build/${commit}/${file.replace(/ts$/, "js")}`, code);
  }
  return {
    ...((await import(`./${commit}/src/index.js`)) as { Client: typeof Client }),
    ...((await import(`./${commit}/src/express-session.js`)) as { PangeaSessionStore: typeof PangeaSessionStore }),
  };
}

const old = await importRelease(RELEASE_0_4);
const sandbox = await startSandbox({ regions: ["us", "eu", "ap"] });
const options = { addresses: Object.values(sandbox.regions), timeout: 60_000 };
const client = new Client(options);
const store = new PangeaSessionStore({ client, userOf: (data) => data.user });

describe("log-ins", () => {
  after(sandbox.stop);

  test("cookies and stored sessions are shared with release 0.4.0", async (t) => {
    const oldClient = new old.Client(options);
    const oldSession = oldClient.session();
    await oldSession.add("visits");
    assert.equal(client.session(oldSession.cookie).seen, oldSession.seen);

    const oldSite = await serveSite(t, new old.PangeaSessionStore({ client: oldClient }));
    const newSite = await serveSite(t, store, client);
    const browser = new Browser();
    for (const [first, second] of [
      [oldSite, newSite],
      [newSite, oldSite],
    ]) {
      await browser.get(`${first}/login/ada`);
      assert.equal(await browser.text(`${second}/me`), "ada");
      await browser.get(`${second}/become/bo`);
      assert.equal(await browser.text(`${first}/me`), "bo");
      await browser.get(`${second}/logout`);
      assert.equal(await browser.text(`${first}/me`), "nobody");
    }

    await browser.get(`${oldSite}/login/cy`);
    assert.equal(await browser.text(`${newSite}/me`), "cy");
    await store.destroyUser("cy");
    assert.equal(await browser.text(`${oldSite}/me`), "nobody");
  });

  test("a pinned session can be replaced and ended", async (t) => {
    await appendFile(`${sandbox.root}/topology.yaml`, '\npins: {"pinned:": eu}\n');
    execFileSync(process.env.PANGEA_BIN || "pangea", ["--root", sandbox.root, "up"]);
    await assert.rejects(client.session().add("pinned:n", 1, { ack: "peer" }), { code: "impossible" });
    const pinned = new PangeaSessionStore({ client, prefix: "pinned:", ack: "local", userOf: (data) => data.user });
    const url = await serveSite(t, pinned);
    const browser = new Browser();
    for (const path of ["login/ada", "login/bo", "logout"]) assert.equal(await browser.text(`${url}/${path}`), "ok");
    assert.equal(await browser.text(`${url}/me`), "nobody");
    await browser.get(`${url}/login/cy`);
    await pinned.destroyUser("cy");
    assert.equal(await browser.text(`${url}/me`), "nobody");
  });

  test("a region that is cut off and lost takes only its own log-ins with it", async (t) => {
    const url = await serveSite(t, store, client);
    const [visitor, leaver, banned, late] = [new Browser(), new Browser(), new Browser(), new Browser()];
    for (const [name, user] of Object.entries({ visitor, leaver, banned })) await user.get(`${url}/login/${name}`);
    const { version } = await client.session().text("any");
    for (const address of options.addresses) {
      await new Client({ ...options, addresses: [address] }).session(version).text("any");
    }
    const replay = leaver.copy();

    await sandbox.chaos("partition", "us");
    assert.equal(await late.text(`${url}/login/late`), "ok");
    assert.equal(await leaver.text(`${url}/logout`), "ok");
    const inEU = new Client({ ...options, addresses: [sandbox.regions.eu] });
    const farSite = await serveSite(t, new PangeaSessionStore({ client: inEU, userOf: (data) => data.user }), inEU);
    const far = new Browser();
    assert.equal(await far.text(`${farSite}/login/banned`), "ok");
    await store.destroyUser("banned");
    assert.equal(await far.text(`${farSite}/me`), "nobody");
    assert.equal(await visitor.text(`${url}/visit`), "visitor kept");
    assert.equal(await visitor.text(`${url}/resave`), "ok");
    await sandbox.chaos("kill", "us");

    for (const user of [replay, leaver, banned, late]) assert.equal(await user.text(`${url}/me`), "nobody");
    assert.equal(await visitor.text(`${url}/visit`), "visitor reset");
    assert.equal(await visitor.text(`${url}/visit`), "visitor kept");
    await late.get(`${url}/login/late`);
    assert.equal(await late.text(`${url}/me`), "late");
  });
});
