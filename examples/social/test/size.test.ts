import assert from "node:assert/strict";
import { readdir, readFile } from "node:fs/promises";
import { test } from "node:test";
import { format } from "prettier";

await test("the source has at most 400 lines as Prettier formats it", async () => {
  let lines = 0;
  for (const name of await readdir("src")) {
    const source = await readFile(`src/${name}`, "utf8");
    const formatted = await format(source, { filepath: name, printWidth: 100 });
    lines += formatted.trimEnd().split("\n").length;
  }
  assert.ok(lines <= 400, `The source has ${lines} lines.`);
});
