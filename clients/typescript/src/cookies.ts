// The cookies in which the middleware and the session store keep version vectors.
import type { IncomingMessage, OutgoingHttpHeader, OutgoingHttpHeaders, ServerResponse } from "node:http";
import type { CookieOptions } from "./options.js";

/** Browsers drop a cookie of over 4,096 bytes, including its name and attributes. */
const MAX_VALUE_LENGTH = 3800;

/** One cookie of a request and its response. */
export class Cookie {
  /** The value that the request has sent, which is still percent-encoded. */
  readonly received: string;

  constructor(
    readonly request: IncomingMessage & { secure?: boolean },
    readonly name: string,
    readonly options: CookieOptions,
  ) {
    const pairs = request.headers.cookie?.split(";").map((pair) => pair.trim());
    const value = pairs?.find((pair) => pair.startsWith(`${name}=`))?.slice(name.length + 1) ?? "";
    this.received = value.length <= MAX_VALUE_LENGTH ? value : "";
  }

  /** Sets the cookie if its value has changed. An empty value deletes it. */
  update(response: ServerResponse, value: string): void {
    if (value === this.received || value.length > MAX_VALUE_LENGTH) return;
    const { path = "/", domain, sameSite = "lax", secure = this.request.secure, maxAge } = this.options;
    const seconds = value ? maxAge && Math.ceil(maxAge / 1000) : 0;
    const parts = [
      `${this.name}=${value}`,
      `Path=${path}`,
      domain && `Domain=${domain}`,
      seconds !== undefined && `Max-Age=${seconds}`,
      "HttpOnly",
      `SameSite=${sameSite.replace(/^./, (first) => first.toUpperCase())}`,
      secure && "Secure",
    ];
    // appendHeader would change an array that the application may share between responses.
    const others = [response.getHeader("Set-Cookie") ?? []].flat().map(String);
    response.setHeader("Set-Cookie", [...others, parts.filter(Boolean).join("; ")]);
    makePrivate(response);
  }
}

export function checkCookieOptions({ name, path = "", domain = "", sameSite = "lax" }: CookieOptions): void {
  if (name !== undefined && !/^[\w.-]+$/.test(name)) {
    throw new TypeError('The name of the cookie must consist of letters, digits, "_", "." and "-".');
  }
  if (/[^!-~]|;/.test(path + domain)) {
    throw new TypeError('The path and domain of the cookie must be ASCII without spaces and ";".');
  }
  if (!/^(lax|strict|none)$/i.test(sameSite)) throw new TypeError('sameSite must be "lax", "strict" or "none".');
}

/** Keeps shared caches from giving one user's cookie to others. */
function makePrivate(response: ServerResponse): void {
  const directives = String(response.getHeader("Cache-Control") ?? "").match(/(?:[^\s,"]|"[^"]*")+/g) ?? [];
  const kept = directives.filter((directive) => !/^(public|private|s-maxage)(=|$)/i.test(directive));
  response.setHeader("Cache-Control", ["private", ...kept].join(", "));
}

type HeadersArgument = OutgoingHttpHeaders | OutgoingHttpHeader[];

/** Calls the listener just before the headers are sent. Node has no event for that. */
export function beforeHeaders(response: ServerResponse, listener: () => void): void {
  const writeHead = response.writeHead.bind(response);
  response.writeHead = (status: number, second?: string | HeadersArgument, third?: HeadersArgument) => {
    // Passing these headers on would replace those that the listener sets.
    setHeaders(response, third ?? (typeof second === "string" ? undefined : second) ?? {});
    listener();
    return typeof second === "string" ? writeHead(status, second) : writeHead(status);
  };
}

/** Sets headers that are given as an object, as pairs, or as alternating names and values. */
function setHeaders(response: ServerResponse, headers: HeadersArgument): void {
  const list: unknown[] = Array.isArray(headers) ? headers : Object.entries(headers);
  const flat = (Array.isArray(list[0]) ? list.flat() : list) as string[];
  for (let i = 0; i < flat.length; i += 2) response.removeHeader(flat[i]!);
  for (let i = 0; i < flat.length; i += 2) response.appendHeader(flat[i]!, flat[i + 1]!);
}
