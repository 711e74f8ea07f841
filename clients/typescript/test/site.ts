import type { TestContext } from "node:test";
import type { Client } from "@pangea-db/client";
import { pangea, pangeaErrors } from "@pangea-db/client/express";
import express from "express";
import session, { type Store } from "express-session";
import { serve } from "./serve.js";

declare module "express-session" {
  interface SessionData {
    user: string;
  }
}

/** Serves a site with log-ins. Given a client, it also has the middleware. */
export function serveSite(t: TestContext, store: Store, client?: Client): Promise<string> {
  const app = express();
  if (client) app.use(pangea(client));
  app.use(session({ store, secret: "test", resave: false, saveUninitialized: false, cookie: { maxAge: 3_600_000 } }));
  app.get("/me", (req, res) => res.send(req.session.user ?? "nobody"));
  app.get("/resave", (req, res, next) => req.session.save((error) => (error ? next(error) : res.send("ok"))));
  app.get("/visit", async (req, res) => {
    await req.pangea.add("visits");
    res.send(`${req.session.user} ${req.pangea.wasReset ? "reset" : "kept"}`);
  });
  app.get("/login/:user", (req, res, next) =>
    req.session.regenerate((error) => {
      if (error) return next(error);
      req.session.user = req.params.user;
      req.session.save((error) => (error ? next(error) : res.send("ok")));
    }),
  );
  // express-session saves this change after it has sent the headers.
  app.get("/become/:user", (req, res) => res.send((req.session.user = req.params.user)));
  app.get("/logout", (req, res, next) => req.session.destroy((error) => (error ? next(error) : res.send("ok"))));
  return serve(t, app.use(pangeaErrors()));
}
