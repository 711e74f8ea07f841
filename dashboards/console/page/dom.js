// The few things that are done to the page. Nothing is written as HTML: values of
// clients are shown, and are never markup.

// element makes one: attributes, then text or children.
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

// text changes what is there only if it differs, so that nothing is read out twice.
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

// table makes one whose rows begin with their heading.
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

// busy runs the action of a button, unless that still runs, and has said show its sentence or its failure.
export async function busy(button, said, action) {
  if (button.getAttribute('aria-busy') === 'true') return
  button.setAttribute('aria-busy', 'true')
  try {
    text(said, await action() ?? '')
  } catch (error) {
    text(said, error instanceof TypeError ? `The router does not answer: ${error.message}` : error.message)
  } finally {
    button.removeAttribute('aria-busy')
  }
}
