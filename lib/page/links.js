// The links of a picture: arrows between the boxes of its nodes.
import { keep, setAttribute } from './part.js';

/**
 * @typedef {{from: string, to: string}} Link
 * @typedef {{x: number, y: number}} Point
 * @typedef {Point & {width: number, height: number}} Box of a node: its centre and its size
 */

const SVG = 'http://www.w3.org/2000/svg';

export class Links {
  element = document.createElementNS(SVG, 'svg');

  constructor() {
    this.element.classList.add('lab-links');
    this.element.setAttribute('aria-hidden', 'true');
  }

  /**
   * @param {Link[]} links
   * @param {Map<string, Box>} boxes
   */
  draw(links, boxes) {
    const drawn = links.flatMap((link) => {
      const [from, to] = [boxes.get(link.from), boxes.get(link.to)];
      return from && to ? [{ link, start: side(from, to), end: side(to, from) }] : [];
    });
    keep(this.element, drawn, ({ link }) => `${link.from} ${link.to}`, makeLine, drawLine);
  }
}

/**
 * In the middle of the side that faces the other box.
 * @type {(box: Box, other: Box) => Point}
 */
function side(box, other) {
  const isBeside = Math.abs(other.x - box.x) >= (box.width + other.width) / 2;
  return isBeside
    ? { x: box.x + (Math.sign(other.x - box.x) * box.width) / 2, y: box.y }
    : { x: box.x, y: box.y + (Math.sign(other.y - box.y) * box.height) / 2 };
}

/** @typedef {{link: Link, start: Point, end: Point}} Line */

function makeLine() {
  const group = document.createElementNS(SVG, 'g');
  group.append(document.createElementNS(SVG, 'line'), document.createElementNS(SVG, 'path'));
  return group;
}

/**
 * @param {SVGGElement} group
 * @param {Line} line
 */
function drawLine(group, { start, end }) {
  const at = { x1: start.x, y1: start.y, x2: end.x, y2: end.y };
  for (const [name, value] of Object.entries(at)) {
    setAttribute(group.children[0], name, value.toFixed(1));
  }
  setAttribute(group.children[1], 'd', arrow(start, end));
}

/**
 * @param {Point} start
 * @param {Point} end
 */
function arrow(start, end) {
  const length = Math.hypot(end.x - start.x, end.y - start.y) || 1;
  const [ux, uy] = [(end.x - start.x) / length, (end.y - start.y) / length];
  const corner = (/** @type {number} */ side) =>
    `${(end.x - 9 * ux - side * 5 * uy).toFixed(1)} ${(end.y - 9 * uy + side * 5 * ux).toFixed(1)}`;
  return `M${corner(1)}L${end.x.toFixed(1)} ${end.y.toFixed(1)}L${corner(-1)}`;
}
