import { type ChildProcess, spawn } from "node:child_process";
import { readFile } from "node:fs/promises";
import { createInterface } from "node:readline";
import { startSandbox } from "@pangea-db/client/testing";

/** Starts three regions, and a process of the service in each. */
export async function startWorld() {
  const indexes = JSON.parse(await readFile("indexes.json", "utf8")) as Record<string, never>;
  const sandbox = await startSandbox({ regions: ["us", "eu", "ap"], indexes });
  const children: ChildProcess[] = [];
  const stopChildren = () => children.forEach((child) => child.kill());
  process.on("exit", stopChildren);

  async function serve(region: keyof typeof sandbox.regions, attempts = 10_000) {
    const env = {
      PANGEA_ADDRESSES: sandbox.regions[region],
      PORT: "0",
      SECRET: "a secret for tests",
      ATTEMPTS_PER_MINUTE: String(attempts),
    };
    const child = spawn(process.execPath, ["dist/src/main.js"], { env });
    children.push(child);
    child.stderr.pipe(process.stderr);
    for await (const line of createInterface(child.stdout))
      return line.replace("Listening on ", "");
    throw new Error("The service did not start.");
  }

  const stop = async () => {
    stopChildren();
    await sandbox.stop();
  };
  const [us, eu, ap] = await Promise.all([serve("us"), serve("eu"), serve("ap")]);
  const chaos = (...words: string[]) => sandbox.chaos(...words);
  return { us, eu, ap, db: sandbox.client.session(), chaos, serve, stop };
}
