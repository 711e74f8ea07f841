// The page's requests to its router, which asks the regions.

const patience = 15000 // ms for an answer

// exact keeps a number as it was written, where the browser can: a double would round 2^53+1.
const exact = (_, value, { source } = {}) => typeof value === 'number' && JSON.rawJSON && source !== String(value) ? JSON.rawJSON(source) : value

export const parse = json => JSON.parse(json, exact)

// call throws what the router says if it refuses. What a region refuses is in its reply: {region, status, seconds, answer}.
async function call(method, path, body, within = patience) {
  const response = await fetch(`${location.origin}/console/${path}`, {
    method, signal: within ? AbortSignal.timeout(within) : undefined,
    ...body && { headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) },
  })
  const answer = parse(await response.text())
  if (!response.ok) throw new Error(answer.detail)
  return answer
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
export const fault = (verb, ...words) => call('POST', 'faults', { verb, words }, 0) // the router bounds it

export const succeeded = reply => reply.status < 300

export const pause = ms => new Promise(done => setTimeout(done, ms))

// poll calls look while an element is on the screen, one call at a time, and fail with what that throws. It returns a
// function that has it look at once.
export function poll(element, every, look, fail) {
  let near = false, due = true, wake = () => {}
  const now = () => { due = true; wake() }
  new IntersectionObserver(seen => { if ((near = seen.at(-1).isIntersecting)) now() }).observe(element)
  async function run() {
    for (;;) {
      const wanted = due || near && !document.hidden
      due = false
      if (wanted) await look().catch(fail)
      if (!due) await new Promise(done => setTimeout(wake = done, every))
    }
  }
  queueMicrotask(run) // when the caller is ready
  return now
}
