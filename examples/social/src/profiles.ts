import type { Session } from "@pangea-db/client";
import { type Request, Router } from "express";
import createError from "http-errors";
import { z } from "zod";
import { Page } from "./http.js";

/** A profile is public. The e-mail address and the password are in other records. */
export type Profile = { handle: string; bio: string; country: string; joined: number };

const Text = z.string().trim();
export const Handle = Text.toLowerCase().regex(/^\w{2,30}$/, "Use 2 to 30 of a-z, 0-9 and _.");
export const Country = Text.toUpperCase().regex(/^[A-Z]{2}$/, "Use a code such as DE.");
const Edit = z.object({ bio: Text.max(500), country: Country }).partial();

/** Returns the user who is logged in. Deleting a profile thus ends all its sessions. */
export async function currentUser(req: Request) {
  const id = req.session.userId;
  const record = id && (await req.pangea.get<Profile>("profile", `profile/${id}`));
  if (!record) throw createError(401, "Log in first.");
  return { id, profile: record.value, etag: record.etag };
}

/** Finds a user in this region's copy of the handles, which also works during a partition. */
export async function findUser(db: Session, handle: string) {
  const claimant = await db.handle(`handle/${Handle.parse(handle)}`, { nearby: true });
  const id = claimant?.split("/")[1];
  const profile = id && (await db.profile<Profile>(`profile/${id}`));
  if (!profile) throw createError(404, "There is no such user.");
  return { id, profile };
}

export const profiles = Router();

profiles.get("/me", async (req, res) => {
  const { profile, etag } = await currentUser(req);
  res.set("ETag", `"${etag}"`).json(profile);
});

profiles.patch("/me", async (req, res) => {
  const me = await currentUser(req);
  const ifMatch = req.get("If-Match")?.replace(/^W\/|"/g, "");
  if (!ifMatch) throw createError(428, "Send the ETag of GET /me as If-Match.");
  const profile = { ...me.profile, ...Edit.parse(req.body) };
  const { etag } = await req.pangea.putProfile(`profile/${me.id}`, profile, { ifMatch });
  res.set("ETag", `"${etag}"`).json(profile);
});

profiles.get("/users/:handle", async (req, res) => {
  res.json((await findUser(req.pangea, req.params.handle)).profile);
});

profiles.get("/countries/:code/users", async (req, res) => {
  const equal = [Country.parse(req.params.code)];
  const query = { ...Page.parse(req.query), equal, descending: true };
  const { items, next } = await req.pangea.queryPage<Profile>("by_country", query);
  res.json({ users: items.map((item) => item.value), next });
});

// An event names only the kind of public data that the page should load again.
profiles.get("/users/:handle/events", async (req, res) => {
  const closed = new AbortController();
  res.on("close", () => closed.abort());
  const { id } = await findUser(req.pangea, req.params.handle);
  const prefixes = [`profile/${id}`, `followers/${id}`, `posts/${id}/`, `likes/${id}/`];
  res.type("text/event-stream");
  for await (const change of req.pangea.watch({ prefixes, signal: closed.signal })) {
    const kind = change.start ? "all" : change.key.split("/")[0];
    if (!res.write(`data: ${kind}\n\n`)) break; // A slow browser connects again.
  }
  res.end();
});
