// The world map: a marker for each region, and a curve for each direction of replication.
import { svg, text, attribute, find, colour } from './dom.js'
import { seconds, milliseconds, rate, lag } from './format.js'

const places = { us: [-77, 38], eu: [8.7, 50], ap: [103.8, 1.3] } // longitude, latitude

// project converts geographic coordinates to SVG coordinates. charts/land.js uses the same projection.
const project = ([longitude, latitude]) => [(longitude + 130) * 3.5, (66 - latitude) * 4.2]

// place returns the position of a region on the map. Regions without known coordinates are placed on an ellipse.
function place(name, i, n) {
  if (places[name]) return project(places[name])
  const angle = 2 * Math.PI * i / n
  return [500 - 330 * Math.cos(angle), 220 - 150 * Math.sin(angle)]
}

export class Picture {
  constructor(world) {
    const at = Object.fromEntries(world.regions.map((r, i) => [r, place(r, i, world.regions.length)]))
    const root = find('#map')
    root.append(svg('use', { href: '/console/dist/land.svg#land', class: 'land' }))
    this.ways = {}
    this.nodes = {}
    const centre = [0, 1].map(i => world.regions.reduce((sum, r) => sum + at[r][i], 0) / world.regions.length)
    this.distances = world.pairs.map(({ a, b }) => {
      const bend = outwards(at[a], at[b], centre), [x, y] = middle(at[a], at[b], bend)
      this.draw(root, at, a, b, bend)
      this.draw(root, at, b, a, -bend)
      return { a, b, label: root.appendChild(svg('text', { class: 'distance', x, y: y + 5 })) }
    })
    for (const r of world.regions) this.node(root, r, at[r], colour(world, r), centre)
  }

  // draw draws the link from one region to another, offset to the left so that the two directions do not overlap.
  draw(root, at, from, to, bend) {
    const bow = bend + 19
    const [cx, cy] = middle(at[from], at[to], 2 * bow)
    const [lx, ly] = middle(at[from], at[to], bow + 23)
    const path = `M${at[from]} Q${cx},${cy} ${at[to]}`
    const group = svg('g', { class: 'way', 'data-way': `${from}>${to}` })
    const label = svg('text', { class: 'lag', x: lx, y: ly + 5 })
    const [mx, my] = middle(at[from], at[to], bow)
    if (Math.abs(lx - mx) > 9) label.style.textAnchor = lx > mx ? 'start' : 'end' // put the label beside a steep curve
    group.append(svg('path', { d: path, class: 'rail' }), svg('path', { d: path, class: 'flow' }),
      svg('path', { class: 'cross', d: `M${mx - 7},${my - 7} l14,14 m0,-14 l-14,14` }), label)
    root.append(group)
    this.ways[`${from}>${to}`] = { group, label }
  }

  // node draws a region, with its caption facing away from the links.
  node(root, name, [x, y], number, [cx, cy]) {
    const under = svg('text', { x: x + Math.round((x - cx) / 10), y: y < cy ? y - 38 : y + 50, class: 'under' })
    const group = svg('g', { class: `node c${number}` }, svg('circle', { cx: x, cy: y, r: 27, class: 'ring' }),
      svg('circle', { cx: x, cy: y, r: 21, class: 'disc' }), svg('text', { x, y: y + 6, class: 'name' }, name), under)
    root.append(group)
    this.nodes[name] = { group, under }
  }

  show(snapshot) {
    for (const l of snapshot.links) {
      const way = this.ways[`${l.from}>${l.to}`]
      attribute(way.group, 'data-state', stateOf(l))
      text(way.label, label(l))
    }
    for (const p of this.distances) {
      const ways = snapshot.links.filter(l => [p.a, p.b].includes(l.from) && [p.a, p.b].includes(l.to))
      text(p.label, ways.some(l => stateOf(l) === 'cut') ? '' : milliseconds(ways[0].rtt_seconds))
    }
    for (const r of snapshot.regions) {
      const node = this.nodes[r.name]
      attribute(node.group, 'data-state', r.error ? 'silent' : r.ready ? 'ready' : 'waiting')
      text(node.under, r.error ? '✕ unreachable' : r.ready ? `${rate(r.writes.per_second)} writes/s` : '… not ready')
    }
  }
}

// label returns the text for a link's lag, or '' if the lag is negligible.
function label(link) {
  if (link.lag_seconds == null || link.state === 'down') return ''
  if (link.silent) return `no contact for ${seconds(link.lag_seconds)}`
  if (link.relayed) return `by ${link.via}, ${lag(link.lag_seconds)} behind`
  return link.lag_seconds < 1 && stateOf(link) !== 'cut' ? '' : `${lag(link.lag_seconds)} behind`
}

// stateOf returns a link's display state: down, cut, idle (not connected), late (more than 2 s of lag), or fine.
export function stateOf(link) {
  if (link.state === 'down') return 'down'
  if (link.state !== 'healthy' && link.state !== 'unknown') return 'cut'
  if (!link.up) return 'idle'
  return link.lag_seconds > 2 ? 'late' : 'fine'
}

// outwards is how far to its left a pair's curve bends: away from the centre, so that pairs do not cross.
function outwards(a, b, centre) {
  const from = ([x, y]) => Math.hypot(x - centre[0], y - centre[1])
  const length = Math.hypot(b[0] - a[0], b[1] - a[1])
  return (from(middle(a, b, 9)) > from(middle(a, b, -9)) ? 1 : -1) * length * length / 5500
}

// middle returns the point at the distance away to the left of a line's midpoint.
function middle([ax, ay], [bx, by], away) {
  const length = Math.hypot(bx - ax, by - ay)
  return [Math.round((ax + bx) / 2 + away * (by - ay) / length), Math.round((ay + by) / 2 - away * (bx - ax) / length)]
}
