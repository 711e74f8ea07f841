import assert from "node:assert/strict";
import { after, describe, it } from "node:test";
import { account, Browser, eventually, handles, signUp, type Post } from "./browser.js";
import { startWorld } from "./world.js";

const { us, eu, ap, db, chaos, stop } = await startWorld();

async function assertFollowers(browser: Browser, handle: string, expected: string[]) {
  const pages = await browser.pages(`/users/${handle}/followers`);
  assert.deepEqual(handles(pages).sort(), expected);
  for (const page of pages) assert.equal(page.count, expected.length);
}

/** Waits until every region shows these followers. */
async function awaitFollowers(handle: string, expected: string[]) {
  for (const url of [us, eu, ap]) {
    await eventually(() => assertFollowers(new Browser(url), handle, expected));
  }
}

await describe("the service during partitions", async () => {
  after(stop);
  await signUp(us, "ada");
  const bob = await signUp(us, "bob");
  const cy = await signUp(us, "cy");
  const dee = await signUp(us, "dee");

  it("keeps follower counts equal to lists after duplicates and a partition", async () => {
    const follow = (user: Browser, ...urls: string[]) =>
      Promise.all(urls.map((url) => user.at(url).expect(204, "PUT /me/following/ada")));
    await follow(bob, us, us, eu, ap);
    await awaitFollowers("ada", ["bob"]);

    await chaos("partition", "ap");
    await follow(cy, us, us, ap, ap);
    await follow(dee, ap, ap);
    await assertFollowers(new Browser(us), "ada", ["bob", "cy"]);
    await assertFollowers(new Browser(ap), "ada", ["bob", "cy", "dee"]);
    await chaos("heal");
    await awaitFollowers("ada", ["bob", "cy", "dee"]);

    for (const url of [us, ap]) await dee.at(url).expect(204, "DELETE /me/following/ada");
    await awaitFollowers("ada", ["bob", "cy"]);
  });

  it("deletes an account with its sessions and follows, also in a cut-off region", async () => {
    const gil = await eventually(() => signUp(us, "gil", "FR"));
    const { id } = await gil.expect<Post>(201, "POST /posts", { text: "bye" });
    const userId = id.split("/")[0]!;
    await eventually(() => bob.expect(204, `PUT /me/likes/${id}`));
    await bob.expect(204, "PUT /me/following/gil");
    await gil.expect(204, "PUT /me/following/bob");
    await awaitFollowers("bob", ["gil"]);
    await gil.expect(401, "DELETE /account", { ...account("gil"), password: "wrong horse" });

    await chaos("partition", "ap");
    await gil.at(us).expect(204, "DELETE /account", account("gil"));
    await gil.expect(401, "GET /me");
    assert.equal(await db.count("following", { equal: [userId] }), 0);
    const phone = new Browser(ap);
    await phone.expect(204, "POST /session", account("gil"));
    await phone.expect(204, "PUT /me/following/dee");
    await new Browser(ap).expect(204, "DELETE /account", account("cy"));
    await chaos("heal");

    for (const url of [us, eu, ap]) await eventually(() => phone.at(url).expect(401, "GET /me"));
    await eventually(() => cy.expect(401, "GET /me"));
    await awaitFollowers("dee", []);
    assert.deepEqual(handles(await bob.pages("/countries/FR/users")), []);
    await eventually(async () => {
      assert.equal(await db.count("following", { equal: [userId] }), 0);
      for (const kind of ["profile", "tags", "counter"] as const) {
        for await (const { key } of db.list(kind)) assert.ok(!key.includes(userId), key);
      }
    });
    await assertFollowers(await eventually(() => signUp(us, "gil")), "gil", []);
  });
});
