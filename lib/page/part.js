// What all parts of a live page share. A part is a custom element that shows a state: plain JSON,
// set as its property `state`, or written between its tags. It changes only what has changed: so
// nothing flickers, and the focus stays where it is.

/** A state may come as often as it likes. The last one is shown. */
export class Part extends HTMLElement {
  /** @type {any} */
  #state = null;
  #built = false;

  get state() {
    return this.#state;
  }

  set state(state) {
    this.#state = state;
    this.#show();
  }

  connectedCallback() {
    const written = this.querySelector(':scope > script[type="application/json"]');
    if (this.#state === null && written) this.#state = JSON.parse(written.textContent ?? '');
    this.#show();
  }

  #show() {
    if (!this.isConnected || this.#state === null) return;
    if (!this.#built) this.build();
    this.#built = true;
    this.draw(this.#state);
  }

  /** Called once, before the first draw(). */
  build() {}

  /** @param {any} state */
  draw(state) {
    throw new Error(`${this.localName} draws nothing of ${state}`);
  }
}

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {string} [className]
 * @param {(Node | string)[]} children
 * @returns {HTMLElementTagNameMap[Tag]}
 */
export function make(tag, className = '', ...children) {
  const made = document.createElement(tag);
  if (className) made.className = className;
  made.append(...children);
  return made;
}

/**
 * Text is only ever set as text: what people put into a system cannot become a part of the page.
 * @param {Element} element
 * @param {string} [text] without one the element is hidden
 */
export function setText(element, text = '') {
  if (element.textContent !== text) element.textContent = text;
  element.toggleAttribute('hidden', text === '');
}

/**
 * @param {Element} element
 * @param {string} name
 * @param {string} [value] without one there is no such attribute
 */
export function setAttribute(element, name, value) {
  if (value === undefined) element.removeAttribute(name);
  else if (element.getAttribute(name) !== value) element.setAttribute(name, value);
}

/**
 * Makes the children of `parent` those of `items`, in their order. A child that is there already
 * stays.
 * @template Item
 * @template {Element} Child
 * @param {Element} parent
 * @param {Item[]} items
 * @param {(item: Item) => string} keyOf
 * @param {(item: Item) => Child} makeOne
 * @param {(child: Child, item: Item) => void} update
 */
export function keep(parent, items, keyOf, makeOne, update) {
  const old = new Map([...parent.children].map((child) => [child.getAttribute('data-key'), child]));
  const wanted = new Set(items.map(keyOf));
  for (const [key, child] of old) {
    if (key === null || !wanted.has(key)) child.remove();
  }
  let next = parent.firstElementChild;
  for (const item of items) {
    const key = keyOf(item);
    const child = /** @type {Child} */ (old.get(key) ?? makeOne(item));
    setAttribute(child, 'data-key', key);
    if (child === next) next = child.nextElementSibling;
    else parent.insertBefore(child, next);
    update(child, item);
  }
}

/** Whoever asks their system for it is shown no movement. */
export const motionIsWelcome = () => !matchMedia('(prefers-reduced-motion: reduce)').matches;
