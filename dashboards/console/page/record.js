// One record as each region has it at this moment, its lost writes, and a form that edits it in a region.
import { attribute, runAction, colour, element, find, redraw, text } from './dom.js'
import { expiry, milliseconds, shorten } from './format.js'
import { classes, shown } from './classes.js'
import { lostWrite } from './conflicts.js'
import * as api from './api.js'

const maxValueChars = 4000 // longer values are truncated for display
const maxConflicts = 8 // a snapshot with this many conflicts may have omitted others
const conditionalFormat = 8 // the first format with entity tags

export class Record {
  constructor(world, changed) {
    this.world = world
    this.changed = changed
    this.root = find('#record')
    this.said = find('#record .said')
    this.input = find('#record textarea')
    this.where = find('#record select')
    this.where.append(...world.regions.map(r => element('option', {}, r)))
    this.copies = world.regions.map(() => element('pre', { tabindex: 0 }))
    this.expiries = world.regions.map(() => element('small'))
    find('#record .copies').append(...world.regions.map((r, i) => element('div', { class: `copy c${colour(world, r)}` }, element('b', {}, r), this.copies[i], this.expiries[i])))
    this.refresh = api.poll(this.root, 1000, () => this.read(), error => text(this.said, error.message))
  }

  open(kind, key) {
    const of = classes[kind]
    this.opened = { kind, key, unfilled: of.filled, unsearched: true, expires: false, etags: [], holders: null }
    this.root.hidden = false
    find('#records .invitation').hidden = true
    find('#record h3').replaceChildren(element('small', {}, `${kind} `), element('code', {}, key))
    text(find('#record .rule'), `Of concurrent writes, ${of.rule}.`)
    text(find('#record .input span'), of.input)
    for (const e of [this.said, find('#record .state'), ...this.copies, ...this.expiries]) text(e, '')
    redraw(find('#record .losses'), null, () => [])
    this.input.value = of.example ?? ''
    this.input.rows = of.filled ? 4 : 1
    find('#record .edits').replaceChildren(...of.edits.map(edit => this.button(kind, key, ...edit)))
    this.refresh()
  }

  // button creates the button for one kind of edit. A deletion needs a second click as confirmation.
  button(kind, key, label, op, members) {
    const button = element('button', { type: 'button', 'data-op': op }, label)
    button.addEventListener('blur', () => text(button, label))
    button.addEventListener('click', () => {
      if (!members && button.textContent === label) return text(button, `${label} in all regions?`)
      text(button, label)
      runAction(button, this.said, () => this.write({ op: `${kind}.${op}`, key, ...members?.(this.input.value) }))
    })
    return button
  }

  /**
   * Writes the open record. A write keeps the expiry of an existing record, but would recreate an expired one without any.
   * So a record that was seen with an expiry is edited only if it still exists.
   * @param {{op: string, key: string}} line a line of a batch
   * @returns {Promise<string>} the outcome, as a sentence
   */
  async write(line) {
    const opened = this.opened, region = this.where.value, deletes = line.op.endsWith('.delete')
    const copy = classes[opened.kind].tagged ? await this.copyIn(opened, region) : {}
    if (copy.status >= 500) return `Not saved: ${copy.answer.detail}`
    const mustExist = opened.expires && !deletes
    const reply = await api.write(region, { ...line, ...this.condition(opened, copy, mustExist) })
    this.refresh()
    this.changed()
    if (reply.status === 412) return this.refused(opened, reply, copy, mustExist)
    if (!api.succeeded(reply)) return reply.answer.detail
    if (reply.answer.etag) opened.etags.push(reply.answer.etag)
    if (deletes) opened.holders?.clear()
    else opened.holders?.add(region)
    return `${region} has committed it in ${milliseconds(reply.seconds)}.`
  }

  // remember notes, at the first read, which regions hold the record, and in which versions. Later reads add nothing:
  // the user may overwrite only the versions that they opened, wrote, or were warned about.
  remember(opened, replies) {
    if (opened.holders) return
    opened.holders = new Set(replies.filter(api.succeeded).map(r => r.region))
    opened.etags = replies.map(r => r.etag).filter(Boolean)
  }

  async copyIn(opened, region) {
    const replies = await api.read(opened.kind, opened.key)
    this.remember(opened, replies)
    return replies.find(r => r.region === region)
  }

  // condition returns the members of a batch line that refuse the write unless the region has a version that the user knows.
  condition({ etags, holders }, { format = 0, etag, region }, mustExist) {
    if (format < conditionalFormat) return mustExist ? { if_match: '*' } : {}
    if (!etag && !mustExist && !holders.has(region)) return { if_none_match: '*' }
    return { if_match: etags.includes(etag) ? etag : etags.at(-1) ?? 'unknown' }
  }

  // refused explains a 412, and lets the next attempt overwrite the version that caused it.
  refused(opened, { region, answer }, copy, mustExist) {
    const gone = answer.type.endsWith('/gone')
    if (gone && mustExist) return `Not saved: the record has expired, or ${region} does not have it. Open the key again to create a record without an expiry.`
    if (gone) opened.holders.delete(region)
    else opened.etags.push(answer.etag ?? copy.etag ?? 'unknown')
    return `Not saved: somebody has ${gone ? 'deleted' : 'changed'} this record in ${region} since you opened it. Your text is kept. Compare it with the copies above, and press again to go ahead.`
  }

  async read() {
    const opened = this.opened
    if (!opened) return
    const replies = await api.read(opened.kind, opened.key)
    if (opened !== this.opened) return
    const values = replies.map(r => shown(opened.kind, r, 1))
    values.forEach((value, i) => text(this.copies[i], shorten(value, maxValueChars)))
    replies.forEach((r, i) => text(this.expiries[i], expiry(r.expires)))
    this.remember(opened, replies)
    opened.expires ||= replies.some(r => r.expires)
    this.compare(values.map((value, i) => `${value}\n${replies[i].expires}`).filter((_, i) => [200, 404].includes(replies[i].status)), values.length)
    const first = replies.findIndex(api.succeeded)
    if (opened.unfilled && !this.input.value && first >= 0) this.input.value = values[first]
    opened.unfilled = false
    if (opened.unsearched) await this.search(opened)
  }

  compare(values, regions) {
    const same = new Set(values).size === 1, who = values.length === regions ? 'all regions' : 'the regions that respond'
    text(find('#record .state'), values.length < 2 ? '' : same ? `= the same in ${who}` : '≠ regions differ at this moment')
    attribute(find('#record .state'), 'data-state', same ? 'same' : 'late')
  }

  async search(opened) {
    opened.unsearched = false
    const lost = (await api.lost(opened.kind, opened.key)).slice(0, 3)
    if (opened === this.opened) redraw(find('#record .losses'), lost, () => lost.map(c => lostWrite(this.world, c, this.said)))
  }

  show({ conflicts }) {
    const opened = this.opened
    if (opened && (conflicts.length >= maxConflicts || conflicts.some(c => c.class === opened.kind && c.key === opened.key))) opened.unsearched = true
  }
}
