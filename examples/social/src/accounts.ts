import { randomUUID } from "node:crypto";
import { promisify } from "node:util";
import { Batch, type Client, isProblem } from "@pangea-db/client";
import { type Request, type RequestHandler, Router } from "express";
import createError from "http-errors";
import { z } from "zod";
import { unfollowAll } from "./followers.js";
import { ignore } from "./http.js";
import { hashPassword, matchesHash, type PasswordHash } from "./passwords.js";
import { Country, Handle, type Profile } from "./profiles.js";

declare module "express-session" {
  interface SessionData {
    userId: string;
  }
}

const Credentials = z.object({
  email: z.string().trim().toLowerCase().max(250).pipe(z.email()),
  password: z.string().min(8).max(200),
});
const SignUp = Credentials.extend({ handle: Handle, country: Country });

export function accounts(client: Client, limitAttempts: RequestHandler) {
  const router = Router();

  router.post("/account", limitAttempts, async (req, res) => {
    const { handle, email, password, country } = SignUp.parse(req.body);
    const id = randomUUID();
    const profile: Profile = { handle, bio: "", country, joined: Date.now() };
    const batch = new Batch()
      .claim(`handle/${handle}`, `user/${id}`)
      .claim(`email/${email}`, `user/${id}`)
      .putProfile(`password/${id}`, await hashPassword(password))
      .putProfile(`profile/${id}`, profile);
    await req.pangea.atomic(batch).catch((error: unknown) => {
      if (!isProblem(error, "taken")) throw error;
      throw createError(409, `This ${error.line === 1 ? "handle" : "e-mail address"} is taken.`);
    });
    await logIn(req, id);
    res.status(201).json(profile);
  });

  router.post("/session", limitAttempts, async (req, res) => {
    await logIn(req, await authenticate(req));
    res.sendStatus(204);
  });

  router.delete("/session", async (req, res) => {
    await promisify(req.session.destroy.bind(req.session))();
    res.sendStatus(204);
  });

  // The password goes last, so that a deletion that fails half-way can be repeated.
  router.delete("/account", limitAttempts, async (req, res) => {
    const id = await authenticate(req);
    await req.pangea.delete("profile", `profile/${id}`);
    await unfollowAll(req.pangea, id);
    const subject = {
      keys: [`profile/${id}`, `password/${id}`, `followers/${id}`],
      prefixes: [`user/${id}/`, `posts/${id}/`, `likes/${id}/`], // The first releases all claims.
    };
    // A region that is cut off has stored the erasure, and passes it on later.
    await client.erase(subject).catch(ignore("not-acknowledged"));
    res.sendStatus(204);
  });

  return router;
}

/** Returns the id of the user whose e-mail address and password are in the body. */
async function authenticate(req: Request) {
  const { email, password } = Credentials.parse(req.body);
  const claimant = await req.pangea.handle(`email/${email}`, { nearby: true });
  const id = claimant?.split("/")[1];
  const stored = id && (await req.pangea.profile<PasswordHash>(`password/${id}`));
  if (stored && (await matchesHash(password, stored))) return id;
  throw createError(401, "The e-mail address or the password is wrong.");
}

async function logIn(req: Request, userId: string) {
  await promisify(req.session.regenerate.bind(req.session))();
  req.session.userId = userId;
  await promisify(req.session.save.bind(req.session))();
}
