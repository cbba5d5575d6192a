// Where the members of a <lab-cluster> go on its map.

/** @typedef {{x: number, y: number}} Place from 0 to 1, across and down */

/**
 * Clockwise from the upper left, so that the first and the last are nearest to clients on the left.
 * @param {number} index
 * @param {number} count
 * @param {number} [left] the fraction of the map to leave free
 * @returns {Place}
 */
export function inRing(index, count, left = 0) {
  const angle = Math.PI * (1 + (2 * index + 1) / count);
  const radius = count === 1 ? 0 : 1;
  return {
    x: left + (1 - left) * (0.45 + 0.36 * radius * Math.cos(angle)),
    y: 0.5 + 0.32 * radius * Math.sin(angle),
  };
}

/** @returns {Place} */
export function inColumn(/** @type {number} */ index, /** @type {number} */ count, /** @type {number} */ x) {
  return { x, y: (index + 0.5) / count };
}
