// The page: it polls the router and hands each snapshot to its parts.
import { find, text, attribute } from './dom.js'
import { joinNames, clock } from './format.js'
import { Picture, stateOf } from './map.js'
import { Links } from './links.js'
import { Regions } from './regions.js'
import { Writers } from './writers.js'
import { Events } from './events.js'
import { Agreement, compared } from './agreement.js'
import { Conflicts } from './conflicts.js'
import { Note } from './note.js'
import { Faults, Load } from './faults.js'
import { Records } from './records.js'
import { watchAccounts } from './accounts.js'
import { Tour } from './tour.js'
import { pollSnapshots } from './snapshots.js'
import { Charts } from '../dist/charts.js'

const state = { world: null, parts: null, tour: null, paused: false, waiting: [], lastSnapshotAt: Date.now() }
const maxWaiting = 300 // five minutes of snapshots, buffered while the page is paused
const timeout = 6000 // ms without a snapshot before the page shows a warning; a region that hangs delays one by 3 s

// layOut builds the page's panels, with only the controls that the viewer's role permits. The router enforces the role
// too.
function layOut(world) {
  const operates = world.role === 'operator', root = document.documentElement
  text(find('#title'), `console of ${world.title}${operates ? '' : `, for the role ${world.role}`}`)
  root.classList.toggle('faults-on', world.faults && operates)
  root.classList.toggle('may-operate', operates)
  root.classList.toggle('may-write', world.role !== 'reader')
  const faults = world.faults ? new Faults() : null, records = new Records(world), open = (kind, key) => records.open(kind, key)
  if (operates && world.faults && world.load && world.regions.length > 2) state.tour = new Tour(world, open)
  watchAccounts(world)
  return [new Picture(world), new Links(world, faults), new Regions(world, faults), new Writers(world), new Note(world, faults), records,
    new Events(), new Agreement(world), new Conflicts(world, open), new Charts(world, find('#charts .grid'), find('#span')),
    ...operates && world.load ? [new Load()] : []]
}

function receive(snapshot) {
  state.lastSnapshotAt = Date.now()
  if (!state.parts) return
  state.tour?.show(snapshot) // the tour continues while the page is paused
  if (!state.paused) return show(snapshot)
  state.waiting = [...state.waiting, snapshot].slice(-maxWaiting)
  showVerdict({ state: 'unknown', text: 'paused' })
}

function show(snapshot) {
  for (const part of state.parts) part.show(snapshot)
  text(find('#clock'), clock(snapshot.at))
  showVerdict(summarize(snapshot))
}

function showVerdict(verdict) {
  text(find('#verdict'), verdict.text)
  attribute(find('#verdict'), 'data-state', verdict.state)
}

// attempt runs step, and shows any exception in the header, because the page may then be out of date.
function attempt(step) {
  try {
    step()
  } catch (error) {
    console.error(error)
    showVerdict({ state: 'bad', text: `the page has failed, load it again: ${error.message}` })
  }
}

// summarize returns the header's one-line status: the most severe condition in the snapshot.
function summarize(snapshot) {
  const unreachable = snapshot.regions.filter(r => r.error).map(r => r.name)
  const waiting = snapshot.regions.filter(r => !r.error && !r.ready).map(r => r.name)
  const troubled = snapshot.regions.filter(r => r.problems?.length).map(r => r.name)
  const cut = snapshot.links.filter(l => stateOf(l) === 'cut')
  const late = snapshot.links.filter(l => l.lag_seconds > 2)
  if (snapshot.agreement.verdict === 'broken') return { state: 'bad', text: 'regions hold different data' }
  if (unreachable.length) return { state: 'bad', text: `${unreachable.join(' and ')} unreachable` }
  if (cut.length && cut.every(l => l.relayed)) return { state: 'warn', text: `${cut.length} of ${snapshot.links.length} links cut, and relayed` }
  if (cut.length) return { state: 'bad', text: `${cut.length} of ${snapshot.links.length} links cut` }
  if (troubled.length) return { state: 'bad', text: `action needed in ${joinNames(troubled)}` }
  if (waiting.length) return { state: 'warn', text: `${waiting.join(' and ')} not ready` }
  if (late.length) return { state: 'warn', text: `catching up on ${late.length} links` }
  if (snapshot.agreement.verdict === 'partly') return { state: 'warn', text: `${compared(snapshot.agreement)} hold the same data` }
  if (snapshot.agreement.verdict === 'equal') return { state: 'good', text: 'all regions hold the same data' }
  return { state: 'good', text: 'all regions serve' }
}

/**
 * Handles an event of the router. The page reloads if the world has changed, because its layout depends on the world.
 * @param {string} name
 * @param {string} data
 */
function handle(name, data) {
  if (name === 'snapshot') return receive(JSON.parse(data))
  if (state.world && state.world !== data) location.reload()
  if (state.world) return
  state.world = data
  state.parts = layOut(JSON.parse(data))
}

// A hung router keeps its connections open, so only a timeout detects it.
const watchdog = setInterval(() => {
  const age = Date.now() - state.lastSnapshotAt
  if (age > timeout) showVerdict({ state: 'bad', text: `no update for ${Math.round(age / 1000)} s` })
}, 1000)

find('#pause').addEventListener('click', event => {
  state.paused = !state.paused
  attribute(event.target, 'aria-pressed', state.paused)
  if (!state.paused) attempt(() => state.waiting.splice(0).forEach(show))
})
pollSnapshots((name, data) => attempt(() => handle(name, data)), reason => showVerdict({ state: 'bad', text: reason }))
  .then(() => clearInterval(watchdog))
