import type { Session } from "@pangea-db/client";
import { Router } from "express";
import createError from "http-errors";
import { ignore, Page } from "./http.js";
import { currentUser, findUser } from "./profiles.js";

/** Followers are a set, and their count is its size, so no duplicate can make the two differ. */
export const followers = Router();

followers.put("/me/following/:handle", async (req, res) => {
  const me = await currentUser(req);
  const { id } = await findUser(req.pangea, req.params.handle);
  if (id === me.id) throw createError(400, "You cannot follow yourself.");
  await req.pangea.addTag(`followers/${id}`, me.id);
  res.sendStatus(204);
});

followers.delete("/me/following/:handle", async (req, res) => {
  const me = await currentUser(req);
  const { id } = await findUser(req.pangea, req.params.handle);
  await req.pangea.removeTag(`followers/${id}`, me.id);
  res.sendStatus(204);
});

followers.get("/users/:handle/followers", async (req, res) => {
  const { id } = await findUser(req.pangea, req.params.handle);
  const { tags, size, next } = await req.pangea.queryTags(`followers/${id}`, Page.parse(req.query));
  const found = await req.pangea.read(
    tags.map((tag) => ({ class: "profile", key: `profile/${tag}` })),
  );
  // A region that was cut off may have accepted a follow after its user was deleted elsewhere.
  const deleted = tags.filter((_, i) => !found[i]);
  for (const tag of deleted) await unfollowAll(req.pangea, tag);
  const users = found.filter((item) => item !== undefined).map((item) => item.value);
  res.json({ count: size - deleted.length, users, next });
});

export async function unfollowAll(db: Session, id: string) {
  for await (const { key } of db.query("following", { equal: [id] })) {
    await db.removeTag(key, id).catch(ignore("erased"));
  }
}
