// The table of links, with their state, their lag, and the buttons that cut or slow them.
import { element, text, attribute, find } from './dom.js'
import { lag, seconds, milliseconds, count, joinNames } from './format.js'
import { stateOf } from './map.js'

const slow = '500ms'

export class Links {
  constructor(world, faults) {
    this.rows = {}
    this.pairs = world.pairs.map(p => ({ ...p, cut: button(), slow: button() }))
    const body = find('#links tbody')
    for (const p of this.pairs) {
      const actions = element('td', { rowspan: 2, class: 'faults' }, p.cut, ' ', p.slow)
      body.append(this.row(p.a, p.b, actions), this.row(p.b, p.a))
      p.cut.addEventListener('click', () => faults.do(p.cut, p.isCut ? 'heal' : 'partition', p.a, p.b))
      p.slow.addEventListener('click', () => faults.do(p.slow, 'latency', p.a, p.b, p.isSlow ? `${Math.round(1000 * p.rtt_seconds)}ms` : slow))
    }
    const all = find('[data-verb=heal]')
    all.addEventListener('click', () => faults.do(all, 'heal'))
  }

  row(from, to, actions) {
    const cells = ['State', 'Round trip', 'Behind', 'Missing writes'].map((label, i) => element('td', { 'data-label': label, class: i ? 'n' : 'state' }))
    this.rows[`${from}>${to}`] = cells
    const row = element('tr', {}, element('th', { scope: 'row' }, `${from} → ${to}`), ...cells)
    if (actions) row.append(actions)
    return row
  }

  show(snapshot) {
    for (const l of snapshot.links) {
      const [state, rtt, behind, writes] = this.rows[`${l.from}>${l.to}`]
      attribute(state, 'data-state', stateOf(l))
      text(state, describe(l, snapshot))
      text(rtt, milliseconds(l.rtt_seconds))
      text(behind, l.silent ? `no contact for ${seconds(l.lag_seconds)}` : lag(l.lag_seconds))
      text(writes, count(l.writes))
    }
    for (const p of this.pairs) this.updateButtons(p, snapshot.links.filter(l => [p.a, p.b].includes(l.from) && [p.a, p.b].includes(l.to)))
    text(find('#links-error'), snapshot.links_error ?? '')
    find('#links-error').hidden = !snapshot.links_error
  }

  // updateButtons labels the buttons of the pair p for the current state of its links.
  updateButtons(p, ways) {
    p.isCut = ways.some(l => stateOf(l) === 'cut')
    p.isSlow = ways.some(l => l.rtt_seconds > p.rtt_seconds + 0.001)
    labelButton(p.cut, p.isCut ? 'Heal' : 'Cut', `${p.isCut ? 'Heal' : 'Cut'} the links between ${p.a} and ${p.b}`)
    labelButton(p.slow, p.isSlow ? 'Usual' : 'Slow', p.isSlow ? `Usual distance between ${p.a} and ${p.b}` : `Slow: put ${p.a} and ${p.b} ${slow} apart`)
    attribute(p.cut, 'data-fault', `${p.isCut ? 'heal' : 'partition'} ${p.a} ${p.b}`)
    attribute(p.slow, 'data-fault', `${p.isSlow ? 'usual' : 'slow'} ${p.a} ${p.b}`)
  }
}

// describe returns a link's state as text, with the relaying region and the log that it waits for, if any. An entry is
// not applied before the entries on which it depends (I6).
function describe(link, snapshot) {
  const down = snapshot.regions.filter(r => r.error && [link.from, link.to].includes(r.name)).map(r => r.name)
  const wire = { unknown: link.up ? 'connected' : 'not connected', healthy: 'healthy', down: '' }[link.state] ?? 'cut'
  const waits = link.lag_seconds > 1 && !link.silent && snapshot.regions.find(r => r.name === link.to).blocked_on?.[link.from]
  return [wire, down.length && `${joinNames(down)} ${down.length > 1 ? 'are' : 'is'} down`,
    link.via && (link.relayed ? `relayed by ${link.via}` : 'not relayed'),
    waits && `waits for writes of ${waits.split(/[.=]/)[0]}`].filter(Boolean).join(', ')
}

const button = () => element('button', { type: 'button' })

// labelButton sets the text and the accessible name of a toggle button, unless its action is running.
export function labelButton(button, short, long) {
  if (button.getAttribute('aria-busy') === 'true') return
  text(button, short)
  attribute(button, 'aria-label', long)
  attribute(button, 'title', long)
}
