// <lab-table>: rows that come and go, with buttons where something can be done about them.
import { Part, keep, make, setAttribute, setText } from './part.js';

/** @import { Mood } from './node.js' */

/**
 * @typedef {object} Cell
 * @property {string} text
 * @property {Mood} [mood]
 * @property {boolean} [code] text that is shown as it came, such as JSON
 *
 * @typedef {object} Action
 * @property {string} name what the event says
 * @property {string} text "Drop"
 * @property {string} label the same with what it is about: "Drop wren.jpg"
 * @property {boolean} [twice] it cannot be undone, and needs a second press
 *
 * @typedef {object} Row
 * @property {string} id
 * @property {(string | Cell)[]} cells
 * @property {Action[]} [actions] in a column of their own, the last
 *
 * @typedef {object} TableState
 * @property {string} caption
 * @property {string[]} columns
 * @property {Row[]} rows
 *
 * @typedef {object} Press what the event `lab-press` has as its `detail`
 * @property {string} row
 * @property {string} action
 * @property {boolean} sure false: the first press of two
 */

const LIT_MS = 3000; // a cell whose mood has gone
const SURE_MS = 5000; // within this a second press counts,
const SURE_AFTER_MS = 500; // but not before: that would be a double click

export class Table extends Part {
  #table = make('table');
  #head = make('tr');

  build() {
    const caption = this.#table.createCaption();
    caption.tabIndex = -1;
    this.#table.createTHead().append(this.#head);
    this.#table.createTBody();
    this.append(this.#table);
  }

  /** @param {TableState} state */
  draw({ caption, columns, rows }) {
    const hadFocus = this.#table.tBodies[0].contains(document.activeElement);
    setText(/** @type {Element} */ (this.#table.caption), caption);
    keep(this.#head, columns, (column) => column, makeHead, setText);
    keep(this.#table.tBodies[0], rows, (row) => row.id, () => make('tr'), (element, row) => {
      this.#drawRow(element, row);
    });
    if (hadFocus && !this.contains(document.activeElement)) {
      // The row that had it is gone.
      (this.querySelector('button') ?? /** @type {HTMLElement} */ (this.#table.caption)).focus();
    }
  }

  /**
   * @param {HTMLTableRowElement} element
   * @param {Row} row
   */
  #drawRow(element, row) {
    const cells = row.cells.map((cell, index) => ({
      index,
      ...(typeof cell === 'string' ? { text: cell } : cell),
    }));
    if (row.actions) cells.push({ index: cells.length, text: '' });
    keep(element, cells, ({ index }) => String(index), makeCell, (shown, cell) => {
      if (cell.index < row.cells.length) drawCell(shown, cell);
    });
    if (!row.actions) return;
    const last = element.children[element.children.length - 1];
    keep(last, row.actions, ({ name }) => name, (action) => this.#makeButton(row.id, action), () => {});
  }

  /**
   * @param {string} row
   * @param {Action} action
   */
  #makeButton(row, action) {
    const button = make('button');
    button.type = 'button';
    const name = (/** @type {boolean} */ sure) => {
      button.textContent = sure ? `Really ${action.text.toLowerCase()}?` : action.text;
      button.setAttribute('aria-label', sure ? `Really ${lowered(action.label)}?` : action.label);
      button.classList.toggle('lab-sure', sure);
    };
    const press = (/** @type {boolean} */ sure) => {
      const detail = { row, action: action.name, sure };
      this.dispatchEvent(new CustomEvent('lab-press', { detail, bubbles: true }));
    };
    name(false);
    let pressed = -Infinity;
    button.onclick = ({ detail: clicks }) => {
      if (clicks > 1) return; // a busy page may handle the two halves of a double click far apart
      const since = performance.now() - pressed;
      if (!action.twice || (since >= SURE_AFTER_MS && since < SURE_MS)) return press(true);
      if (since < SURE_AFTER_MS) return;
      pressed = performance.now();
      name(true);
      setTimeout(() => name(false), SURE_MS);
      press(false);
    };
    // Enter held down is one press; the focus may be on another row's button meanwhile.
    button.onkeydown = (event) => {
      if (event.repeat && event.key === 'Enter') event.preventDefault();
    };
    return button;
  }
}

const lowered = (/** @type {string} */ text) => text.charAt(0).toLowerCase() + text.slice(1);

function makeHead() {
  const head = make('th');
  head.scope = 'col';
  return head;
}

/** @param {{index: number}} cell */
function makeCell({ index }) {
  if (index > 0) return make('td');
  const head = make('th');
  head.scope = 'row';
  return head;
}

/**
 * @param {Element} element
 * @param {Cell} cell
 */
function drawCell(element, { text, mood, code = false }) {
  if (element.textContent !== text) element.textContent = text;
  element.classList.toggle('lab-code', code);
  const isWellAgain = element.hasAttribute('mood') && mood === undefined;
  setAttribute(element, 'mood', mood);
  if (isWellAgain) element.animate({ backgroundColor: ['var(--lab-good-paper)', 'transparent'] }, LIT_MS);
}

customElements.define('lab-table', Table);
