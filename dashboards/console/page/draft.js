// A Draft is a region's version of a text plus the local edits made since. Edits are sent one at a time, each with the
// version on which it is based, so that the region can position it despite concurrent edits.
import { add, apply, inverse, merge, moved, typed } from './edits.js'
import { difference } from './difference.js'

const maxEditChars = 10000 // older builds accept 64 KiB per edit, and a character takes up to 6 bytes of JSON
const maxSteps = 200 // the depth of the undo history
const undoGap = 1000 // ms without typing after which a new undo step begins

// normalizeNewlines converts line endings to \n, as a textarea does.
const normalizeNewlines = text => text.replace(/\r\n?/g, '\n')

export class Draft {
  // crdt/text orders concurrent insertions at the same position by region name. theirsFirst is set if the other
  // region's name sorts first, which identifies the local character when both users type the same one.
  theirsFirst = false
  text = '' // the region's text, with the edit in flight applied
  shown = '' // text with the unsent edits applied, as the textarea shows it
  edits = [] // the local edits that have not been sent
  sent = null // the edit in flight
  undoStack = [] // the inverse edits of each step, newest last
  redoStack = [] // the edits that redo the undone steps
  last = { at: 0, caret: -1 }

  get hasPendingEdits() {
    return this.sent !== null || this.edits.length > 0
  }

  // write applies local edits to the displayed text, and returns their inverse.
  write(edits) {
    const back = inverse(this.shown, edits)
    this.edits = edits.reduceRight(add, this.edits)
    this.shown = apply(this.shown, edits)
    return back
  }

  // type records the textarea's new value as a local edit. Consecutive keystrokes form one undo step.
  type(value, caret, selected, composes) {
    if (value === this.shown) return
    const edit = typed(this.shown, value, caret, selected), back = this.write([edit]), now = Date.now()
    const goesOn = (composes || now - this.last.at < undoGap) && edit.at + edit.remove === this.last.caret && this.undoStack.length
    this.undoStack.push(goesOn ? this.undoStack.pop().reduceRight(add, back) : back)
    this.undoStack = this.undoStack.slice(-maxSteps)
    this.redoStack = []
    this.last = { at: now, caret: edit.at + edit.insert.length }
  }

  // undo returns the edits that undo the last step, and redo those that do it again.
  undo = () => this.step(this.undoStack, this.redoStack)
  redo = () => this.step(this.redoStack, this.undoStack)

  step(from, to) {
    const edits = from.pop() ?? []
    if (edits.length) to.push(this.write(edits))
    this.last.caret = -1
    return edits
  }

  // next returns the request body for the next edit, if any. It returns the same body until that edit is acknowledged
  // or refused.
  next() {
    if (this.sent || !this.edits.length) return this.sent?.body
    const [first, ...others] = this.edits
    const insert = [...first.insert].slice(0, maxEditChars).join('')
    const edit = { ...first, insert }, more = insert.length - first.remove
    const at = codePointsBefore(this.raw, first.at)
    const body = { at, delete: codePointsBefore(this.raw, first.at + first.remove) - at, insert: insert.replaceAll('\0', '').toWellFormed(), seen: this.version }
    const rest = { at: first.at + insert.length, remove: 0, insert: first.insert.slice(insert.length) }
    this.edits = [rest, ...others.map(e => ({ ...e, at: e.at + more }))].filter(e => e.insert || e.remove)
    this.text = apply(this.text, [edit])
    this.sent = { edit, body }
    return body
  }

  // refuse puts the edit in flight back among the unsent edits, after the region has refused it. The text must be read
  // again before the next edit is sent.
  refuse() {
    if (!this.sent) return
    this.text = normalizeNewlines(this.raw)
    this.edits = this.edits.reduceRight(add, [this.sent.edit])
    this.sent = null
    this.version = undefined
  }

  // select returns the range of a selection after the remote edits theirs. A typing user's caret remains right after
  // the last typed character.
  select(start, end, theirs) {
    const behind = start === end && this.theirsFirst && moved(start, theirs) !== this.last.caret
    return [moved(start, theirs, behind || start < end), moved(end, theirs, behind)]
  }

  // differsFrom reports whether a text received from the region contains remote changes.
  differsFrom = text => normalizeNewlines(text) !== this.text

  // receive adopts the region's text, which includes the edit in flight. It returns the remote edits, relative to the
  // displayed text.
  receive(text, version) {
    const [mine, theirs] = merge(this.edits, difference(this.text, normalizeNewlines(text), this.theirsFirst))
    Object.assign(this, { raw: text, text: normalizeNewlines(text), version, edits: mine, sent: null, shown: apply(this.shown, theirs) })
    this.undoStack = rebaseHistory(this.undoStack, theirs)
    this.redoStack = rebaseHistory(this.redoStack, theirs)
    this.last.caret = moved(this.last.caret, theirs)
    return theirs
  }
}

// rebaseHistory transforms an undo or redo stack over the remote edits theirs. Each step applies to the text that
// results from the steps above it.
function rebaseHistory(steps, theirs) {
  return steps.reduceRight((all, step) => {
    const [mine, later] = merge(step, theirs)
    theirs = later
    return [mine, ...all]
  }, [])
}

// codePointsBefore converts a textarea position into a count of code points in the region's text raw. A textarea counts
// \r\n as one unit.
function codePointsBefore(raw, place) {
  let n = 0
  for (const [char] of raw.matchAll(/\r\n|[\s\S]/gu)) {
    if (place <= 0) break
    place -= char === '\r\n' ? 1 : char.length
    n += char === '\r\n' ? 2 : 1
  }
  return n
}
