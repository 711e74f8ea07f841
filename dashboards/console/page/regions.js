// A card for each region, with its readiness, recovery state, latency, and missing writes.
import { element, text, attribute, find, colour, redraw } from './dom.js'
import { milliseconds, rate, plural, joinNames } from './format.js'

export class Regions {
  constructor(world, faults) {
    this.cards = Object.fromEntries(world.regions.map(r => [r, new Card(r, colour(world, r), faults)]))
    find('#regions .cards').append(...Object.values(this.cards).map(c => c.root))
  }

  show(snapshot) {
    snapshot.regions.forEach((r, i) => this.cards[r.name].show(r, snapshot.routers[i], snapshot.links.filter(l => l.to === r.name)))
  }
}

/** @param {{detail: string, remedy: string}} problem as /status has it */
const problemItem = problem => element('li', {}, element('b', {}, problem.detail), problem.remedy)

/** @param {{name: string, class: string, prefix: string, suffix?: string, by: string[], state: string, percent: number, skipped?: number}} index as /status has it */
function indexItem(index) {
  const state = index.state === 'building'
    ? [`building, ${index.percent}% `, element('progress', { max: '100', value: String(index.percent), 'aria-label': `Build of ${index.name}` })]
    : [index.state]
  if (index.skipped) state.push(`, ${index.skipped} skipped`)
  return element('div', { title: `${index.class} ${index.prefix}*${index.suffix ?? ''} by ${index.by.join(', ')}` },
    element('dt', {}, 'index'), element('dd', {}, `${index.name}: `, ...state))
}

class Card {
  constructor(name, number, faults) {
    this.name = name
    this.state = element('span', { class: 'state' })
    this.button = element('button', { type: 'button', class: 'faults' })
    this.button.addEventListener('click', () => faults.do(this.button, this.alive ? 'kill' : 'start', name))
    this.values = {}
    this.problems = element('ul', { class: 'problems' })
    this.indexes = element('dl', { class: 'indexes' })
    const head = element('div', { class: 'head' }, element('h3', {}, name), this.state, this.button)
    this.root = element('article', { class: `card c${number}`, 'aria-label': `Region ${name}` }, head, this.problems, this.speed(), this.list(), this.indexes)
  }

  // speed creates the table of request rates and latencies.
  speed() {
    const row = kind => element('tr', {}, element('th', { scope: 'row' }, kind),
      ...['rate', 'p50', 'p99'].map(v => this.value(kind + v, element('td', { class: 'n' }))))
    const head = ['local', 'per s', 'p50', 'p99'].map((h, i) => element('th', { scope: 'col', class: i ? 'n' : '' }, h))
    return element('table', {}, element('thead', {}, element('tr', {}, ...head)), element('tbody', {}, row('writes'), row('reads')))
  }

  list() {
    const list = element('dl')
    for (const term of ['log · data', 'clients go to', 'lacks', 'lost · failed']) {
      list.append(element('div', {}, element('dt', {}, term), this.value(term, element('dd'))))
    }
    return list
  }

  value(key, e) {
    this.values[key] = e
    return e
  }

  show(region, router, links) {
    this.alive = !region.error
    const state = region.error ? 'silent' : region.ready ? 'ready' : 'waiting'
    attribute(this.root, 'data-state', state)
    text(this.state, region.error ? `✕ ${region.error}` : region.ready ? (region.isolated ? '✓ serves, isolated' : '✓ serves') : `… ${region.reason}`)
    redraw(this.problems, region.problems, () => (region.problems ?? []).map(problemItem))
    redraw(this.indexes, region.indexes, () => (region.indexes ?? []).map(indexItem))
    this.updateButtons()
    for (const kind of ['writes', 'reads']) {
      text(this.values[kind + 'rate'], this.alive ? rate(region[kind].per_second) : '–')
      text(this.values[kind + 'p50'], milliseconds(region[kind].p50_seconds))
      text(this.values[kind + 'p99'], milliseconds(region[kind].p99_seconds))
    }
    text(this.values['log · data'], region.recovery ? `${region.recovery.log} · ${region.recovery.data}` : '–')
    text(this.values['clients go to'], router.error ? `✕ its router: ${router.error}` : router.current)
    text(this.values.lacks, joinNames(links.filter(l => l.writes).map(l => `${plural(l.writes, 'write')} of ${l.from}`)) || (this.alive ? 'nothing' : '–'))
    text(this.values['lost · failed'], this.alive ? `${rate(region.conflicts_per_second)}/s · ${rate(region.failed_per_second)}/s` : '–')
  }

  updateButtons() {
    if (this.button.getAttribute('aria-busy') === 'true') return
    const verb = this.alive ? 'Kill' : 'Start'
    text(this.button, verb)
    attribute(this.button, 'aria-label', this.alive ? `Kill region ${this.name}` : `Start region ${this.name}`)
    attribute(this.button, 'data-fault', `${verb.toLowerCase()} ${this.name}`)
  }
}
