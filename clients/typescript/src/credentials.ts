import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import type { ClientOptions } from "./options.js";

const RELOAD_MS = 1000;

/** Reads a file now, and returns a function that gives its recent content. */
function reloading(file: string, parse: (content: string) => string): () => string {
  const load = () => parse(readFileSync(file, "utf8"));
  let value = load();
  let loadedAt = performance.now();
  return () => {
    if (performance.now() - loadedAt < RELOAD_MS) return value;
    loadedAt = performance.now();
    try {
      value = load();
    } catch {
      // The file may be half written, so the previous content stays in use.
    }
    return value;
  };
}

/** Returns the first token of a text that may have comments. */
function parseToken(content: string): string {
  const token = /^\s*(?!#)([!-~]+)\s*?(\s#.*)?$/m.exec(content)?.[1];
  if (!token) throw new TypeError("The token must be one word of ASCII.");
  return token;
}

function checkCertificates(pem: string): string {
  try {
    new X509Certificate(pem);
  } catch (cause) {
    throw new TypeError("caFile must have a certificate in PEM.", { cause });
  }
  return pem;
}

/** Returns functions that give the current token and certificate authorities. */
export function credentials({ addresses, token, tokenFile, caFile, tls }: ClientOptions) {
  if (token && tokenFile) throw new TypeError("Set token or tokenFile, and not both.");
  for (const { protocol, hostname, origin } of addresses.map((address) => new URL(address))) {
    if ((token || tokenFile) && protocol !== "https:" && !/^(localhost|127(\.\d+){3}|\[::1\])$/.test(hostname)) {
      throw new TypeError(`Others could read the token on its way to ${origin}. Use https.`);
    }
  }
  const fixedToken = token ? parseToken(token) : undefined;
  return {
    token: tokenFile ? reloading(tokenFile, parseToken) : () => fixedToken,
    ca: caFile ? reloading(caFile, checkCertificates) : () => tls?.ca,
  };
}
