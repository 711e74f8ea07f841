// Type-checks each board as a value of the type Board. Grafana would silently ignore an unknown property or value.
import { spawnSync } from 'node:child_process'
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'

process.chdir(import.meta.dirname)
rmSync('built', { recursive: true, force: true })
mkdirSync('built')

// The declaration shares the board's first line, so that an error has the line number of the JSON file.
const sources = readdirSync('../grafana').filter((name) => name.endsWith('.json')).map((name) => {
  const source = `built/${name}.ts`
  writeFileSync(source, `export const board: import('../board').Board = ${readFileSync(`../grafana/${name}`, 'utf8')}`)
  return source
})

const options = ['--strict', '--noEmit', '--skipLibCheck', '--module', 'preserve']
const { status, error } = spawnSync('node_modules/.bin/tsc', [...options, ...sources], { stdio: 'inherit' })
if (error) throw error
if (sources.length === 0 || status !== 0) process.exit(1)
console.log(`${sources.length} boards match Grafana's types`)
