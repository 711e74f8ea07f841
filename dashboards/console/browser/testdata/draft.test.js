// The rules by which the console's note keeps what was typed, without a browser. note_test.go runs them beside the page's modules.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { difference } from './difference.js'
import { Draft } from './draft.js'
import { add, apply, inverse, merge, moved, typed } from './edits.js'

// random repeats the same numbers below n in each run.
let seed = 1
const random = n => (seed = seed * 48271 % 2147483647) % n
const words = n => Array.from({ length: random(n) }, () => ['a', 'b', ' ', '\n', '😀', '😁'][random(6)]).join('')

// change is some edits of a text, one after the other, as a list.
function change(text) {
  let edits = []
  for (let i = random(4); i >= 0; i--) {
    const chars = [...apply(text, edits)], at = random(chars.length + 1)
    const edit = { at: chars.slice(0, at).join('').length, remove: chars.slice(at, at + random(4)).join('').length, insert: words(4) }
    const whole = apply(apply(text, edits), [edit])
    edits = add(edits, edit)
    assert.equal(apply(text, edits), whole)
  }
  return edits
}

test('edits are followed, merged, undone and found again', () => {
  for (let i = 0; i < 20000; i++) {
    const text = words(12), mine = change(text), theirs = change(text)
    const [later, earlier] = merge(mine, theirs)
    const both = apply(apply(text, theirs), later)
    assert.equal(apply(apply(text, mine), earlier), both)
    assert.equal(apply(apply(text, mine), inverse(text, mine)), text)
    for (const left of [true, false]) assert.equal(apply(text, difference(text, both, left)), both)
  }
})

test('a difference is no larger than it must be', () => {
  assert.deepEqual(difference('one two three', 'one, two three!'), [{ at: 3, remove: 0, insert: ',' }, { at: 13, remove: 0, insert: '!' }])
  assert.deepEqual(difference('a😀b', 'a😁b'), [{ at: 1, remove: 2, insert: '😁' }])
  assert.deepEqual(difference('hel', 'help hel', true), [{ at: 0, remove: 0, insert: 'help ' }])
  assert.deepEqual(difference('hel', 'hel hell', false), [{ at: 3, remove: 0, insert: ' hell' }])
  assert.deepEqual(difference('a hel', 'Dear a hel!', true), [{ at: 0, remove: 0, insert: 'Dear ' }, { at: 5, remove: 0, insert: '!' }])
  const long = 'x'.repeat(5000), other = 'y'.repeat(5000)
  assert.deepEqual(difference(`a${long}b`, `a${other}b`), [{ at: 1, remove: 5000, insert: other }])
})

test('what is typed is where the caret is', () => {
  assert.deepEqual(typed('aaaa', 'aaaaa', 2), { at: 1, remove: 0, insert: 'a' })
  assert.deepEqual(typed('aaaa', 'aaa', 2), { at: 2, remove: 1, insert: '' })
  assert.deepEqual(typed('old world', 'old w', 5, 4), { at: 4, remove: 5, insert: 'w' })
  assert.deepEqual(typed('😀', '😁', 2), { at: 0, remove: 2, insert: '😁' })
})

test('a caret stays at its characters', () => {
  const edits = [{ at: 2, remove: 3, insert: 'x' }, { at: 8, remove: 0, insert: 'yy' }]
  assert.deepEqual([1, 2, 4, 5, 8, 9].map(place => moved(place, edits)), [1, 2, 2, 3, 6, 9])
})

test('characters typed while an edit is under way are sent next, and others stay whole', () => {
  const draft = new Draft()
  draft.receive('a\r\n😀', 'us=1')
  draft.type('a\n😀hel', 7)
  assert.deepEqual(draft.next(), { at: 4, delete: 0, insert: 'hel', seen: 'us=1' })
  draft.type('a\n😀hello', 9)
  assert.equal(draft.next().insert, 'hel')
  assert.deepEqual(draft.receive('Dear a\r\n😀hel, world', 'eu=1,us=2'), [{ at: 0, remove: 0, insert: 'Dear ' }, { at: 9, remove: 0, insert: ', world' }])
  assert.equal(draft.shown, 'Dear a\n😀hello, world')
  assert.deepEqual(draft.next(), { at: 12, delete: 0, insert: 'lo', seen: 'eu=1,us=2' })
})

test('two people begin with the same character, and each goes on behind his own', () => {
  for (const theirsFirst of [true, false]) {
    const draft = Object.assign(new Draft(), { theirsFirst })
    draft.receive('()', 'us=1')
    draft.type('(t)', 2)
    draft.next()
    const theirs = draft.receive('(tt)', 'eu=1,us=2')
    assert.deepEqual(draft.select(2, 2, theirs), theirsFirst ? [3, 3] : [2, 2])
  }
})

test('an edit that is refused is made again of the current text', () => {
  const draft = new Draft()
  draft.receive('one two', 'us=1')
  draft.type('one', 3)
  draft.next()
  draft.type('one!', 4)
  draft.refuse()
  draft.receive('zero one two', 'us=9')
  assert.equal(draft.shown, 'zero one!')
  assert.deepEqual(draft.next(), { at: 8, delete: 4, insert: '!', seen: 'us=9' })
})

test('a long text is sent in parts', () => {
  const draft = new Draft(), text = '😀'.repeat(25000)
  draft.receive('', '')
  draft.type(text, text.length)
  let region = ''
  for (let n = 1; draft.hasPendingEdits; n++) {
    const body = draft.next()
    assert.ok(new TextEncoder().encode(JSON.stringify(body)).length < 64 << 10)
    region = [...region].toSpliced(body.at, body.delete, body.insert).join('')
    draft.receive(region, `us=${n}`)
  }
  assert.equal(region, text)
})

test('undo takes back what one has typed, and nothing of others', () => {
  const draft = new Draft()
  draft.receive('note: ', 'us=1')
  for (const text of ['note: a', 'note: ab']) draft.type(text, text.length)
  draft.next()
  draft.receive('A note: ab, too', 'us=2')
  draft.undo()
  assert.equal(draft.shown, 'A note: , too')
  draft.redo()
  assert.equal(draft.shown, 'A note: ab, too')
})
