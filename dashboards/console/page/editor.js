// A textarea that edits one region's copy of the note. Local edits are sent at once. Remote edits are polled twice a
// second, but only while the textarea is visible.
import { attribute, element, text } from './dom.js'
import { Draft } from './draft.js'

const pollInterval = 500 // ms between polls
const timeout = 15000 // ms to wait for a response

const newIdempotencyKey = () => crypto.getRandomValues(new Uint32Array(4)).join('-')

export class Editor {
  constructor(region, number) {
    this.region = region
    this.draft = new Draft()
    this.area = element('textarea', { id: `note-${region}`, rows: 8, 'aria-describedby': `note-${region}-trouble` })
    this.trouble = element('p', { id: `note-${region}-trouble`, class: 'trouble', role: 'status' })
    this.root = element('div', { class: `editor c${number}` },
      element('label', { for: this.area.id }, region, element('small', {}, ' type here')), this.area, this.trouble)
    this.healthy = true
    this.listen()
    new IntersectionObserver(seen => { this.onScreen = seen.at(-1).isIntersecting }).observe(this.root)
    this.run()
  }

  listen() {
    this.area.addEventListener('beforeinput', event => {
      if (event.inputType === 'historyUndo') this.applyHistory(event, this.draft.undo)
      else if (event.inputType === 'historyRedo') this.applyHistory(event, this.draft.redo)
      else this.selected = this.area.selectionStart
    })
    this.area.addEventListener('input', event => {
      this.readInput(event.isComposing && this.composes)
      this.composes = event.isComposing
    })
    this.area.addEventListener('keydown', event => {
      const key = event.key.toLowerCase()
      if (event.isComposing || event.altKey || !(event.ctrlKey || event.metaKey)) return
      if (key === 'z') this.applyHistory(event, event.shiftKey ? this.draft.redo : this.draft.undo)
      if (key === 'y') this.applyHistory(event, this.draft.redo)
    })
    this.area.addEventListener('compositionstart', () => {
      this.composes = false
      this.composed = new Promise(done => this.area.addEventListener('compositionend', done, { once: true }))
    })
  }

  // readInput records the textarea's content in the draft. An IME composition forms one undo step.
  readInput(composes) {
    this.draft.type(this.area.value, this.area.selectionEnd, this.selected, composes)
    this.selected = undefined
    this.wake?.()
  }

  // applyHistory performs an undo or redo step. The browser's own history duplicates characters once a script has
  // changed the text.
  applyHistory(event, step) {
    event.preventDefault()
    const edits = step()
    if (!edits.length) return
    const behind = edits.at(-1).at + edits.at(-1).remove
    this.area.value = this.draft.shown
    this.area.setSelectionRange(...Array(2).fill(behind + edits.reduce((n, e) => n + e.insert.length - e.remove, 0)))
    this.wake?.()
  }

  // show displays the remote edits theirs, and keeps the same characters selected.
  show(theirs) {
    if (!theirs.length) return
    const { selectionStart, selectionEnd, selectionDirection, scrollTop } = this.area
    this.area.value = this.draft.shown
    this.area.setSelectionRange(...this.draft.select(selectionStart, selectionEnd, theirs), selectionDirection)
    this.area.scrollTop = scrollTop
  }

  async run() {
    for (;;) {
      const seen = this.onScreen && !document.hidden
      if (seen || this.healthy && this.draft.hasPendingEdits) this.healthy = await this.sync()
      await new Promise(done => {
        this.wake = this.healthy ? done : null
        setTimeout(done, this.healthy && this.draft.hasPendingEdits ? 0 : pollInterval)
      })
    }
  }

  // sync sends the next edit, or polls for remote edits if there is none. It reports whether the request succeeded.
  async sync() {
    try {
      const known = this.draft.version !== undefined, edit = known ? this.draft.next() : undefined
      const response = await this.send(edit)
      const body = await response.json()
      if (response.status >= 400 && response.status < 500) this.draft.refuse()
      if (body.text !== undefined) await this.receive(body, known && !edit)
      if (body.text === undefined) this.showError(body.detail.replace(/\. .*/s, '.'))
      else if (edit || !this.draft.hasPendingEdits) this.showError('') // keep the error while a refused edit is pending
    } catch (error) {
      this.showError(`The console's router does not respond (${error.message}).`)
    }
    return !this.trouble.textContent
  }

  // send sends edit, or a read if edit is undefined. Retries of an edit reuse its idempotency key, so that it is
  // applied once.
  send(edit) {
    if (edit && edit !== this.named?.edit) this.named = { edit, name: newIdempotencyKey() }
    return fetch(`${location.origin}/console/note/${encodeURIComponent(this.region)}`, {
      signal: AbortSignal.timeout(timeout),
      ...edit && { method: 'POST', headers: { 'Content-Type': 'application/json', 'Idempotency-Key': this.named.name }, body: JSON.stringify(edit) },
    })
  }

  // receive shows the region's text. It first waits for any IME composition, which changing the textarea would abort.
  // The result of a poll is dropped if local edits are pending, because the region merges those more accurately.
  async receive(body, polled) {
    if (this.draft.differsFrom(body.text)) await this.composed
    this.readInput()
    if (polled && this.draft.hasPendingEdits) return
    this.show(this.draft.receive(body.text, body.version_vector))
  }

  showError(trouble) {
    text(this.trouble, trouble && `${trouble} ${this.draft.hasPendingEdits ? 'What you typed is kept, and sent when it can be.' : ''}`)
    attribute(this.root, 'data-state', trouble ? 'bad' : 'good')
  }
}
