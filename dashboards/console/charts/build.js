// Bundles the charts and draws the map background into ../dist, which the router embeds. The output is committed, so
// that Node is needed only to change the charts. A test uses SHA256SUMS to check that the output is up to date.
import { createHash } from 'node:crypto'
import { readdir, readFile, writeFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { build } from 'esbuild'
import { land } from './land.js'

const root = fileURLToPath(new URL('../', import.meta.url))

// The licence of uPlot asks for its text in every copy, and uPlot's files only name it.
const licence = `/*! uPlot, https://github.com/leeoniya/uPlot\n\n${await readFile(root + 'charts/node_modules/uplot/LICENSE', 'utf8')}\n*/`

await writeFile(root + 'dist/land.svg', land())
await build({
  absWorkingDir: root, entryPoints: ['charts/charts.js'], outdir: 'dist', bundle: true, format: 'esm', target: 'es2022', minify: true,
  banner: { js: licence, css: licence }, legalComments: 'inline', logLevel: 'warning',
})
await writeFile(root + 'dist/SHA256SUMS', await sums('charts', 'dist'))

// sums returns the checksums of the sources and the output, in the format of sha256sum.
async function sums(...folders) {
  let lines = ''
  for (const folder of folders) {
    const names = (await readdir(root + folder)).filter(name => /\.(js|css|json|svg)$/.test(name)).sort()
    for (const name of names) {
      const file = `${folder}/${name}`
      lines += `${createHash('sha256').update(await readFile(root + file)).digest('hex')}  ${file}\n`
    }
  }
  return lines
}
