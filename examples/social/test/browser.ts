import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";

export type Profile = { handle: string; bio: string; country: string; joined: number };
export type Users = { users: Profile[]; count?: number; next?: string };
export type Post = { id: string; text: string; likes: number };

/** A Browser keeps cookies, and checks the status of each response. */
export class Browser {
  constructor(
    readonly url: string,
    readonly cookies = new Map<string, string>(),
  ) {}

  /** Returns a browser with a copy of the cookies, which talks to the given server. */
  at(url: string) {
    return new Browser(url, new Map(this.cookies));
  }

  /** Sends a request such as "GET /me". */
  async send(request: string, body?: unknown, headers: Record<string, string> = {}) {
    const [method, path] = request.split(" ");
    const cookie = [...this.cookies.values()].join("; ");
    const response = await fetch(this.url + path, {
      method,
      headers: { "content-type": "application/json", cookie, ...headers },
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(60_000),
    });
    for (const line of response.headers.getSetCookie()) {
      this.cookies.set(line.split("=")[0]!, line.split(";")[0]!);
    }
    return response;
  }

  async expect<T>(status: number, ...request: Parameters<Browser["send"]>) {
    const response = await this.send(...request);
    const text = await response.text();
    assert.equal(response.status, status, `${request[0]}: ${response.status} ${text}`);
    return JSON.parse(text || "null") as T;
  }

  /** Reads a list of users in pages of two. */
  async pages(path: string) {
    const pages: Users[] = [];
    let after: string | undefined = "";
    while (after !== undefined) {
      const query = new URLSearchParams({ limit: "2", after }).toString();
      const page: Users = await this.expect(200, `GET ${path}?${query}`);
      assert.ok(page.users.length <= 2);
      pages.push(page);
      after = page.next;
    }
    return pages;
  }
}

/** Repeats a check until it passes, for up to a minute. */
export async function eventually<T>(check: () => Promise<T>) {
  const deadline = Date.now() + 60_000;
  for (;;) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > deadline) throw error;
      await setTimeout(100);
    }
  }
}

const password = "correct horse 🐴";
export const account = (handle: string, country = "GB") => {
  return { handle, email: `${handle}+x@example.com`, password, country };
};
export const handles = (pages: Users[]) =>
  pages.flatMap((page) => page.users.map((user) => user.handle));

export async function signUp(url: string, handle: string, country?: string) {
  const browser = new Browser(url);
  await browser.expect(201, "POST /account", account(handle, country));
  return browser;
}
