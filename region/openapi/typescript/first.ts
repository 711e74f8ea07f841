// The README's first five minutes, by a client that knows Pangea from /openapi.json alone. Its
// arguments are the addresses of the routers of us, eu and ap.
import assert from 'node:assert/strict'
import createClient from 'openapi-fetch'
import type { paths } from './schema.js'

const routers = process.argv.slice(2).map((baseUrl) => createClient<paths>({ baseUrl }))
const [us, eu, ap] = routers

// ok is the response, unless that is a problem.
async function ok<T>(response: Promise<{ data?: T, error?: unknown }>): Promise<T> {
  const { data, error } = await response
  assert(data !== undefined, JSON.stringify(error))
  return data
}

// seen lets a read wait for what the client was shown elsewhere.
const seen = (vector: string) => ({ 'X-Min-Version-Vector': vector, Prefer: 'wait=30' })

async function count() {
  const path = { key: 'a' }
  const counted = await Promise.all(routers.map((router) => ok(router.POST('/counter/{key}/incr', { params: { path } }))))
  for (const router of routers) {
    let sum = 0
    for (const { version_vector } of counted) {
      sum = (await ok(router.GET('/counter/{key}', { params: { path, header: seen(version_vector) } }))).value
    }
    assert.equal(sum, 3)
  }
  console.log('counted in three places, and read 3 in each')
}

async function claim() {
  const params = { path: { name: 'ada' } }
  const first = await eu.PUT('/handle/{name}', { params, body: { claimant: 'user:1' } })
  assert.equal(first.response.status, 201)
  const { error } = await ap.PUT('/handle/{name}', { params, body: { claimant: 'user:2' } })
  assert(error?.type === '/problems/taken')
  assert.equal(error.claimant, 'user:1')
  console.log(`claimed a handle in eu, and was refused it in ap: ${error.title}`)
}

async function prefer() {
  const path = { key: 'p' }
  await ok(us.POST('/console/faults', { body: { verb: 'partition', words: ['us', 'eu'] } }))
  const theme = await ok(us.PATCH('/prefs/{key}', { params: { path }, body: { theme: 'dark' } }))
  const lang = await ok(eu.PATCH('/prefs/{key}', { params: { path }, body: { lang: 'fr' } }))
  assert.deepEqual([theme.value, lang.value], [{ theme: 'dark' }, { lang: 'fr' }])
  await ok(us.POST('/console/faults', { body: { verb: 'heal', words: ['us', 'eu'] } }))
  for (const router of routers) {
    await ok(router.GET('/prefs/{key}', { params: { path, header: seen(theme.version_vector) } }))
    const both = await ok(router.GET('/prefs/{key}', { params: { path, header: seen(lang.version_vector) } }))
    assert.deepEqual(both.value, { theme: 'dark', lang: 'fr' })
  }
  console.log('changed prefs on both sides of a cut, and read both fields in three places')
}

await count()
await claim()
await prefer()
