import type { AddressInfo } from "node:net";
import { Client } from "@pangea-db/client";
import { pangea } from "@pangea-db/client/express";
import { PangeaRateLimitStore } from "@pangea-db/client/express-rate-limit";
import { PangeaSessionStore } from "@pangea-db/client/express-session";
import express from "express";
import { rateLimit } from "express-rate-limit";
import session from "express-session";
import { accounts } from "./accounts.js";
import { followers } from "./followers.js";
import { sendError } from "./http.js";
import { posts } from "./posts.js";
import { profiles } from "./profiles.js";

const { PANGEA_ADDRESSES = "http://localhost:8081", PANGEA_TOKEN: token, SECRET } = process.env;
if (!SECRET) throw new Error("Set SECRET to a long random text, the same in every region.");

const client = new Client({ addresses: PANGEA_ADDRESSES.split(","), token, timeout: 2500 });
const sessions = session({
  store: new PangeaSessionStore({ client }),
  secret: SECRET,
  resave: false,
  saveUninitialized: false,
  cookie: { sameSite: "lax", secure: "auto", maxAge: 24 * 60 * 60 * 1000 },
});
const limitAttempts = rateLimit({
  store: new PangeaRateLimitStore({ client }),
  limit: Number(process.env.ATTEMPTS_PER_MINUTE) || 20,
  message: { error: "There were too many attempts. Wait a minute." },
});

const app = express();
app.set("trust proxy", "loopback");
app.use(express.json(), pangea(client), sessions);
app.use(accounts(client, limitAttempts), profiles, followers, posts);
app.use(sendError);

const server = app.listen(Number(process.env.PORT ?? 3000), "127.0.0.1", (error) => {
  if (error) throw error;
  console.log(`Listening on http://127.0.0.1:${(server.address() as AddressInfo).port}`);
});
