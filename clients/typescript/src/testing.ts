import { execFile, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { Client, PangeaError } from "./index.js";

export interface SandboxOptions<Region extends string = string> {
  /** The default is one region, `us`. */
  regions?: readonly Region[];
  /** Index definitions by name, with all keys of topology.yaml, such as `suffix` and `pointers`. */
  indexes?: object;
  /** How long the start may take, in milliseconds. The default is five minutes, since Postgres may be downloaded. */
  timeout?: number;
}

/** A throw-away world. */
export interface Sandbox<Region extends string = string> {
  /** The addresses of the regions, in the given order. Pass `Object.values(sandbox.regions)` to a client. */
  regions: Record<Region, string>;
  /** A client of `address`, which is the first region's router. */
  client: Client;
  address: string;
  /** The addresses of the routers. */
  addresses: Record<Region, string>;
  /** The folder for `pangea --root`. */
  root: string;
  /** Runs `pangea chaos`, as in `chaos("partition", "us", "ap")` and `chaos("heal")`. */
  chaos: (...words: string[]) => Promise<void>;
  /** Stops the world and removes its data. That also happens if this process dies. */
  stop: () => Promise<void>;
}

/** Starts a world on free ports in a temporary folder. It runs $PANGEA_BIN, or `pangea` from PATH. */
export async function startSandbox<Region extends string = "us">(
  options: SandboxOptions<Region> = {},
): Promise<Sandbox<Region>> {
  const program = process.env.PANGEA_BIN || "pangea";
  const args = ["sandbox"];
  if (options.regions) args.push("--regions", options.regions.join(","));
  if (options.indexes) args.push("--indexes", JSON.stringify(options.indexes));
  const child = spawn(program, args);
  const exited = new Promise((resolve) => child.once("close", resolve));
  let log = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => (log = (log + text).slice(-4000)));
  child.on("error", ({ message }) => (log = `${message}. Put pangea on PATH, or set PANGEA_BIN.`));
  const timer = setTimeout(() => {
    log += "The start has timed out.\n";
    child.kill();
  }, options.timeout ?? 300_000);
  const line = await Promise.race([
    new Promise((resolve) => createInterface(child.stdout).once("line", resolve)),
    exited,
  ]);
  clearTimeout(timer);
  if (typeof line !== "string") throw new PangeaError(`The sandbox did not start: ${log.trim()}`);

  const world = JSON.parse(line) as Pick<Sandbox<Region>, "address" | "addresses" | "root"> & Partial<Sandbox<Region>>;
  const urls = world.regions ?? world.addresses; // Release 0.4.0 of the program reports only routers.
  const names = options.regions ?? (Object.keys(urls) as Region[]);
  const client = new Client({ addresses: [world.address] });
  return {
    ...world,
    regions: Object.fromEntries(names.map((name) => [name, urls[name]])) as Record<Region, string>,
    client,
    async chaos(...words) {
      await promisify(execFile)(program, ["--root", world.root, "chaos", ...words]);
    },
    async stop() {
      client.close();
      child.stdin.destroy();
      if (await exited) throw new PangeaError(`The sandbox has failed: ${log.trim()}`);
    },
  };
}
