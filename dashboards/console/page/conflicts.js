// Writes that lost to a concurrent one, with what differs, the newest first.
import { runAction, chip, element, find } from './dom.js'
import { clock, shorten } from './format.js'
import * as api from './api.js'

const maxItems = 4

export class Conflicts {
  // open is a callback that displays a record.
  constructor(world, open) {
    this.world = world
    this.open = open
    this.list = find('#conflicts .losses')
    this.waiting = []
  }

  // show adds the snapshot's conflicts. It defers that while the list is hovered or focused, so that no button moves
  // under a click.
  show(snapshot) {
    this.waiting = [...snapshot.conflicts, ...this.waiting].slice(0, maxItems)
    if (this.list.matches(':hover, :focus-within')) return
    this.list.prepend(...this.waiting.splice(0).map(c => lostWrite(this.world, c, find('#conflicts .said'), this.open)))
    while (this.list.children.length > maxItems) this.list.lastChild.remove()
    find('#conflicts .none').hidden = this.list.children.length > 0
  }
}

// lostWrite returns the list item for the conflict c. If the callback open is given, the item links to the record.
export function lostWrite(world, c, said, open) {
  const head = element('p', { class: 'what' }, element('time', { datetime: c.at }, clock(c.at)))
  if (open) {
    const key = element('button', { type: 'button', class: 'link' }, `${c.class} ${shorten(c.key, 28)}`)
    key.addEventListener('click', () => { open(c.class, c.key); find('#record').scrollIntoView({ block: 'center' }) })
    head.append(key)
  }
  head.append(element('span', {}, chip(world, c.lost.origin), ' lost to ', chip(world, c.won.origin), c.reason === 'clock-skew' ? ', by its clock' : c.reason.startsWith('expired') ? ', by an expiry' : ''))
  const restore = element('button', { type: 'button', class: 'operates', 'data-restore': c.id, 'aria-label': `Restore lost write ${c.id}` }, 'Restore')
  restore.addEventListener('click', () => runAction(restore, said, async () => {
    const reply = await api.restore(c.id)
    return api.succeeded(reply) ? `${reply.region} has written it again, as a new write.` : reply.answer.detail
  }))
  return element('li', {}, head, differences(c), ...c.class !== 'handle' ? [restore] : [])
}

// differences lists the fields that differ, or else both values.
export function differences(c) {
  const value = json => element('code', { title: json }, json === '' ? 'none' : json === 'null' ? 'removed' : shorten(json, 30))
  const fields = c.fields ?? [{ name: c.field ?? 'value', lost: c.lost.value, won: c.won.value }]
  return element('dl', { class: 'fields' }, ...fields.map(f => element('div', {}, element('dt', {}, shorten(f.name, 20)),
    element('dd', {}, element('del', {}, value(f.lost)), ' → ', element('ins', {}, value(f.won))))))
}
