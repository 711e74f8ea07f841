// A textarea with the note as one region has it. What is typed is sent at once. What others write is asked for twice a second, and
// only while the textarea is on the screen: a page that is hidden asks nothing.
import { attribute, element, text } from './dom.js'
import { Draft } from './draft.js'

const every = 500 // ms between two questions
const patience = 15000 // ms for an answer

const name = () => crypto.getRandomValues(new Uint32Array(4)).join('-')

export class Editor {
  constructor(region, number) {
    this.region = region
    this.draft = new Draft()
    this.area = element('textarea', { id: `note-${region}`, rows: 8, 'aria-describedby': `note-${region}-trouble` })
    this.trouble = element('p', { id: `note-${region}-trouble`, class: 'trouble', role: 'status' })
    this.root = element('div', { class: `editor c${number}` },
      element('label', { for: this.area.id }, region, element('small', {}, ' type here')), this.area, this.trouble)
    this.good = true
    this.listen()
    new IntersectionObserver(seen => { this.near = seen.at(-1).isIntersecting }).observe(this.root)
    this.run()
  }

  listen() {
    this.area.addEventListener('beforeinput', event => {
      if (event.inputType === 'historyUndo') this.again(event, this.draft.undo)
      else if (event.inputType === 'historyRedo') this.again(event, this.draft.redo)
      else this.selected = this.area.selectionStart
    })
    this.area.addEventListener('input', event => {
      this.take(event.isComposing && this.composes)
      this.composes = event.isComposing
    })
    this.area.addEventListener('keydown', event => {
      const key = event.key.toLowerCase()
      if (event.isComposing || event.altKey || !(event.ctrlKey || event.metaKey)) return
      if (key === 'z') this.again(event, event.shiftKey ? this.draft.redo : this.draft.undo)
      if (key === 'y') this.again(event, this.draft.redo)
    })
    this.area.addEventListener('compositionstart', () => {
      this.composes = false
      this.composed = new Promise(done => this.area.addEventListener('compositionend', done, { once: true }))
    })
  }

  // take takes up what was typed. A word that is being composed is one step to undo.
  take(composes) {
    this.draft.type(this.area.value, this.area.selectionEnd, this.selected, composes)
    this.selected = undefined
    this.wake?.()
  }

  // again undoes or repeats a step. The browser's own way is broken once a script has changed the text: it repeats letters.
  again(event, step) {
    event.preventDefault()
    const edits = step()
    if (!edits.length) return
    const behind = edits.at(-1).at + edits.at(-1).remove
    this.area.value = this.draft.shown
    this.area.setSelectionRange(...Array(2).fill(behind + edits.reduce((n, e) => n + e.insert.length - e.remove, 0)))
    this.wake?.()
  }

  // show has the textarea show what others did, and leaves the selection at its letters.
  show(theirs) {
    if (!theirs.length) return
    const { selectionStart, selectionEnd, selectionDirection, scrollTop } = this.area
    this.area.value = this.draft.shown
    this.area.setSelectionRange(...this.draft.select(selectionStart, selectionEnd, theirs), selectionDirection)
    this.area.scrollTop = scrollTop
  }

  async run() {
    for (;;) {
      const seen = this.near && !document.hidden
      if (seen || this.good && this.draft.waits) this.good = await this.talk()
      await new Promise(done => {
        this.wake = this.good ? done : null
        setTimeout(done, this.good && this.draft.waits ? 0 : every)
      })
    }
  }

  // talk sends the next edit, or asks what is new. It reports whether the region did as asked.
  async talk() {
    try {
      const known = this.draft.version !== undefined, edit = known ? this.draft.next() : undefined
      const response = await this.ask(edit)
      const answer = await response.json()
      if (response.status >= 400 && response.status < 500) this.draft.refuse()
      if (answer.text !== undefined) await this.receive(answer, known && !edit)
      if (answer.text === undefined) this.tell(answer.detail.replace(/\. .*/s, '.'))
      else if (edit || !this.draft.waits) this.tell('') // or else the edit that was refused is still to be made
    } catch (error) {
      this.tell(`The console's router does not answer (${error.message}).`)
    }
    return !this.trouble.textContent
  }

  // ask repeats an edit under the same name until it is answered, so that it is made once.
  ask(edit) {
    if (edit && edit !== this.named?.edit) this.named = { edit, name: name() }
    return fetch(`${location.origin}/console/note/${encodeURIComponent(this.region)}`, {
      signal: AbortSignal.timeout(patience),
      ...edit && { method: 'POST', headers: { 'Content-Type': 'application/json', 'Idempotency-Key': this.named.name }, body: JSON.stringify(edit) },
    })
  }

  // receive waits for the end of a composition, which a change of the textarea would break off. News are left for later if
  // something was typed meanwhile: the region knows best where that goes.
  async receive(answer, news) {
    if (this.draft.brings(answer.text)) await this.composed
    this.take()
    if (news && this.draft.waits) return
    this.show(this.draft.receive(answer.text, answer.version_vector))
  }

  tell(trouble) {
    text(this.trouble, trouble && `${trouble} ${this.draft.waits ? 'What you typed is kept, and sent when it can be.' : ''}`)
    attribute(this.root, 'data-state', trouble ? 'bad' : 'good')
  }
}
