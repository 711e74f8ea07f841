import assert from "node:assert/strict";
import { after, describe, it } from "node:test";
import {
  account,
  Browser,
  eventually,
  handles,
  signUp,
  type Post,
  type Profile,
} from "./browser.js";
import { startWorld } from "./world.js";

const { us, eu, ap, db, chaos, serve, stop } = await startWorld();

await describe("the service in three regions", async () => {
  after(stop);
  const ada = await signUp(us, "ada", "de");
  const bob = await signUp(us, "bob", "DE");
  const cy = await signUp(us, "cy", "DE");
  const dee = await signUp(us, "dee");

  it("gives a handle and an e-mail address to one account, in any case", async () => {
    const rivals = [us, eu, ap].map((url, i) =>
      new Browser(url).send("POST /account", { ...account(`eve${i}`), handle: "Eve" }),
    );
    const statuses = (await Promise.all(rivals)).map((response) => response.status);
    assert.deepEqual(statuses.sort(), [201, 409, 409]);
    const sameEmail = { ...account("fay"), email: " ADA+x@Example.com " };
    assert.deepEqual(await new Browser(eu).expect(409, "POST /account", sameEmail), {
      error: "This e-mail address is taken.",
    });
    await signUp(eu, "fay");
  });

  it("refuses bad input", async () => {
    for (const bad of [{ handle: "a/b" }, { email: "x" }, { password: "x" }, { country: 1 }]) {
      await new Browser(us).expect(400, "POST /account", { ...account("new"), ...bad });
    }
    await ada.expect(400, "POST /posts");
    await ada.expect(400, "POST /posts", "not an object");
    await ada.expect(413, "POST /posts", { text: "x".repeat(200_000) });
    await ada.expect(400, "GET /users/ada/followers?limit=101");
    await ada.expect(400, "GET /countries/DE/users?after=nonsense");
    await ada.expect(400, "PUT /me/likes/a/b");
    await ada.expect(404, "PUT /me/following/nobody");
    await ada.expect(400, "PUT /me/following/ada");
    await new Browser(us).expect(401, "PUT /me/following/ada");
  });

  it("stores passwords only as salted hashes", async () => {
    const stored = [];
    for await (const { value } of db.list("profile", { prefix: "password/" })) {
      stored.push(JSON.stringify(value));
    }
    assert.ok(stored.length >= 4);
    assert.equal(new Set(stored).size, stored.length);
    assert.doesNotMatch(stored.join(), /horse/);
  });

  it("honours a log-in and a log-out in other regions", async () => {
    const browser = new Browser(us);
    await browser.expect(401, "POST /session", { ...account("ada"), password: "wrong horse" });
    await browser.expect(401, "POST /session", account("nobody"));
    await chaos("latency", "us", "ap", "400ms");
    await browser.expect(204, "POST /session", account("ada"));
    const traveller = browser.at(ap);
    assert.equal((await traveller.expect<Profile>(200, "GET /me")).handle, "ada");
    await chaos("heal");
    await traveller.expect(204, "DELETE /session");
    await traveller.at(eu).expect(401, "GET /me");
    await eventually(() => browser.expect(401, "GET /me"));
  });

  it("limits attempts at passwords", async () => {
    const browser = new Browser(await serve("us", 1));
    await browser.send("POST /session", account("nobody"));
    await eventually(() => browser.expect(429, "POST /session", account("nobody")));
  });

  it("lets only one of two tabs save a profile", async () => {
    const seen = { "if-match": (await dee.send("GET /me")).headers.get("etag")! };
    const bios = ["first 🌍", "second 🌏"];
    const saves = bios.map((bio) => dee.send("PATCH /me", { bio, handle: "ada" }, seen));
    const statuses = (await Promise.all(saves)).map((response) => response.status);
    assert.deepEqual(statuses.toSorted(), [200, 412]);
    const saved = await dee.expect<Profile>(200, "GET /users/Dee");
    assert.deepEqual([saved.handle, saved.bio], ["dee", bios[statuses.indexOf(200)]]);
    await dee.at(ap).expect(412, "PATCH /me", { bio: "stale" }, seen);
    await dee.expect(428, "PATCH /me", { bio: "blind" });
  });

  it("finds users by country, the newest first, with public fields only", async () => {
    const pages = await cy.at(eu).pages("/countries/de/users");
    assert.deepEqual(handles(pages), ["cy", "bob", "ada"]);
    const fields = Object.keys(pages[0]!.users[0]!);
    assert.deepEqual(fields.sort(), ["bio", "country", "handle", "joined"]);
  });

  it("counts a like once, and ranks ten posts", async () => {
    let id = "";
    for (let i = 0; i < 11; i++) {
      ({ id } = await ada.expect<Post>(201, "POST /posts", { text: `post ${i}` }));
      await ada.expect(204, `PUT /me/likes/${id}`);
    }
    await bob.expect(200, "GET /posts/top");
    const everywhere = async (request: string) => {
      const tabs = [us, us, eu, ap].map((url) => bob.at(url));
      await Promise.all(tabs.map((tab) => tab.expect(204, request)));
      for (const tab of tabs) await tab.at(us).expect(200, "GET /me"); // Waits for replication.
      return (await bob.expect<{ posts: Post[] }>(200, "GET /posts/top")).posts;
    };
    const top = await everywhere(`PUT /me/likes/${id}`);
    assert.deepEqual(top[0], { id, author: "ada", text: "post 10", likes: 2 });
    const latest = (await bob.expect<{ posts: Post[] }>(200, "GET /users/ada/posts")).posts;
    assert.deepEqual([latest.length, latest[0]], [10, top[0]]);
    const likes = (await everywhere(`DELETE /me/likes/${id}`)).map((post) => post.likes);
    assert.deepEqual(likes, Array(10).fill(1));
  });

  it("streams the kinds of one user's changes from another region", async () => {
    const response = await cy.at(ap).send("GET /users/cy/events");
    const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
    const expectEvent = async (kind: string) =>
      assert.equal((await reader.read()).value, `data: ${kind}\n\n`);
    await expectEvent("all");
    await bob.expect(201, "POST /posts", { text: "not by cy" });
    await cy.expect(204, "POST /session", account("cy"));
    await bob.expect(204, "PUT /me/following/cy");
    await expectEvent("followers");
    await cy.expect(200, "PATCH /me", { bio: "new" }, { "if-match": "*" });
    await expectEvent("profile");
    await reader.cancel();
  });

  it("pages and counts followers", async () => {
    for (const user of [bob, bob, cy, dee]) await user.expect(204, "PUT /me/following/ada");
    const pages = await dee.at(ap).pages("/users/ada/followers");
    assert.deepEqual(handles(pages).sort(), ["bob", "cy", "dee"]);
    assert.deepEqual(
      pages.map((page) => page.count),
      [3, 3],
    );
  });

  it("ends the sessions and follows of a deleted account", async () => {
    const gil = await signUp(us, "gil");
    await gil.expect(204, "PUT /me/following/bob");
    await new Browser(us).expect(204, "DELETE /account", account("gil"));
    await gil.expect(401, "GET /me");
    await bob.expect(404, "GET /users/gil");
    assert.deepEqual(await bob.pages("/users/bob/followers"), [{ count: 0, users: [] }]);
  });
});
