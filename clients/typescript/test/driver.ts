// The driver for the scenarios. clients/conformance/README.md describes its protocol.
import { createInterface } from "node:readline";
import { Batch, Client, ProblemError, UnknownOutcomeError } from "@pangea-db/client";
import type {
  Ack,
  Change,
  DeletableClass,
  OnBehind,
  RecordClass,
  Ref,
  Result,
  Session,
  Stock,
} from "@pangea-db/client";

type Strings =
  | "call"
  | "session"
  | "key"
  | "by"
  | "tag"
  | "claimant"
  | "index"
  | "id"
  | "insert"
  | "seen"
  | "token"
  | "ca_file"
  | "idempotency_key"
  | "if_match";

/** Each call has only the members that it needs. */
interface Call extends Record<Strings, string>, Record<"timeout_ms" | "ttl_ms" | "units" | "at" | "delete", number> {
  class: RecordClass;
  addresses: string[];
  prefixes: string[];
  after?: string;
  value: object;
  append: unknown;
  records: Ref[];
  writes: Call[];
  ack?: Ack;
  on_behind?: OnBehind;
  behind_timeout_ms?: number;
  reconnect_timeout_ms?: number;
  if_absent?: boolean;
  if_exists?: boolean;
}

let client: Client;
let session: Session | undefined;
let feed: { session: Session; changes: AsyncGenerator<Change, void> } | undefined;

function optionsOf(c: Call) {
  return {
    idempotencyKey: c.idempotency_key,
    timeout: c.timeout_ms,
    ack: c.ack,
    ttl: c.ttl_ms,
    ...(c.if_match && { ifMatch: c.if_match }),
    ifAbsent: c.if_absent,
    ifExists: c.if_exists,
  };
}

function write(to: Session | Batch, c: Call): unknown {
  const options = optionsOf(c);
  const writes: Record<string, () => unknown> = {
    put_profile: () => to.putProfile(c.key, c.value, options),
    patch_prefs: () => to.patchPrefs(c.key, c.value, options),
    add: () => to.add(c.key, BigInt(c.by), options),
    add_tag: () => to.addTag(c.key, c.tag, options),
    remove_tag: () => to.removeTag(c.key, c.tag, options),
    splice: () => to.splice(c.key, { at: c.at, delete: c.delete, insert: c.insert, seen: c.seen }, options),
    claim: () => to.claim(c.key, c.claimant, options),
    release: () => to.release(c.key, c.claimant, options),
    add_stock: () => to.addStock(c.key, c.units, options),
    take_stock: () => to.takeStock(c.key, c.units, options),
    delete: () => to.delete(c.class as DeletableClass, c.key, options),
    expire: () => to.expire(c.class as DeletableClass, c.key, options),
  };
  return writes[c.call]!();
}

const valueOf = (kind: RecordClass, value: unknown) => (kind === "stock" ? (value as Stock).left : (value ?? null));

async function get(s: Session, { class: kind, key, timeout_ms: timeout }: Call) {
  if (kind === "profile" || kind === "prefs") return (await s.get(kind, key, { timeout })) ?? { value: null };
  if (kind === "text") return s.text(key, { timeout }).then(({ text, version }) => ({ value: text, version }));
  return { value: valueOf(kind, await s[kind](key, { timeout })) };
}

async function commit(s: Session, method: "batch" | "atomic", c: Call) {
  const batch = new Batch();
  for (const line of c.writes) write(batch, line);
  const describe = ({ error, value }: Result, i: number) =>
    error ? failure(error) : { value: c.writes[i]?.call === "add" ? value : undefined };
  return (await s[method](batch, optionsOf(c))).map(describe);
}

async function next() {
  session = feed?.session;
  return (await feed?.changes.next())?.value;
}

function run(call: Call): unknown {
  const c = { ...call, timeout: call.timeout_ms };
  if (c.call === "connect") {
    client?.close();
    client = new Client({
      addresses: c.addresses,
      timeout: c.timeout_ms,
      token: c.token,
      caFile: c.ca_file,
      onBehind: c.on_behind,
      behindTimeout: c.behind_timeout_ms,
      reconnectTimeout: c.reconnect_timeout_ms,
    });
    return null;
  }
  const s = (session = client.session(c.session, { onBehind: c.on_behind }));
  const query = { ...c, class: undefined };
  const left = async () => ((await write(s, c)) as Stock).left;
  const calls: Record<string, () => unknown> = {
    get: () => get(s, c),
    query_tags: () => s.queryTags(c.key, c).then((page) => ({ ...page, next: page.next ?? "" })),
    splice: async () => ((await write(s, c)) as { text: string }).text,
    add_stock: left,
    take_stock: left,
    update: () => s.update<unknown[]>(c.key, (list) => [...(list ?? []), c.append], optionsOf(c)),
    read: async () => (await s.read(c.records, c)).map((item, i) => valueOf(c.records[i]!.class, item?.value)),
    list: async () =>
      (await Array.fromAsync(s.list(c.class, c))).map(({ key, value }) => ({ key, value: valueOf(c.class, value) })),
    query: async () => (await Array.fromAsync(s.query(c.index, query))).map(({ key }) => key),
    count: () => s.count(c.index, query),
    batch: () => commit(s, "batch", c),
    atomic: () => commit(s, "atomic", c),
    conflicts: async () => (await Array.fromAsync(s.conflicts(c))).map(({ lost }) => lost.value),
    preview_erasure: () => client.previewErasure(c),
    erase: () => client.erase(c),
    erasure: () => client.erasure(c.id),
    watch: () => {
      feed = { session: s, changes: s.watch(c) };
      return next();
    },
    next,
    unwatch: () => feed?.changes.return(),
  };
  return (calls[c.call] ?? (() => write(s, c)))();
}

function failure(error: unknown) {
  const message = String(error);
  if (error instanceof ProblemError) return { error: error.code, line: error.line, message };
  return { error: error instanceof UnknownOutcomeError ? "unknown" : "other", message };
}

async function respond(line: string) {
  session = undefined;
  try {
    return { result: (await run(JSON.parse(line) as Call)) ?? null };
  } catch (error) {
    return failure(error);
  }
}

for await (const line of createInterface(process.stdin)) {
  const reply = {
    ...(await respond(line)),
    session: session?.seen,
    stale: session?.stale,
    was_reset: session?.wasReset,
  };
  console.log(JSON.stringify(reply, (_, value: unknown) => (typeof value === "bigint" ? String(value) : value)));
}
await feed?.changes.return();
