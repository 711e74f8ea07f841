// The page's requests to its router, which forwards them to the regions.

const timeout = 15000 // ms to wait for a response

// keepExactNumbers is a JSON reviver that preserves numbers that a double would round, such as 2^53+1, if the browser
// supports JSON.rawJSON.
const keepExactNumbers = (_, value, { source } = {}) => typeof value === 'number' && JSON.rawJSON && source !== String(value) ? JSON.rawJSON(source) : value

export const parse = json => JSON.parse(json, keepExactNumbers)

// call sends a request, and throws if the router refuses it. A region's refusal is not thrown: it is returned in the
// reply, whose member `answer` is the region's response body.
async function call(method, path, body, timeoutMs = timeout) {
  const response = await fetch(`${location.origin}/console/${path}`, {
    method, signal: timeoutMs ? AbortSignal.timeout(timeoutMs) : undefined,
    ...body && { headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) },
  })
  const result = parse(await response.text())
  if (!response.ok) throw new Error(result.detail)
  return result
}

const get = (path, query = {}) => call('GET', `${path}?${new URLSearchParams(query)}`)

export const list = (kind, prefix = '', after = '') => get('records', { class: kind, prefix, after })
export const read = (kind, key) => get('record', { class: kind, key })
export const lost = (kind, key) => get('lost', { class: kind, key })
export const owners = () => get('owners')
export const erasures = () => get('erasures')
export const write = (region, line) => call('POST', `record/${encodeURIComponent(region)}`, line)
export const restore = id => call('POST', `restore/${encodeURIComponent(id)}`)
export const load = on => call(on ? 'POST' : 'DELETE', 'load')
export const fault = (verb, ...words) => call('POST', 'faults', { verb, words }, 0) // the router enforces the timeout

export const succeeded = reply => reply.status < 300

export const pause = ms => new Promise(done => setTimeout(done, ms))

// poll calls refresh every interval ms while element is on the screen, one call at a time, and passes errors to fail.
// It returns a function that triggers an immediate refresh.
export function poll(element, interval, refresh, fail) {
  let onScreen = false, due = true, wake = () => {}
  const now = () => { due = true; wake() }
  new IntersectionObserver(seen => { if ((onScreen = seen.at(-1).isIntersecting)) now() }).observe(element)
  async function run() {
    for (;;) {
      const wanted = due || onScreen && !document.hidden
      due = false
      if (wanted) await refresh().catch(fail)
      if (!due) await new Promise(done => setTimeout(wake = done, interval))
    }
  }
  queueMicrotask(run) // start after the caller has finished initializing
  return now
}
