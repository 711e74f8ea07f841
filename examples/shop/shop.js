const $ = id => document.getElementById(id)
const dollars = n => '$' + n.toLocaleString('en')
const places = {us: 'Americas', eu: 'Europe', ap: 'Asia-Pacific'}
const after = {people: '', followers: '', accounts: ''} // the name or id after which each list begins
let erasure, live, shown = {}

// h makes an element. Strings among its children stay text, whoever wrote them.
function h(tag, properties, ...children) {
  const element = Object.assign(document.createElement(tag), properties)
  element.append(...children.filter(Boolean))
  return element
}
const row = (title, note, ...more) => h('li', {}, h('span', {}, h('b', {}, title), note && h('small', {}, note)), ...more)
const button = (text, onclick, more) => h('button', {className: 'quiet', onclick, ...more}, text)
const notify = text => $('message').replaceChildren(h('span', {}, text))

// show replaces the children of an element if they differ, so that focus and clicks outlast a refresh.
function show(id, children) {
  const next = h('div', {}, ...children)
  if (next.innerHTML !== shown[id]) shown[id] = next.innerHTML, $(id).replaceChildren(...next.childNodes)
}

async function get(path, query) {
  const response = await fetch(path + '?' + new URLSearchParams(query)), result = await response.json()
  if (response.headers.get('Shop-Behind') === 'true') notify('This region does not have your latest changes yet.')
  if (!response.ok) throw new Error(result.message)
  return result
}

async function post(path, form) {
  const result = await (await fetch(path, {method: 'POST', body: new URLSearchParams(form)})).json()
  notify(result.message)
  erasure = result.erasure ?? erasure
  listen()
}

function page(id, people, render, next = people[9]?.name) {
  const turn = (text, name) => button(text, () => { after[id] = name; refresh() })
  show(id, [...people.map(render), (after[id] || next) && h('li', {}, after[id] && turn('First', ''), next && turn('More', next))])
}

async function showShop() {
  const [me, shelf, people, followers, accounts] = await Promise.all([get('me'), get('shelf'),
    get('people', {after: after.people}), get('followers', {after: after.followers}), get('admin/accounts', {after: after.accounts})])
  const held = item => me?.cart?.[item] ?? 0, put = (item, more) => () => post('cart', {item, pieces: held(item) + more})
  const toggle = (path, {name}, undo, texts) => me && name !== me.account.name && button(texts[+!!undo], () => post(path, {name, undo}))
  document.body.className = me ? 'in' : 'out'
  show('me', me ? [h('b', {}, me.account.name), h('small', {}, me.account.email), h('small', {}, `Followers: ${followers.size}`)] : [])
  show('shelf', Object.entries(shelf).map(([item, {price, left, here}]) => h('section', {id: item},
    h('figure', {ariaHidden: true}), h('h2', {}, item, h('span', {}, dollars(price))),
    h('small', {}, left ? `${left} left, ${here} in this region` : 'Sold out'),
    button(me ? 'Add to cart' : 'Log in to buy', put(item, 1), {className: '', value: held(item), disabled: !left || !me}))))
  show('cart', Object.keys(shelf).filter(held).map(item =>
    row(`${held(item)} × ${item}`, dollars(held(item) * shelf[item].price), button('Remove one', put(item, -1)))))
  show('orders', (me?.orders ?? []).map(lines =>
    row(lines.map(l => `${l.pieces} × ${l.item}`).join(', '), '', dollars(lines.reduce((sum, l) => sum + l.amount, 0)))))
  page('people', people, p => row(p.name + (p.follower ? ' follows you' : ''), p.about,
    toggle('follow', p, p.followed, ['Follow', 'Unfollow']), toggle('block', p, p.blocked, ['Block', 'Unblock'])))
  page('followers', followers.people, p => row(p.name, p.blocked && 'blocked'), followers.next)
  page('accounts', accounts, p => row(p.name, '', p.email))
}

// showWorld shows what the feed does not report: the cut, how complete the report is, and how far an erasure has come.
async function showWorld() {
  const [{here, cut, regions}, {sold, missing}] = await Promise.all([get('world'), get('admin/report', {month: $('month').value})])
  show('regions', regions.map(r =>
    h('a', {href: 'http://' + r.Shop, className: r.Name === cut ? 'cut' : '', ariaCurrent: r.Name === here}, places[r.Name])))
  $('alarm').hidden = !($('cut').checked = cut === here)
  show('sold', sold.map(s => row(`${s.pieces} × ${s.item}`, '', dollars(s.amount))))
  show('missing', missing.map(m => h('mark', {}, `${places[m.region]}: sales since ${new Date(m.until).toLocaleTimeString()} are missing.`)))
  const e = erasure && await get('erasure', {id: erasure})
  show('erasure', e ? [e.done ? 'Your data are erased everywhere.' : `Your erasure is ${e.stage}. It waits for ${e.waits_for}.`] : [])
}

// refresh reloads the page's data, one reload at a time. Changes that arrive meanwhile share the next reload.
let reading = Promise.resolve(), due = false
function refresh() {
  if (!due) reading = reading.then(() => { due = false; return showShop().then(showWorld) }).catch(e => notify(e.message))
  due = true
}

// listen reopens the feed for the current visitor, which starts a refresh. A hidden tab has none, as all tabs share six connections.
function listen() {
  live?.close()
  if (!document.hidden) live = Object.assign(new EventSource('live'), {onmessage: refresh})
}

document.onsubmit = event => {
  const form = event.target
  event.preventDefault()
  if (!form.dataset.ask || confirm(form.dataset.ask)) post(form.action, new FormData(form)).catch(e => notify(e.message))
  if (form.password) form.password.value = ''
}
$('cut').onchange = event => post('world', {cut: event.target.checked})
$('month').value = new Date().toISOString().slice(0, 7)
setInterval(() => $('month').value && showWorld().catch(() => {}), 2000)
window.onpageshow = document.onvisibilitychange = listen
