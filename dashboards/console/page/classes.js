// For each class: how it merges, what a record of it shows, and how it is edited.
import { parse } from './api.js'
import { joinNames } from './format.js'

const json = (body, indent) => JSON.stringify(body.value, null, indent)
const value = input => ({ value: parse(input) })
const by = input => ({ by: parse(input) })
const tag = input => ({ tag: input })
const claimant = input => ({ claimant: input })
const shares = of => joinNames(Object.entries(of ?? {}).map(([region, n]) => `${n} in ${region}`))

// members shows the first 100 tags of a set, and its size if there are more. An older build sends the whole set, and no size.
function members({ tags, size = tags.length }) {
  const first = tags.slice(0, 100)
  return size > first.length ? `${size.toLocaleString('en')} tags: ${first.join(', ')}, …` : first.join(', ') || 'no tags'
}

// Each edit is [button label, op, function that builds the other members of the batch line from the input].
export const classes = {
  profile: { rule: 'the last write wins', show: json, tagged: true, input: 'Value, as JSON', filled: true, edits: [['Save', 'put', value], ['Delete', 'delete']] },
  prefs: { rule: 'the last write of each field wins', show: json, tagged: true, input: 'Fields, as JSON; null removes one', example: '{"theme":"dark"}', edits: [['Set', 'patch', value], ['Delete', 'delete']] },
  counter: { rule: 'all increments count', show: a => a.exact ?? json(a), input: 'By', example: '1', edits: [['Add', 'incr', by], ['Subtract', 'decr', by], ['Delete', 'delete']] },
  tags: { rule: 'an add wins over a removal', show: members, input: 'Tag', edits: [['Add', 'add', tag], ['Remove', 'remove', tag], ['Delete', 'delete']] },
  text: { rule: 'all edits are kept', show: a => a.text || 'no text', input: 'Text', edits: [['Append', 'splice', input => ({ insert: input })], ['Delete', 'delete']] },
  handle: { rule: 'the first claim to reach the leader wins', show: a => `held by ${a.claimant}`, input: 'Claimant', example: 'user:1', edits: [['Claim', 'put', claimant], ['Release', 'delete', claimant]] },
  stock: {
    rule: 'each region sells its share', input: 'Units', example: '1', edits: [['Add', 'add', by], ['Take', 'take', by]],
    show: a => [`${a.left} left`, shares(a.shares), a.frozen && `frozen: ${shares(a.frozen_in)}`].filter(Boolean).join('; '),
  },
}

// shown returns the text to display for a region's reply to a read.
export function shown(kind, { status, answer: body }, indent) {
  if (status === 200) return classes[kind].show(body, indent)
  return status === 404 ? 'nothing' : body.detail
}
