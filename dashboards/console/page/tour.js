// The tour: it runs the steps of story.js one by one, and shows what each promises beside what it has just seen.
import { attribute, runAction, element, find, text } from './dom.js'
import { Story } from './story.js'

export class Tour {
  // open is a callback that displays a record.
  constructor(world, open) {
    this.world = world
    this.open = open
    this.next = find('#tour-next')
    this.end = find('#tour-end')
    this.said = find('#tour .said')
    this.next.addEventListener('click', () => this.runExclusive(this.next, () => this.step()))
    this.end.addEventListener('click', () => this.runExclusive(this.end, () => this.story.end().then(() => this.begin())))
    find('#tour').hidden = false
    find('main').classList.add('toured')
    this.begin()
  }

  begin() {
    this.story = new Story(this.world, () => this.snapshot, this.open)
    this.steps = this.story.steps()
    this.done = 0
    this.items = this.steps.map(item)
    find('#tour ol').replaceChildren(...this.items.map(i => i.root))
    this.unfold(0)
    this.updateButtons()
    this.end.hidden = true
  }

  // runExclusive runs a button's action, unless an action of the tour is already running.
  async runExclusive(button, action) {
    if (this.runs) return
    this.runs = true
    await runAction(button, this.said, action)
    this.runs = false
  }

  async step() {
    const step = this.steps[this.done], item = this.items[this.done]
    this.unfold(this.done)
    this.end.hidden = false
    text(this.said, '')
    mark(item, 'running', 'Under way …')
    try {
      const { kept, saw, evidence = [] } = await step.run()
      mark(item, kept ? 'kept' : 'broken', saw)
      item.evidence.replaceChildren(...evidence)
    } catch (error) {
      mark(item, 'ahead', 'The step did not finish.')
      throw error
    }
    this.done++
    this.updateButtons()
    if (this.next.hidden) this.end.focus({ preventScroll: true })
  }

  unfold(n) {
    this.items.forEach((item, i) => { item.details.open = i === n })
  }

  updateButtons() {
    this.next.hidden = this.done === this.steps.length
    text(this.next, this.steps[this.done]?.action ?? '')
  }

  show(snapshot) {
    this.snapshot = snapshot
  }
}

const verdicts = { ahead: '', running: '', kept: '✓ kept', broken: '✕ not seen' }

function item({ title, promise }) {
  const verdict = element('span', { class: 'verdict' }), saw = element('p', { role: 'status' }, 'Not run yet.'), evidence = element('div', { class: 'evidence' })
  const side = (name, sentence) => element('div', {}, element('h3', {}, name), sentence)
  const details = element('details', {}, element('summary', {}, element('span', {}, title), verdict),
    element('div', { class: 'sides' }, side('Promised', element('p', {}, promise)), side('Just now', saw)), evidence)
  return { root: element('li', { 'data-state': 'ahead' }, details), details, verdict, saw, evidence }
}

function mark(item, state, sentence) {
  attribute(item.root, 'data-state', state)
  text(item.verdict, verdicts[state])
  text(item.saw, sentence)
}
