// The records of a class, a page at a time. One of them is open beside the list.
import { attribute, element, find, redraw, text } from './dom.js'
import { joinNames, expiry, shorten } from './format.js'
import { classes } from './classes.js'
import { Record } from './record.js'
import * as api from './api.js'

export class Records {
  constructor(world) {
    this.record = new Record(world, () => this.refresh())
    this.input = find('#records input')
    this.tabs = Object.keys(classes).map(kind => element('button', { type: 'button', 'data-class': kind }, kind))
    for (const tab of this.tabs) tab.addEventListener('click', () => this.choose(tab.dataset.class))
    find('#records .tabs').append(...this.tabs)
    this.input.addEventListener('input', () => this.turn(''))
    find('#records .search').addEventListener('submit', event => {
      event.preventDefault()
      if (this.input.value) this.record.open(this.kind, this.input.value)
    })
    find('#first-page').addEventListener('click', () => this.turn(''))
    find('#next-page').addEventListener('click', () => this.turn(this.next))
    this.refresh = api.poll(find('#records'), 2000, () => this.list(), error => text(find('#records .listed'), error.message))
    this.choose('profile')
  }

  choose(kind) {
    this.kind = kind
    for (const tab of this.tabs) attribute(tab, 'aria-pressed', tab.dataset.class === kind)
    this.turn('')
  }

  turn(after) {
    this.after = after
    this.refresh()
  }

  // asked returns a string that identifies the currently requested page.
  asked() {
    return [this.kind, this.input.value, this.after].join('\n')
  }

  async list() {
    const kind = this.kind, asked = this.asked(), reply = await api.list(kind, this.input.value, this.after)
    const { items = [], next, pinned = {}, detail } = reply.answer
    if (!items.length && next && asked === this.asked()) return this.turn(next) // this page covered only deleted or expired records
    const rows = items.map(item => [item.key ?? item.name, shorten(classes[kind].show(item), 60)])
    redraw(find('#records .keys'), [kind, rows.map(([key]) => key)], () => rows.map(([key]) => this.item(kind, key)))
    find('#records .keys').querySelectorAll('.expiring').forEach((e, i) => {
      text(e, items[i].expires ? 'expires' : '')
      attribute(e, 'title', expiry(items[i].expires))
    })
    find('#records .keys').querySelectorAll('small').forEach((e, i) => text(e, rows[i][1]))
    this.next = next
    find('#next-page').hidden = !next
    find('#first-page').hidden = !this.after
    const away = Object.entries(pinned).slice(0, 3).map(([prefix, home]) => `${prefix} is pinned to ${home}`)
    text(find('#records .listed'), detail ?? (rows.length ? `As ${reply.region} has them. ` : 'None. Type a key and open it to write one. ') + joinNames(away))
  }

  item(kind, key) {
    const button = element('button', { type: 'button', 'data-key': key }, element('code', {}, key), element('small'), element('span', { class: 'expiring' }))
    button.addEventListener('click', () => this.record.open(kind, key))
    return element('li', {}, button)
  }

  // open shows a record that is named elsewhere on the page.
  open(kind, key) {
    this.choose(kind)
    this.record.open(kind, key)
  }

  show(snapshot) {
    this.record.show(snapshot)
  }
}
