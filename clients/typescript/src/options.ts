/** Which regions must have stored a write before it succeeds: the responding one, also a second one, or all. */
export type Ack = "local" | "peer" | "all";

/**
 * What a call does if no reachable region has all that its session has seen. With `fail` it throws `not-caught-up`.
 * With `stale` a read returns older data, and a write fails. With `reset` the session is cleared, and the call goes on.
 */
export type OnBehind = "fail" | "stale" | "reset";

export interface SessionOptions {
  /** The default is `fail` for a client, and the client's policy for a session. */
  onBehind?: OnBehind;
}

export interface ClientOptions extends SessionOptions {
  /** The base URLs of regions or routers, the nearest first. Do not use a load balancer over several regions. */
  addresses: readonly string[];
  /** The default is `local`. */
  ack?: Ack;
  /** The limit of a call with all its retries, in milliseconds. The default is 10,000. */
  timeout?: number;
  /** How long `stale` and `reset` wait for a region to catch up. The default is 1,000 ms, which is one wait of a region. */
  behindTimeout?: number;
  /** How long a write whose response was lost tries to connect again before its outcome is unknown. The default is 750 ms. */
  reconnectTimeout?: number;
  /** A bearer token. All addresses must then use HTTPS or be loopback addresses. */
  token?: string;
  /** A file with the token, which is reloaded each second. */
  tokenFile?: string;
  /** A PEM file with the trusted certificate authorities, which is reloaded each second. */
  caFile?: string;
  /** The trusted authorities, and a client certificate with its key, as PEM text. */
  tls?: { ca?: string; cert?: string; key?: string };
  /** Returns a new `http.Agent` with these options, such as one for a proxy. The client itself ignores HTTPS_PROXY. */
  agent?: (options: { keepAlive: boolean; timeout: number; maxSockets: number }) => { destroy(): void };
  /** Receives each attempt, for metrics and logs. Exceptions that it throws are ignored. */
  observe?: (attempt: Attempt) => void;
}

/** The middleware's cookie, which is always HttpOnly. */
export interface CookieOptions {
  /** The default is `pangea_seen`. The session store's cookie has the suffix `_login`. */
  name?: string;
  /** The default is `/`. */
  path?: string;
  domain?: string;
  /** The default is `lax`. */
  sameSite?: "lax" | "strict" | "none";
  /** The default is `req.secure`, which needs the setting `trust proxy` behind a proxy. */
  secure?: boolean;
  /** The lifetime in milliseconds. By default the cookie ends with the browser's session. */
  maxAge?: number;
}

/** One HTTP request and its result. */
export interface Attempt {
  address: string;
  method: string;
  /** The first segment of the path, such as `counter` or `batch`. */
  route: string;
  region?: string;
  status?: number;
  error?: Error;
  milliseconds: number;
}

export interface CallOptions {
  /** Cancels the call. A write that was already sent fails with UnknownOutcomeError. */
  signal?: AbortSignal;
  /** Overrides the client's timeout. In an iteration it applies to each page. */
  timeout?: number;
  /** The headers of W3C Trace Context. */
  trace?: { traceparent?: string; tracestate?: string };
}

export interface CommitOptions extends CallOptions {
  ack?: Ack;
  /** Makes a second call with this key harmless, in the same region and for 24 hours. */
  idempotencyKey?: string;
}

/** When a record expires. A write with neither member leaves the expiry unchanged. */
export interface Expiry {
  /** Milliseconds from the commit. */
  ttl?: number;
  expires?: Date | "never";
}

/** An expiry and a condition. Only the region that receives the write checks the condition. */
export interface RecordOptions extends Expiry {
  /** Requires this entity tag, or fails with `changed` or `gone`. An explicit undefined needs `ifAbsent`. */
  ifMatch?: string;
  /** Fails with `exists` if the record exists. */
  ifAbsent?: boolean;
  /** Fails with `gone` if the record is absent. */
  ifExists?: boolean;
}

export type WriteOptions = CommitOptions & RecordOptions;

export interface PageOptions extends CallOptions {
  /** The `next` of an earlier page or, in a list, a key. */
  after?: string;
  descending?: boolean;
  /** The number of items after which to stop. */
  limit?: number;
  /** The number of items in one request: 100 by default, and at most 1,000. */
  pageSize?: number;
}

export interface ListOptions extends PageOptions {
  prefix?: string;
  /** Cuts each set to this many tags, and reports its size. */
  maxTags?: number;
}

export interface IndexQuery extends PageOptions {
  /** The values of the leading fields. */
  equal?: readonly (string | number | bigint | boolean)[];
  /** The inclusive lower bound of the next field. */
  from?: string | number | bigint | boolean;
  /** The exclusive upper bound of the next field. */
  to?: string | number | bigint | boolean;
  /** Set this for an index of counters. Without it, only values beyond 2^53 - 1 are bigints. */
  class?: "counter";
}

/** Selects a page of a set, or tests for members. */
export interface TagQuery {
  /** 100 by default, and at most 1,000. With 0, only the size is read. */
  limit?: number;
  after?: string;
  descending?: boolean;
  /** Up to 100 tags, of which those in the set are returned instead of a page. */
  has?: readonly string[];
}

export interface WatchOptions extends CallOptions {
  /** Up to 100 key prefixes. By default all records are watched. */
  prefixes?: readonly string[];
  /** The version of a change or item after which to resume. */
  after?: string;
}
