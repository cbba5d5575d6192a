// <lab-node>: a process, or a place where things wait, with what it holds.
import './bar.js';
import { Part, keep, make, setAttribute, setText } from './part.js';
import { setIllustrated } from './photo.js';

/** @import { BarState } from './bar.js' */

/**
 * @typedef {'good' | 'warning' | 'bad'} Mood shown as a colour and as a sign; say it in words, too
 *
 * @typedef {object} Thing
 * @property {string} id the same wherever it is: so it is seen to travel from node to node
 * @property {string} text
 * @property {string} [note] "attempt 2"
 * @property {Mood} [mood]
 * @property {string} [from] the node that it comes from, if no state has shown it there
 *
 * @typedef {object} NodeState
 * @property {string} id
 * @property {string} title
 * @property {Mood} [mood]
 * @property {string} [count] a large number: "1,204"
 * @property {string} [role] "leader"
 * @property {string} [note] a quiet line
 * @property {Thing[]} [things] an empty list keeps a line free for the next one
 * @property {string} [more] the things that are not shown: "and 94 more"
 * @property {BarState} [bar]
 */

export class LabNode extends Part {
  #title = make('b', 'lab-title');
  #role = make('span', 'lab-role');
  #count = make('span', 'lab-count');
  #things = make('ul', 'lab-things');
  #more = make('p', 'lab-more');
  #bar = document.createElement('lab-bar');
  #note = make('p', 'lab-note');

  build() {
    this.#things.setAttribute('role', 'list'); // Safari forgets it where no bullets are shown
    const head = make('p', 'lab-head', this.#title, ' ', this.#role, ' ', this.#count);
    this.append(head, this.#note, this.#things, this.#more, this.#bar);
  }

  /** @param {NodeState} state */
  draw(state) {
    setAttribute(this, 'mood', state.mood);
    setText(this.#title, state.title);
    setText(this.#role, state.role);
    setText(this.#count, state.count);
    setText(this.#note, state.note);
    setText(this.#more, state.more);
    this.#bar.toggleAttribute('hidden', state.bar === undefined);
    if (state.bar) /** @type {Part} */ (this.#bar).state = state.bar;
    this.#things.toggleAttribute('hidden', state.things === undefined);
    keep(this.#things, state.things ?? [], (thing) => thing.id, makeThing, drawThing);
  }
}

function makeThing() {
  return make('li', 'lab-thing', make('span', 'lab-text'), ' ', make('small'));
}

/**
 * @param {HTMLElement} element
 * @param {Thing} thing
 */
function drawThing(element, thing) {
  setAttribute(element, 'mood', thing.mood);
  setIllustrated(element.children[0], thing.text);
  setText(element.children[1], thing.note);
}

customElements.define('lab-node', LabNode);
