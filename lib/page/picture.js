// <lab-picture>: nodes, the links between them, and things that travel from node to node.
import './node.js';
import { Links } from './links.js';
import { Part, keep, make, motionIsWelcome, setAttribute } from './part.js';

/** @import { Link } from './links.js' */
/** @import { NodeState } from './node.js' */

/**
 * @typedef {object} PictureState
 * @property {string} label what a screen reader calls it
 * @property {NodeState[][]} columns side by side, each from top to bottom; on a narrow screen below
 *   one another
 * @property {Link[]} [links]
 *
 * @typedef {Map<string, {node: Element | null, box: DOMRect}>} Places of things, by their ids
 */

const TRAVEL_MS = 600;

export class Picture extends Part {
  #nodes = make('div', 'lab-nodes');
  #links = new Links();
  #resized = new ResizeObserver(() => this.#drawLinks());

  build() {
    this.setAttribute('role', 'group');
    this.append(this.#nodes, this.#links.element);
    this.#resized.observe(this.#nodes);
  }

  /** @param {PictureState} state */
  draw(state) {
    setAttribute(this, 'aria-label', state.label);
    const groups = state.columns;
    const isFirst = this.#nodes.childElementCount === 0;
    const before = this.#placesOfThings();
    keep(
      this.#nodes,
      groups.map((nodes, index) => ({ nodes, index })),
      ({ index }) => String(index),
      makeList,
      (list, { nodes }) => drawNodes(list, nodes),
    );
    this.#drawLinks();
    if (!isFirst && motionIsWelcome()) this.#travel(before, groups.flat());
  }

  /** @returns {Places} */
  #placesOfThings() {
    const things = [...this.#nodes.querySelectorAll('.lab-thing')];
    return new Map(
      things.map((thing) => [
        keyOf(thing),
        { node: thing.closest('lab-node'), box: thing.getBoundingClientRect() },
      ]),
    );
  }

  /** @returns {Map<string, Element>} */
  #elementsOfNodes() {
    const items = [...this.#nodes.querySelectorAll(':scope > ul > li')];
    return new Map(items.map((item) => [keyOf(item), item]));
  }

  #drawLinks() {
    const whole = this.getBoundingClientRect();
    const boxes = new Map();
    for (const [id, element] of this.#elementsOfNodes()) {
      const { x, y, width, height } = element.getBoundingClientRect();
      if (width === 0) continue; // not shown yet, or not now
      boxes.set(id, { x: x + width / 2 - whole.x, y: y + height / 2 - whole.y, width, height });
    }
    this.#links.draw(this.state.links ?? [], boxes);
  }

  /**
   * A thing that was in another node a moment ago is seen to come from there.
   * @param {Places} before
   * @param {NodeState[]} nodes
   */
  #travel(before, nodes) {
    const elements = this.#elementsOfNodes();
    const sources = new Map(nodes.flatMap((node) => (node.things ?? []).map(({ id, from }) => [id, from])));
    for (const thing of this.#nodes.querySelectorAll('.lab-thing')) {
      const id = keyOf(thing);
      const old = before.get(id);
      if (old?.node === thing.closest('lab-node')) continue;
      const box = old?.box ?? elements.get(sources.get(id) ?? '')?.getBoundingClientRect();
      if (box) slideIn(thing, box);
    }
  }
}

/**
 * It enters from the side that it came from, clipped to its new place so that it covers no text.
 * @param {Element} thing
 * @param {DOMRect} from
 */
function slideIn(thing, from) {
  const isFromLeft = from.x <= thing.getBoundingClientRect().x;
  const start = isFromLeft
    ? { translate: '-100%', clipPath: 'inset(0 0 0 100%)' }
    : { translate: '100%', clipPath: 'inset(0 100% 0 0)' };
  thing.animate([start, { translate: '0', clipPath: 'inset(0)' }], { duration: TRAVEL_MS, easing: 'ease-out' });
}

const keyOf = (/** @type {Element} */ element) => element.getAttribute('data-key') ?? '';

function makeList() {
  const list = make('ul');
  list.setAttribute('role', 'list');
  return list;
}

/**
 * @param {Element} list
 * @param {NodeState[]} nodes
 */
function drawNodes(list, nodes) {
  const makeNode = () => make('li', '', document.createElement('lab-node'));
  keep(list, nodes, (node) => node.id, makeNode, (item, node) => {
    /** @type {Part} */ (item.children[0]).state = node;
  });
}

customElements.define('lab-picture', Picture);
