// @ts-check
// Where the time of each region's writer goes, and the hit rate of its cache.
import { element, find, colour, redraw } from './dom.js'
import { count, dash, milliseconds, percent } from './format.js'

/** @typedef {{kind: string, share: number, queue_seconds: number, backlog: number}} Work as /status has it */
/** @typedef {{name: string, error?: string, writer?: Work[], cache_hit_rate: number | null, data_cold: boolean}} Region */

export class Writers {
  /** @param {{regions: string[]}} world */
  constructor(world) {
    this.panels = Object.fromEntries(world.regions.map(name =>
      [name, element('article', { class: `c${colour(world, name)}`, 'aria-label': `Writer of ${name}` })]))
    find('#writers .grid').append(...Object.values(this.panels))
  }

  /** @param {{regions: Region[]}} snapshot */
  show(snapshot) {
    for (const region of snapshot.regions) {
      const note = summary(region)
      redraw(this.panels[region.name], [note, region.writer], () => [
        element('div', { class: 'head' }, element('h3', {}, region.name), element('span', { class: 'note' }, note)),
        region.writer ? workTable(region.writer) : '',
      ])
    }
  }
}

/** @param {Region} region */
function summary(region) {
  if (!region.writer) return region.error ? 'unreachable' : 'not reported'
  const busy = Math.min(1, region.writer.reduce((sum, work) => sum + work.share, 0))
  return `busy ${percent(busy)} · cache hit rate ${percent(region.cache_hit_rate)}${region.data_cold ? ' · cold data' : ''}`
}

/** @param {Work[]} kinds */
function workTable(kinds) {
  const headings = ['work', 'share of time', 'queue time', 'backlog'].map((h, i) => element('th', { scope: 'col', class: i ? 'n' : '' }, h))
  return element('table', {}, element('thead', {}, element('tr', {}, ...headings)), element('tbody', {}, ...kinds.map(workRow)))
}

/** @param {Work} work */
function workRow(work) {
  const bar = element('span', { class: 'share' })
  bar.style.setProperty('--share', `${100 * work.share}%`)
  return element('tr', {}, element('th', { scope: 'row' }, work.kind.replaceAll('_', ' ')),
    element('td', { class: 'n' }, percent(work.share), bar),
    element('td', { class: 'n' }, work.queue_seconds ? milliseconds(work.queue_seconds) : dash),
    element('td', { class: 'n' }, count(work.backlog)))
}
