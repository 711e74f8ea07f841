// The steps of the tour. Each step acts on the regions, and returns its observation and whether the guarantee held.
import { chip, element, table } from './dom.js'
import { joinNames, count, milliseconds, seconds } from './format.js'
import { classes, shown } from './classes.js'
import { differences } from './conflicts.js'
import * as api from './api.js'

const timeout = 45000 // ms to wait for any condition

// until polls check until it returns a truthy value, and returns that value.
async function until(what, check) {
  for (const end = Date.now() + timeout; Date.now() < end; await api.pause(150)) {
    const result = await check()
    if (result) return result
  }
  throw new Error(`For ${timeout / 1000} s the tour has waited until ${what}. Look at the regions, and try again.`)
}

// writeWithRetry retries a write while it is refused with 503, which means that it had no effect.
const writeWithRetry = (region, line) => until(`${region} takes a write`, () => api.write(region, line).then(reply => reply.status !== 503 && reply))

function stopwatch() {
  const begun = performance.now()
  return () => (performance.now() - begun) / 1000
}

const newKey = name => `tour:${name}-${crypto.getRandomValues(new Uint16Array(2)).join('')}`
const code = value => element('code', {}, value)
const same = values => new Set(values).size === 1

// For each class: the write on each side of the partition, and a check of the merged record.
const writes = {
  counter: { op: 'incr', sides: [{ by: 2 }, { by: 3 }], merged: a => a.value === 5 },
  tags: { op: 'add', sides: [{ tag: 'coffee' }, { tag: 'tea' }], merged: a => a.tags.length === 2 },
  text: { op: 'splice', sides: [{ insert: 'Hello! ' }, { insert: 'Hallo! ' }], merged: a => a.text.includes('Hello! ') && a.text.includes('Hallo! ') },
  prefs: { op: 'patch', sides: [{ value: { theme: 'dark' } }, { value: { lang: 'de' } }], merged: a => a.value.theme && a.value.lang },
  profile: { op: 'put', sides: [{ value: { id: 1, city: 'Boston' } }, { value: { id: 1, city: 'Berlin' } }], merged: a => a.value.city },
}

export class Story {
  // now returns the newest snapshot, and open shows a record.
  constructor(world, now, open) {
    Object.assign(this, { world, now, open });
    [this.a, this.b] = world.regions
  }

  steps() {
    const { a, b } = this, relay = this.world.relay_seconds
    return [
      { title: 'Put load on the world', action: 'Start load', run: () => this.load(),
        promise: 'Each region commits the writes of its clients by itself. None waits for another continent.' },
      { title: `Cut ${a} from ${b}`, action: `Cut ${a} from ${b}`, run: () => this.cut(),
        promise: `Both go on taking writes. ${relay ? `After ${relay} s without contact a third region relays them.` : 'This world has no relay, so they arrive after the cut.'}` },
      { title: 'Write to both sides', action: `Cut ${b} off, and write to both sides`, run: () => this.diverge(),
        promise: `With all its links cut, ${b} still takes writes. A unique name still goes to one claimant only.` },
      { title: 'Heal, and watch each class merge', action: 'Heal', run: () => this.heal(),
        promise: 'All regions converge. Only where the last writer wins is a write lost, and it is on record.' },
      { title: 'Restore what was lost', action: 'Restore the lost write', run: () => this.restore(),
        promise: 'A lost write can be made again, and then reaches every region.' },
      { title: 'Kill the home of a handle', action: 'Claim a handle, and kill its home', run: () => this.kill(),
        promise: 'Within seconds another region takes over as leader, and knows who holds the name.' },
      { title: 'Sell the last unit everywhere', action: 'Start it again, and sell the last unit', run: () => this.sell(),
        promise: 'Buyers in all regions ask for the last unit at the same moment. It is not sold twice.' },
    ]
  }

  async load() {
    await api.load(true)
    await api.pause(5000) // the window of rates and quantiles
    const { regions } = await until('every region takes writes', () => this.now()?.regions.every(r => r.writes.p50_seconds != null) && this.now())
    const slowest = Math.max(...regions.map(r => r.writes.p50_seconds)), nearest = Math.min(...this.world.pairs.map(p => p.rtt_seconds))
    const rate = count(regions.reduce((sum, r) => sum + r.writes.per_second, 0))
    return {
      kept: !nearest || slowest < nearest,
      saw: `${rate} writes a second, half of them within ${milliseconds(slowest)}. The shortest round trip between regions takes ${milliseconds(nearest)}.`,
    }
  }

  async cut() {
    const { a, b } = this, key = newKey('cut')
    await api.fault('partition', a, b)
    const replies = await Promise.all([a, b].map(r => writeWithRetry(r, { op: 'counter.incr', key }))), since = stopwatch()
    const kept = replies.every(api.succeeded), took = `${joinNames(replies.map(r => `${r.region} ${api.succeeded(r) ? 'committed' : 'refused'} a write in ${milliseconds(r.seconds)}`))}.`
    if (!kept || !this.world.relay_seconds) return { kept, saw: took }
    await until('the writes are relayed', async () => (await api.read('counter', key)).every(r => r.answer.value === 2))
    const arrived = seconds(since()), via = await until('the relay is shown', () => this.now().links.find(l => l.from === a && l.to === b).via)
    return { kept, saw: `${took} Each had the other's ${arrived} later, by way of ${via}.` }
  }

  async diverge() {
    const sides = [this.a, this.b], key = this.key = newKey('ada'), kinds = Object.keys(writes)
    await api.fault('partition', this.b)
    const replies = []
    for (const [i, region] of sides.entries()) {
      replies.push(...await Promise.all(kinds.map(kind => writeWithRetry(region, { op: `${kind}.${writes[kind].op}`, key, ...writes[kind].sides[i] }))))
    }
    const claims = [await writeWithRetry(this.a, { op: 'handle.put', key, claimant: 'ada' }), await api.write(this.b, { op: 'handle.put', key, claimant: 'eve' })]
    const rows = await Promise.all(kinds.map(async kind => [kind, ...(await api.read(kind, key)).slice(0, 2).map(r => code(shown(kind, r)))]))
    rows.push(['handle', ...claims.map(c => api.succeeded(c) ? code(shown('handle', { ...c, status: 200 })) : `refused with ${c.status}`)])
    const committed = replies.filter(api.succeeded), given = claims.filter(api.succeeded).length
    this.open('profile', key)
    return {
      kept: committed.length === replies.length && given < 2,
      saw: `${committed.length} of ${replies.length} writes were committed, the slowest in ${milliseconds(Math.max(...committed.map(r => r.seconds)))}. ${given} of 2 claimants got the name.`,
      evidence: [table(['Class', ...sides.map(r => element('span', {}, chip(this.world, r), ' has'))], rows)],
    }
  }

  // awaitConvergence waits until all regions have the same value of a record, and returns the first region's reply.
  awaitConvergence(kind, key, wanted = () => true) {
    return until(`all regions have the same ${kind}`, async () => {
      const replies = await api.read(kind, key)
      return replies.every(api.succeeded) && same(replies.map(r => shown(kind, r))) && wanted(replies[0].answer) && replies[0]
    })
  }

  async heal() {
    await api.fault('heal')
    const since = stopwatch(), kinds = [...Object.keys(writes), 'handle']
    const replies = await Promise.all(kinds.map(kind => this.awaitConvergence(kind, this.key))), took = seconds(since())
    this.lost = await until('the lost write is on record', async () => (await api.lost('profile', this.key))[0])
    return {
      kept: kinds.every((kind, i) => writes[kind]?.merged(replies[i].answer) ?? replies[i].answer.claimant === 'ada'),
      saw: `${took} after the heal all regions had the same data. The profile from ${this.lost.region} has lost, and is on record as ${this.lost.id}.`,
      evidence: [table(['Class', 'All regions have', 'Rule'], kinds.map((kind, i) => [kind, code(shown(kind, replies[i])), classes[kind].rule]))],
    }
  }

  async restore() {
    const reply = await api.restore(this.lost.id), since = stopwatch()
    if (!api.succeeded(reply)) throw new Error(reply.answer.detail)
    const now = await this.awaitConvergence('profile', this.key, a => a.value.city === JSON.parse(this.lost.lost.value).city)
    return {
      kept: true, saw: `${reply.region} wrote it again, and ${seconds(since())} later every region had it.`,
      evidence: [table(['When', 'The profile'], [['In the merge', differences(this.lost)], ['Now', code(shown('profile', now))]])],
    }
  }

  async kill() {
    await this.repair()
    const key = newKey('grace'), claim = (region, claimant) => writeWithRetry(region, { op: 'handle.put', key, claimant })
    await until('each home leads its handles again', async () => (await api.owners()).every(r => r.answer.decides && r.answer.homes.every(h => h.owner === h.home)))
    const first = await claim(this.a, 'grace'), home = first.answer.owner
    if (!api.succeeded(first)) throw new Error(first.answer.detail)
    await api.fault('kill', home)
    const since = stopwatch(), other = this.world.regions.find(r => r !== home)
    const rival = await until('another region takes over', () => claim(other, 'eve').then(r => r.status < 500 && r)), took = seconds(since())
    const again = await claim(other, 'grace'), row = (who, r) => [who, chip(this.world, r.region), `${r.status}, held by ${r.answer.claimant}`]
    return {
      kept: rival.status === 409 && again.status === 200 && again.answer.owner !== home,
      saw: `${home} granted the name, and was killed. ${took} later ${again.answer.owner} was its leader, and ${api.succeeded(rival) ? 'gave it to' : 'refused'} a second claimant.`,
      evidence: [table(['Claimant', 'Asks', 'Response'], [row('grace, before', first), row('eve, after', rival), row('grace, after', again)])],
    }
  }

  async sell() {
    await this.repair()
    const key = newKey('lamp'), added = await writeWithRetry(this.a, { op: 'stock.add', key, by: 1 })
    if (!api.succeeded(added)) throw new Error(added.answer.detail)
    await this.awaitConvergence('stock', key, a => a.left === 1)
    const replies = await Promise.all(this.world.regions.map(r => api.write(r, { op: 'stock.take', key }))), sold = replies.filter(api.succeeded)
    const { answer } = await this.awaitConvergence('stock', key, a => a.left <= 1 - sold.length)
    const said = r => api.succeeded(r) ? 'sold' : `${r.status} ${r.answer.type?.split('/').pop() ?? ''}`
    return {
      kept: sold.length === 1, saw: `${sold.length} of ${replies.length} buyers got it. All regions say that ${answer.left} are left.`,
      evidence: [table(['Buyer in', 'Response', 'After'], replies.map(r => [chip(this.world, r.region), said(r), milliseconds(r.seconds)]))],
    }
  }

  // repair heals all links, and starts the regions that are down.
  async repair() {
    await api.fault('heal')
    for (const r of await api.owners()) if (!api.succeeded(r)) await api.fault('start', r.region)
  }

  async end() {
    await api.load(false)
    await this.repair()
  }
}
