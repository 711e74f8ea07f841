// @ts-check
// Formatting of numbers and times for display. An unknown value is shown as a dash.

export const dash = '–'

const whole = new Intl.NumberFormat('en', { maximumFractionDigits: 0 })
const short = new Intl.NumberFormat('en', { notation: 'compact', maximumFractionDigits: 1 })

/** @param {number | null} n */
export const count = n => n == null ? dash : n < 10000 ? whole.format(n) : short.format(n)

/** @param {number | null} n */
export const rate = n => n == null ? dash : n > 0 && n < 10 ? n.toFixed(1) : count(n)

/** @param {number | null} share from 0 to 1 */
export const percent = share => share == null ? dash : `${Math.round(100 * share)}%`

/** @param {number | null} s */
export function milliseconds(s) {
  if (s == null) return dash
  const ms = 1000 * s
  return (ms < 10 ? ms.toFixed(1) : count(Math.round(ms))) + ' ms'
}

/** @param {number | null} s */
export function seconds(s) {
  if (s == null) return dash
  if (s === 0) return '0 s'
  return s < 10 ? s.toFixed(s < 0.1 ? 2 : 1) + ' s' : s < 120 ? s.toFixed(0) + ' s' : (s / 60).toFixed(0) + ' min'
}

/**
 * Formats a lag, in whole milliseconds below one second.
 * @param {number | null} s seconds
 */
export const lag = s => s != null && s < 1 ? `${Math.ceil(1000 * s)} ms` : seconds(s)

/**
 * Says when a record expires, or nothing if it does not.
 * @param {string} [at] RFC 3339, in UTC
 */
export const expiry = at => at ? `expires ${at.slice(0, 10)} ${at.slice(11, 19)} UTC` : ''

/** @param {string} at */
export const clock = at => new Date(at).toLocaleTimeString('en-GB')

// shorten truncates text to n characters, with an ellipsis.
/** @param {string} text */
export const shorten = (text, n = 40) => text.length > n ? text.slice(0, n - 1) + '…' : text

// joinNames formats names as "a, b and c".
/** @param {string[]} names */
export const joinNames = names => names.join(', ').replace(/, ([^,]*)$/, ' and $1')

/** @type {(n: number, noun: string) => string} */
export const plural = (n, noun) => `${count(n)} ${noun}${n === 1 ? '' : 's'}`
