// The panels for membership, handle ownership, pinned prefixes, stock, and erasures in progress.
import { chip, colour, element, find, redraw, table } from './dom.js'
import { joinNames, count, shorten } from './format.js'
import * as api from './api.js'

const maxPins = 10

const note = sentence => element('p', { class: 'note' }, sentence)

export function watchAccounts(world) {
  watch('#members', api.owners, replies => members(world, replies))
  watch('#stock', () => api.list('stock'), reply => stock(world, reply))
  if (['eraser', 'operator'].includes(world.role)) watch('#erasures', api.erasures, erasures)
  else find('#erasures .body').append(note('Only the roles eraser and operator see them.'))
  const pins = Object.entries(world.pins)
  find('#pins').append(pins.length ? table(['Prefix', 'Pinned to'], pins.slice(0, maxPins).map(([prefix, home]) => [element('code', {}, prefix), chip(world, home)]))
    : note('No keys are pinned: every region has all records.'), ...pins.length > maxPins ? [note(`topology.yaml has ${pins.length - maxPins} more.`)] : [])
}

function watch(section, load, draw) {
  const body = find(`${section} .body`)
  const put = parts => redraw(body, parts.map(p => p.outerHTML), () => parts)
  api.poll(find(section), 2000, async () => put(draw(await load())), error => put([note(error.message)]))
}

// members renders the newest membership and handle assignment that any region knows.
function members(world, replies) {
  const views = replies.filter(api.succeeded).map(r => r.answer), newest = views.toSorted((a, b) => b.version - a.version)[0]
  if (!newest) return [note('No region responds.')]
  const rows = newest.homes.map(h => [chip(world, h.home), h.shards || 'none', h.owner === h.home ? 'itself' : [chip(world, h.owner), ' has taken over']])
  return [element('p', {}, `${joinNames(newest.members)} ${newest.agreed ? 'have agreed' : 'are named in topology.yaml'}.`),
    table(['Home', 'Shards of handles', 'Leader'], rows), ...views.filter(v => !v.decides).map(v => note(`${v.region} takes no claims: ${v.reason}`))]
}

function stock(world, { region, answer: { items, next, detail } }) {
  if (!items?.length) return [note(detail ?? 'There is none. Open a key of the class stock, and add units.')]
  const rows = items.map(s => [element('code', {}, shorten(s.key, 24)), count(s.left), bar(world, s)])
  return [table(['Key', 'Left', 'Shares'], rows), note(`As ${region} knows it.${next ? ' See Records for the rest.' : ''}`)]
}

function bar(world, { shares = {}, frozen }) {
  const part = (kind, label, n) => {
    const e = element('span', { class: kind }, `${label} ${count(n)}`)
    e.style.flexGrow = n
    return e
  }
  const parts = Object.entries(shares).filter(([, n]) => n).map(([r, n]) => part(`c${colour(world, r)}`, r, n))
  if (frozen) parts.push(part('c6', 'frozen', frozen))
  return parts.length ? element('span', { class: 'bar' }, ...parts) : 'sold out'
}

// erasures renders the union of all regions' erasures, because a partitioned region may know different ones.
function erasures(replies) {
  const bodies = replies.filter(api.succeeded).map(r => r.answer)
  if (!bodies.length) return [note(replies[0].answer.detail)]
  const all = [...new Map(bodies.flatMap(a => a.erasures).map(e => [e.id, e])).values()]
  if (!all.length) return [note('None is under way.')]
  const rows = all.map(e => [element('code', { title: e.id }, e.id.slice(0, 8)), element('span', { title: e.detail }, e.stage), joinNames(e.waits_for)])
  return [table(['Id', 'Stage', 'Waits for'], rows), ...bodies.some(a => a.more) ? [note('There are more.')] : []]
}
