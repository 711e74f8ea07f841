import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { resolve } from "node:path";
import { test } from "node:test";
import { startSandbox } from "@pangea-db/client/testing";

const typed = `
const [likes] = await session.read([{ class: "counter", key: "likes" }]);
likes?.value satisfies bigint | undefined;
// @ts-expect-error A counter is not a number.
likes?.value satisfies number | undefined;
(await import("@pangea-db/client/testing")).startSandbox satisfies () => Promise<{ client: Client }>;
`;

test("the packed package runs the README's examples in an empty folder, with types", async (t) => {
  const cwd = await mkdtemp(`${tmpdir()}/pangea-package-`);
  t.after(() => rm(cwd, { recursive: true }));
  function run(program: string, ...args: string[]): string {
    const env = { ...process.env, NODE_TEST_CONTEXT: undefined, FORCE_COLOR: "0" };
    const { status, stdout, stderr } = spawnSync(program, args, { cwd, env, encoding: "utf8", timeout: 300_000 });
    assert.equal(status, 0, stdout + stderr);
    return stdout.trim();
  }
  await writeFile(`${cwd}/package.json`, '{"type":"module"}');
  run("npm", "install", "--offline", "--no-audit", run("npm", "pack", "--silent", "--ignore-scripts", resolve(".")));

  const sandbox = await startSandbox();
  t.after(sandbox.stop);
  const [hello, example] = (await readFile("README.md", "utf8")).match(/(?<=```js\n).*?(?=```)/gs)!;
  const program = hello.replace(/http:[^"]+/, sandbox.address);
  await writeFile(`${cwd}/hello.ts`, program + typed);
  run(resolve("node_modules/.bin/tsc"), "--strict", "--module", "nodenext", "hello.ts");
  assert.equal(run("node", "hello.js"), "{ city: 'London' } 1n");
  await writeFile(`${cwd}/common.cjs`, 'console.log(String(require("@pangea-db/client/express")));');
  assert.equal(run("node", "common.cjs"), "[object Object]"); // The namespace of an ES module has no string.
  await writeFile(`${cwd}/example.js`, example!);
  assert.match(run("node", "example.js"), /pass 1/);
});
