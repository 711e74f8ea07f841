// The buttons that inject and repair faults, and the button that starts load.
import { runAction, text, find } from './dom.js'
import * as api from './api.js'

export class Faults {
  // do runs a chaos command, and shows its output in the button's section, or else in the page's status line.
  do(button, verb, ...words) {
    const said = button.closest('section').querySelector('.said') ?? find('#said')
    return runAction(button, said, async () => {
      text(said, `${verb} ${words.join(' ')} …`)
      return (await api.fault(verb, ...words)).said
    })
  }
}

export class Load {
  constructor() {
    this.button = find('#load')
    this.button.hidden = false
    this.button.addEventListener('click', () => runAction(this.button, find('#said'), async () => this.show({ load: await api.load(!this.runs) })))
  }

  show({ load }) {
    const left = Math.ceil(load.seconds_left)
    this.runs = left > 0
    text(this.button, this.runs ? `Stop load · ${Math.floor(left / 60)}:${String(left % 60).padStart(2, '0')}` : 'Start load')
    if (load.error && load.error !== this.error) text(find('#said'), `The load has ended: ${load.error}`)
    this.error = load.error
  }
}
