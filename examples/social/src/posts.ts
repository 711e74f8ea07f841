import { randomUUID } from "node:crypto";
import { Batch } from "@pangea-db/client";
import { type Request, Router } from "express";
import createError from "http-errors";
import { z } from "zod";
import { ignore } from "./http.js";
import { currentUser, findUser } from "./profiles.js";

type Post = { id: string; author: string; text: string };

const NewPost = z.object({ text: z.string().trim().min(1).max(500) });
const PostPath = z.object({ author: z.uuid(), post: z.string().regex(/^[\w-]{50}$/) });

export const posts = Router();

posts.post("/posts", async (req, res) => {
  const me = await currentUser(req);
  const { text } = NewPost.parse(req.body);
  const id = `${me.id}/${Date.now()}-${randomUUID()}`; // A list of these keys is in order of time.
  const post: Post = { id, author: me.profile.handle, text };
  await req.pangea.putProfile(`posts/${id}`, post);
  res.status(201).json(post);
});

posts.get("/users/:handle/posts", async (req, res) => {
  const { id } = await findUser(req.pangea, req.params.handle);
  const latest = [];
  const query = { prefix: `posts/${id}/`, descending: true, limit: 10 };
  for await (const { value } of req.pangea.list("profile", query)) {
    const post = value as Post;
    latest.push({ ...post, likes: Number(await req.pangea.counter(`likes/${post.id}`)) });
  }
  res.json({ posts: latest });
});

posts.get("/posts/top", async (req, res) => {
  const top = [];
  const query = { class: "counter", from: 1, descending: true, limit: 10 } as const;
  for (const { key, value } of (await req.pangea.queryPage("top_posts", query)).items) {
    const post = await req.pangea.profile<Post>(key.replace("likes/", "posts/"));
    if (post) top.push({ ...post, likes: Number(value) });
  }
  res.json({ posts: top });
});

// The counter changes only together with a unique name, so a like counts once in the whole world.
posts.put("/me/likes/:author/:post", async (req, res) => {
  const { counter, name, claimant } = await findLike(req);
  await req.pangea.atomic(new Batch().claim(name, claimant).add(counter, 1)).catch(ignore("taken"));
  res.sendStatus(204);
});

posts.delete("/me/likes/:author/:post", async (req, res) => {
  const { counter, name, claimant } = await findLike(req);
  const batch = new Batch().release(name, claimant).add(counter, -1);
  await req.pangea.atomic(batch).catch(ignore("absent"));
  res.sendStatus(204);
});

async function findLike(req: Request) {
  const me = await currentUser(req);
  const { author, post } = PostPath.parse(req.params);
  const id = `${author}/${post}`;
  if (!(await req.pangea.profile(`posts/${id}`))) throw createError(404, "There is no such post.");
  return { counter: `likes/${id}`, name: `likes/${id}/${me.id}`, claimant: `user/${me.id}` };
}
