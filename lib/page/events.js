// <lab-events>: what has happened, in words. The list reads downward in time, and stays scrolled to its end.
import { Part, keep, make, setAttribute, setText } from './part.js';

/** @import { Mood } from './node.js' */

/**
 * @typedef {object} Happening
 * @property {string} id
 * @property {string} time "12:03:11"
 * @property {string} text a sentence
 * @property {Mood} [mood]
 *
 * @typedef {object} EventsState
 * @property {string} title
 * @property {Happening[]} events newest first
 * @property {string} none what to say when there are none
 */

const SPOKEN_EVERY_MS = 5000;

export class Events extends Part {
  #title = make('h3');
  #none = make('p', 'lab-note');
  #list = make('ol');
  #scroller = Object.assign(make('div', 'lab-scroller', this.#list), { tabIndex: 0, role: 'group' });
  // A screen reader reads out the newest event, and not all of a hundred that come at once.
  #spoken = make('p', 'lab-unseen');
  #quietUntil = 0;
  /** @type {string | undefined} */
  #newest;

  build() {
    this.#list.setAttribute('role', 'list');
    this.#spoken.setAttribute('role', 'status');
    this.append(this.#title, this.#none, this.#scroller, this.#spoken);
    this.#newest = this.state.events[0]?.id; // what was there before nobody has to be told
  }

  /** @param {EventsState} state */
  draw({ title, events, none }) {
    setText(this.#title, title);
    setText(this.#none, events.length === 0 ? none : '');
    setAttribute(this.#scroller, 'aria-label', title);
    this.#scroller.toggleAttribute('hidden', events.length === 0);
    keep(this.#list, events.toReversed(), (event) => event.id, makeEvent, drawEvent);
    this.#speak(events);
  }

  /** @param {Happening[]} events */
  #speak(events) {
    if (events.length === 0 || events[0].id === this.#newest || performance.now() < this.#quietUntil) return;
    const known = events.findIndex((event) => event.id === this.#newest);
    const others = (known === -1 ? events.length : known) - 1;
    this.#spoken.textContent = events[0].text + (others > 0 ? ` Before that: ${others} more.` : '');
    this.#newest = events[0].id;
    this.#quietUntil = performance.now() + SPOKEN_EVERY_MS;
  }
}

function makeEvent() {
  return make('li', '', make('time'), ' ', make('span'));
}

/**
 * @param {HTMLElement} element
 * @param {Happening} event
 */
function drawEvent(element, { time, text, mood }) {
  setAttribute(element, 'mood', mood);
  setText(element.children[0], time);
  setText(element.children[1], text);
}

customElements.define('lab-events', Events);
