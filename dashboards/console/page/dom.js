// DOM helpers. None of them parses HTML, so stored values are always shown as text and never as markup.

// element creates an HTML element with the given attributes and children.
export function element(name, attributes = {}, ...children) {
  return fill(document.createElement(name), attributes, children)
}

export function svg(name, attributes = {}, ...children) {
  return fill(document.createElementNS('http://www.w3.org/2000/svg', name), attributes, children)
}

function fill(e, attributes, children) {
  for (const [key, value] of Object.entries(attributes)) if (value != null) e.setAttribute(key, value)
  e.append(...children)
  return e
}

// text sets the text of e only if it differs, so that screen readers do not announce it again.
export function text(e, value) {
  if (e.textContent !== value) e.textContent = value
}

export function attribute(e, key, value) {
  if (e.getAttribute(key) !== String(value)) e.setAttribute(key, value)
}

export const find = selector => document.querySelector(selector)

// colour is the number of a region's colour, 1 to 6.
export const colour = (world, region) => 1 + Math.max(0, world.regions.indexOf(region)) % 6

export const chip = (world, origin) => element('span', { class: `chip c${colour(world, origin.split('.')[0])}` }, origin)

// table creates a table in which the first cell of each row is a row header.
export function table(headings, rows) {
  return element('table', {}, element('thead', {}, element('tr', {}, ...headings.map(h => element('th', { scope: 'col' }, h)))),
    element('tbody', {}, ...rows.map(([first, ...cells]) =>
      element('tr', {}, element('th', { scope: 'row' }, first), ...cells.map(c => element('td', {}, ...[c].flat()))))))
}

// redraw replaces the children of e only if their data has changed, so that focus and selection stay.
export function redraw(e, data, children) {
  const drawn = JSON.stringify(data)
  if (e.drawn === drawn) return
  e.drawn = drawn
  e.replaceChildren(...[children()].flat())
}

// runAction runs a button's action unless it is already running, and shows the returned message or the error in the
// element said.
export async function runAction(button, said, action) {
  if (button.getAttribute('aria-busy') === 'true') return
  button.setAttribute('aria-busy', 'true')
  try {
    text(said, await action() ?? '')
  } catch (error) {
    text(said, error instanceof TypeError ? `The router does not respond: ${error.message}` : error.message)
  } finally {
    button.removeAttribute('aria-busy')
  }
}
