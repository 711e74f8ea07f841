// One text that two regions edit side by side, and a button that cuts them apart.
import { attribute, colour, element, find, text } from './dom.js'
import { Editor } from './editor.js'
import { labelButton } from './links.js'
import { stateOf } from './map.js'

export class Note {
  constructor(world, faults) {
    this.pairs = world.pairs
    this.editors = Object.fromEntries(world.regions.map(r => [r, new Editor(r, colour(world, r))]))
    find('#note .editors').append(...Object.values(this.editors).map(e => e.root))
    for (const editor of Object.values(this.editors)) editor.area.readOnly = world.role === 'reader'
    this.choice = find('#note select')
    this.choice.append(...world.pairs.map(({ a, b }, i) => element('option', { value: i }, `${a} and ${b}`)))
    this.choice.parentElement.hidden = world.pairs.length < 2
    this.choice.addEventListener('change', () => this.choose())
    this.button = find('#note button')
    this.button.addEventListener('click', () => faults.do(this.button, this.apart ? 'heal' : 'partition', this.pair.b))
    find('#note').hidden = !world.pairs.length
    addEventListener('beforeunload', event => { if (Object.values(this.editors).some(e => e.draft.hasPendingEdits)) event.preventDefault() })
    this.choose()
  }

  choose() {
    this.pair = this.pairs[this.choice.value]
    for (const editor of Object.values(this.editors)) editor.root.hidden = true
    if (!this.pair) return
    const { a, b } = this.pair
    for (const [region, other] of [[a, b], [b, a]]) {
      this.editors[region].root.hidden = false
      this.editors[region].draft.theirsFirst = other < region
    }
    if (this.snapshot) this.show(this.snapshot)
  }

  show(snapshot) {
    if (!this.pair) return
    this.snapshot = snapshot
    const { a, b } = this.pair
    this.apart = !reaches(snapshot.links, a, b) || !reaches(snapshot.links, b, a)
    const [state, sentence] = this.summarize(a, b)
    text(find('#note .state'), sentence)
    attribute(find('#note .state'), 'data-state', state)
    labelButton(this.button, this.apart ? 'Heal' : 'Cut apart', this.apart ? `Heal all links of ${b}`
      : `Cut apart: cut all links of ${b}, as another region would pass on what is written`)
  }

  // summarize returns a state and a sentence that compare the texts of the regions a and b, ignoring unsent edits.
  summarize(a, b) {
    const [one, other] = [a, b].map(region => this.editors[region].draft)
    const down = this.snapshot.regions.find(r => r.error && [a, b].includes(r.name))
    if (down) return ['down', `${down.name} is down.`]
    if (this.apart) return ['cut', `${a} and ${b} are cut apart, and each goes on by itself.`]
    if (one.version === undefined || other.version === undefined) return ['unknown', '']
    if (one.text === other.text) return ['same', `= ${a} and ${b} have the same text.`]
    return ['late', `≠ ${a} and ${b} differ until what was written has arrived.`]
  }
}

// reaches reports whether data gets from one region to another, if need be by a third one.
function reaches(links, from, to) {
  const reached = [from]
  for (const region of reached) {
    reached.push(...links.filter(l => l.from === region && stateOf(l) !== 'cut' && !reached.includes(l.to)).map(l => l.to))
  }
  return reached.includes(to)
}
