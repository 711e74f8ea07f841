// Computes the edits that other users made to a text, by diffing two versions.

// maxDistance limits the edit distance that is searched. Beyond it, everything between the first and the last
// difference counts as replaced.
const maxDistance = 2000

// difference returns a minimal list of edits that turn the text a into b. Where an edit's position is ambiguous, as
// when "t" becomes "tt", it takes the leftmost position if left is set, and otherwise the rightmost.
export function difference(a, b, left) {
  if (a === b) return []
  const from = [...a], to = [...b]
  let head = 0, tail = 0
  while (head < from.length && head < to.length && from[head] === to[head]) head++
  while (tail < from.length - head && tail < to.length - head && from.at(-1 - tail) === to.at(-1 - tail)) tail++
  const old = from.slice(head, from.length - tail), now = to.slice(head, to.length - tail)
  const edits = myersDiff(old, now) ?? [{ at: 0, remove: old.length, insert: now }]
  const settled = edits.map(e => ({ ...e, at: head + e.at }))
  return toUTF16Offsets(from, left ? toLeft(from, toRight(from, settled)) : toRight(from, toLeft(from, settled)))
}

// myersDiff is the diff algorithm of Myers (1986). rows[d] holds the furthest point on each diagonal after d insertions
// and removals. It returns null if the distance exceeds maxDistance.
function myersDiff(a, b) {
  const rows = []
  for (let d = 0; d <= maxDistance; d++) {
    const row = new Int32Array(2 * d + 1), last = rows[d - 1]
    rows.push(row)
    for (let k = -d; k <= d; k += 2) {
      let x = d && (inserts(last, d, k) ? last[k + d] : last[k + d - 2] + 1)
      while (x < a.length && x - k < b.length && a[x] === b[x - k]) x++
      row[k + d] = x
      if (x >= a.length && x - k >= b.length) return backtrack(rows, b, k)
    }
  }
  return null
}

// inserts reports whether diagonal k is best reached by an insertion. Diagonal k of the row before is last[k + d - 1].
const inserts = (last, d, k) => k === -d || (k !== d && last[k + d - 2] < last[k + d])

// backtrack reconstructs the edits from rows, starting at the end, and merges adjacent edits.
function backtrack(rows, b, k) {
  const edits = []
  for (let d = rows.length - 1; d > 0; d--) {
    const last = rows[d - 1], insert = inserts(last, d, k)
    const at = insert ? last[k + d] : last[k + d - 2]
    k += insert ? 1 : -1
    const next = edits[0], char = insert ? [b[at - k]] : []
    if (next?.at === at + !insert) Object.assign(next, { at, remove: next.remove + !insert, insert: [...char, ...next.insert] })
    else edits.unshift({ at, remove: +!insert, insert: char })
  }
  return edits
}

// toLeft shifts each edit as far left as possible without changing the resulting text, and merges edits that become
// adjacent.
function toLeft(chars, edits) {
  const out = [], end = () => out.length ? out.at(-1).at + out.at(-1).remove : 0
  for (let e of edits) {
    e = move(e, maxShift(chars, e, end()))
    while (out.length && e.at === end()) {
      const last = out.pop()
      e = { at: last.at, remove: last.remove + e.remove, insert: [...last.insert, ...e.insert] }
      e = move(e, maxShift(chars, e, end()))
    }
    out.push(e)
  }
  return out
}

// toRight is the mirror image of toLeft.
function toRight(chars, edits) {
  const mirror = list => list.map(e => ({ at: chars.length - e.at - e.remove, remove: e.remove, insert: e.insert.toReversed() })).reverse()
  return mirror(toLeft(chars.toReversed(), mirror(edits)))
}

// maxShift returns how far an insertion or a removal can move left without changing the resulting text or passing the
// position down.
function maxShift(chars, { at, remove, insert }, down) {
  if (remove && insert.length) return 0
  let by = 0
  while (at - by > down && chars[at - by - 1] === (remove ? chars[at + remove - by - 1] : insert.at(-1 - by % insert.length))) by++
  return by
}

function move(e, by) {
  const turn = e.insert.length - by % e.insert.length
  return { ...e, at: e.at - by, insert: [...e.insert.slice(turn), ...e.insert.slice(0, turn)] }
}

// toUTF16Offsets converts the positions of edits from code points to the UTF-16 code units that a textarea uses.
function toUTF16Offsets(chars, edits) {
  let i = 0, units = 0
  const upTo = place => {
    while (i < place) units += chars[i++].length
    return units
  }
  return edits.map(e => {
    const at = upTo(e.at)
    return { at, remove: upTo(e.at + e.remove) - at, insert: e.insert.join('') }
  })
}
