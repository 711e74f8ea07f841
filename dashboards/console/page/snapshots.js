// @ts-check
// Polls the router for snapshots. An open stream would take one of the six connections that all tabs of a browser share.

const interval = 500 // ms; the router makes a snapshot each second
const timeout = 30000 // ms; the first response has five minutes of snapshots

/**
 * Parses server-sent events as the router writes them.
 * @param {string} body
 * @returns {Record<string, string>[]} the fields of each event
 */
function parseEvents(body) {
  return body.split('\n\n').slice(0, -1).map(event =>
    Object.fromEntries(event.split('\n').map(line => line.split(/: (.*)/s, 2))))
}

/**
 * Polls until the log-in is refused. Each response has the event "world", and then a "snapshot" for each new one.
 * @param {(name: string, data: string) => void} receive is called for each event
 * @param {(reason: string) => void} fail is called for each failed request
 */
export async function pollSnapshots(receive, fail) {
  let lastID = '0'
  for (;;) {
    try {
      // A relative URL would inherit a password from the page's URL, and fetch refuses such URLs.
      const response = await fetch(`${location.origin}/console/events?follow=false`, {
        headers: { 'Last-Event-ID': lastID }, cache: 'no-store', signal: AbortSignal.timeout(timeout),
      })
      const body = await response.text()
      if (response.status === 401) return fail('reload the page to log in') // Each further request would ask for a password.
      if (!response.ok) fail(`the router responds with status ${response.status}`)
      for (const { id, event, data } of response.ok ? parseEvents(body) : []) {
        lastID = id ?? lastID
        receive(event, data)
      }
    } catch {
      fail('the router is unreachable')
    }
    await new Promise(done => setTimeout(done, interval))
  }
}
