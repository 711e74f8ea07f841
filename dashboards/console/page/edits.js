// An edit of a text is {at, remove, insert}, counted in UTF-16 code units as in a textarea. The edits of a list refer
// to the same base text, are sorted by position, and are not adjacent.

export const apply = (text, edits) => edits.reduceRight((t, e) => t.slice(0, e.at) + e.insert + t.slice(e.at + e.remove), text)

// inverse returns the edits that undo applying edits to text.
export function inverse(text, edits) {
  let longer = 0
  return edits.map(e => {
    const back = { at: e.at + longer, remove: e.insert.length, insert: text.slice(e.at, e.at + e.remove) }
    longer += e.insert.length - e.remove
    return back
  })
}

// typed returns the edit that turned before into after, given that it ends at caret. A selection that began at selected
// counts as replaced entirely, even if the new text starts the same, because another user may concurrently remove the
// old characters.
export function typed(before, after, caret, selected = Infinity) {
  const shorter = Math.min(before.length, after.length)
  let tail = 0
  while (tail < Math.min(shorter, after.length - caret) && before.at(-1 - tail) === after.at(-1 - tail)) tail++
  if (/^[\uDC00-\uDFFF]/.test(after.slice(after.length - tail))) tail-- // do not split a surrogate pair
  let head = 0
  while (head < Math.min(shorter - tail, selected) && before[head] === after[head]) head++
  if (/[\uD800-\uDBFF]$/.test(after.slice(0, head))) head--
  return { at: head, remove: before.length - head - tail, insert: after.slice(head, after.length - tail) }
}

// add composes a list of edits with one more edit, whose position refers to the text after the list is applied.
export function add(edits, { at, remove, insert }) {
  const before = [], after = [], end = at + remove
  let longer = 0, from = null, to = null
  for (const e of edits) {
    const start = e.at + longer, stop = start + e.insert.length
    if (after.length || start > end) {
      after.push(e)
      continue
    }
    longer += e.insert.length - e.remove
    if (stop < at) {
      before.push(e)
      continue
    }
    from ??= Math.min(e.at, e.at + at - start)
    to = Math.max(stop, end) - longer
    insert = e.insert.slice(0, Math.max(0, at - start)) + insert + e.insert.slice(Math.max(0, end - start))
  }
  from ??= at - longer
  to ??= end - longer
  return [...before, { at: from, remove: to - from, insert }, ...after].filter(e => e.remove || e.insert)
}

// merge transforms two concurrent lists of edits (operational transformation). It returns mine rebased on theirs, and
// theirs rebased on mine. At the same position the local insertion comes first, because it continues the preceding
// characters.
export function merge(mine, theirs) {
  const places = [...new Set([...mine, ...theirs].flatMap(e => [e.at, e.at + e.remove]))].sort((a, b) => a - b)
  const out = [[], []], longer = [0, 0] // the change in length so far, by mine and by theirs
  places.forEach((place, i) => {
    const length = (places[i + 1] ?? place) - place
    const inserts = [mine, theirs].map(list => list.find(e => e.at === place)?.insert ?? '')
    const removes = [mine, theirs].map(list => list.some(e => e.at <= place && place < e.at + e.remove))
    push(out[0], place + longer[1], 0, inserts[0])
    longer[0] += inserts[0].length
    push(out[1], place + longer[0], 0, inserts[1])
    longer[1] += inserts[1].length
    if (removes[0] && !removes[1]) push(out[0], place + longer[1], length, '')
    if (removes[1] && !removes[0]) push(out[1], place + longer[0], length, '')
    for (const side of [0, 1]) if (removes[side]) longer[side] -= length
  })
  return out
}

function push(edits, at, remove, insert) {
  const last = edits.at(-1)
  if (!remove && !insert) return
  if (last && last.at + last.remove === at) {
    last.remove += remove
    last.insert += insert
  } else edits.push({ at, remove, insert })
}

// moved maps a position through edits. If text is inserted exactly there, the result lies after that text if behind is
// set, and otherwise before it.
export function moved(place, edits, behind = false) {
  let longer = 0
  for (const e of edits) {
    if (place < e.at || place === e.at && !behind) break
    longer += place < e.at + e.remove ? e.at - place : e.insert.length - e.remove
  }
  return place + longer
}
