// A text as a region has it, with what was typed since: that is sent edit by edit, each for the version that it was typed in,
// so that the region knows its place whatever others did.
import { add, apply, inverse, merge, moved, typed } from './edits.js'
import { difference } from './difference.js'

const mostLetters = 10000 // in an edit: older builds take 64 KiB, and a letter has up to 6 bytes
const mostSteps = 200 // that can be undone
const pause = 1000 // ms after which typing is another step

// ends has line ends as a textarea has them.
const ends = text => text.replace(/\r\n?/g, '\n')

export class Draft {
  // Where two regions type at the same place, the text of the one with the lower name comes first: that is the rule of
  // crdt/text. By it the page knows whose letter is whose if both type the same one.
  theirsFirst = false
  text = '' // of the region, and with the edit that is under way
  shown = '' // text with edits
  edits = [] // typed and not sent
  sent = null // the edit under way
  past = [] // what undoes each step, the last one last
  future = [] // what was undone
  last = { at: 0, caret: -1 }

  get waits() {
    return this.sent !== null || this.edits.length > 0
  }

  // write takes up edits of what is shown, and returns those that undo them.
  write(edits) {
    const back = inverse(this.shown, edits)
    this.edits = edits.reduceRight(add, this.edits)
    this.shown = apply(this.shown, edits)
    return back
  }

  // type takes up what a textarea has now. Letters typed one after the other are one step to undo.
  type(value, caret, selected, composes) {
    if (value === this.shown) return
    const edit = typed(this.shown, value, caret, selected), back = this.write([edit]), now = Date.now()
    const goesOn = (composes || now - this.last.at < pause) && edit.at + edit.remove === this.last.caret && this.past.length
    this.past.push(goesOn ? this.past.pop().reduceRight(add, back) : back)
    this.past = this.past.slice(-mostSteps)
    this.future = []
    this.last = { at: now, caret: edit.at + edit.insert.length }
  }

  // undo returns the edits that undo the last step, and redo those that do it again.
  undo = () => this.step(this.past, this.future)
  redo = () => this.step(this.future, this.past)

  step(from, to) {
    const edits = from.pop() ?? []
    if (edits.length) to.push(this.write(edits))
    this.last.caret = -1
    return edits
  }

  // next is the body of the request for the next edit, if there is one. It is the same until that is settled.
  next() {
    if (this.sent || !this.edits.length) return this.sent?.body
    const [first, ...others] = this.edits
    const insert = [...first.insert].slice(0, mostLetters).join('')
    const edit = { ...first, insert }, more = insert.length - first.remove
    const at = letters(this.raw, first.at)
    const body = { at, delete: letters(this.raw, first.at + first.remove) - at, insert: insert.replaceAll('\0', '').toWellFormed(), seen: this.version }
    const rest = { at: first.at + insert.length, remove: 0, insert: first.insert.slice(insert.length) }
    this.edits = [rest, ...others.map(e => ({ ...e, at: e.at + more }))].filter(e => e.insert || e.remove)
    this.text = apply(this.text, [edit])
    this.sent = { edit, body }
    return body
  }

  // refuse takes back the edit under way, which the region has not made. The text must be read again before the next one.
  refuse() {
    if (!this.sent) return
    this.text = ends(this.raw)
    this.edits = this.edits.reduceRight(add, [this.sent.edit])
    this.sent = null
    this.version = undefined
  }

  // select is where a selection is after edits by others that were received. Who types goes on behind his last letter.
  select(start, end, theirs) {
    const behind = start === end && this.theirsFirst && moved(start, theirs) !== this.last.caret
    return [moved(start, theirs, behind || start < end), moved(end, theirs, behind)]
  }

  // brings reports whether a text of the region has news.
  brings = text => ends(text) !== this.text

  // receive takes up the text of the region, which has the edit under way, and returns the edits of others to what is shown.
  receive(text, version) {
    const [mine, theirs] = merge(this.edits, difference(this.text, ends(text), this.theirsFirst))
    Object.assign(this, { raw: text, text: ends(text), version, edits: mine, sent: null, shown: apply(this.shown, theirs) })
    this.past = follow(this.past, theirs)
    this.future = follow(this.future, theirs)
    this.last.caret = moved(this.last.caret, theirs)
    return theirs
  }
}

// follow has the steps of a history, of which each is for the text after the later ones, know of edits by others.
function follow(steps, theirs) {
  return steps.reduceRight((all, step) => {
    const [mine, later] = merge(step, theirs)
    theirs = later
    return [mine, ...all]
  }, [])
}

// letters is how many code points the region's text has before a place in a textarea, where \r\n is one unit.
function letters(raw, place) {
  let n = 0
  for (const [letter] of raw.matchAll(/\r\n|[\s\S]/gu)) {
    if (place <= 0) break
    place -= letter === '\r\n' ? 1 : letter.length
    n += letter === '\r\n' ? 2 : 1
  }
  return n
}
