// A small drawing for a photo's name, so that the eye can follow one photo from place to place.

/** @typedef {[path: string, color: 1 | 2][]} Motif shapes on a 32 by 24 sky, in the dark (1) or the light (2) color */

const circle = (/** @type {number} */ x, /** @type {number} */ y, /** @type {number} */ r) =>
  `M${x - r} ${y}a${r} ${r} 0 1 0 ${2 * r} 0a${r} ${r} 0 1 0 ${-2 * r} 0`;

/** @type {Record<string, Motif>} */
const MOTIFS = {
  peak: [['M-1 24 12 4l7 11 4-5 10 14z', 1], ['M12 4 8.1 10l3-1 1.7 1.8 3-.8z', 2]],
  lake: [['M0 15 7 7l6 5 7-7 12 10z', 1], ['M0 15h32v9H0z', 2], ['M5 18h11v1H5zM17 21h9v1h-9z', 1]],
  sunset: [[circle(16, 15, 7), 2], ['M0 16h32v8H0z', 1], ['M11 18h10v1H11zM13 21h6v1h-6z', 2]],
  hut: [['M0 19h32v5H0z', 2], ['M6 12l10-8 10 8h-3v8H9v-8z', 1], ['M14 14h4v6h-4z', 2]],
  owl: [['M9 3l4 3h6l4-3v12a7 7 0 0 1-14 0zM0 21h32v2H0z', 1], [circle(13, 10, 2.2) + circle(19, 10, 2.2), 2]],
  heron: [['M0 20h32v4H0z', 2], ['M5 10q6-3 10 0 2-1 1-5 1-3 4-1l7 1-7 1q1 10-6 10v7h-1.5v-7q-5-1-7.5-6z', 1]],
  crane: [[circle(23, 8, 5), 2], ['M2 10q7-5 13 2 6-7 14-1-8-1-14 7-5-8-13-8z', 1]],
  wren: [['M0 20h32v2H0z', 2], ['M6 6l5 6 4-1c0-5 7-6 8-2l5 1-5 2c0 9-12 11-14 3z', 1]],
  cow: [['M0 21h32v3H0z', 2], ['M4 8h16l1-4 2 2h2l2-2 1 8h-5l-1 9h-3v-5H9v5H6z', 1], [circle(12, 11, 2.3), 2]],
  fox: [['M6 2l7 5h6l7-5v11L16 23 6 13z', 1], ['M7 12l7 3v4zM25 12l-7 3v4z', 2]],
  elk: [['M0 22h32v2H0z', 2], ['M5 11h14l1-4-4-5 3 1 3 3 3-5 2 1-3 5 4 3h-5l-2 12h-2v-6H8v6H6z', 1]],
  bee: [[circle(14, 7, 4), 2], ['M4 15q9-10 23-2v4q-14 8-23-2z', 1], ['M11 11h2v8h-2zM17 11h2v8h-2z', 2]],
  koi: [['M29 12Q19 1 9 11L3 6v12l6-5q10 10 20-1z', 1], [circle(23, 11, 1.3) + circle(16, 12, 2.5), 2]],
  lion: [[circle(16, 12, 10), 1], [circle(16, 12, 6), 2], ['M13 9h2v2h-2zM17 9h2v2h-2zM14 13h4l-2 3z', 1]],
};

/** @type {Record<string, string>} */
const SIMILAR = { snow: 'peak', pass: 'peak', tarn: 'lake', pier: 'lake', dawn: 'sunset', emu: 'heron', yak: 'cow' };
/** For a name that says nothing that we can draw. @type {Motif} */
const PATTERN = [['M0 24 24 0h8v6L14 24z', 1], ['M0 6 6 0h9L0 15z', 2]];

/** Sky, dark and light. A photo has the same colors in every theme. */
const PALETTES = [
  ['#8fc1ee', '#3b4a63', '#ffffff'],
  ['#c9e8f2', '#2f6b4f', '#4c9fd6'],
  ['#f4845f', '#5a2a5c', '#ffdf7e'],
  ['#e8d9b5', '#8a3b2a', '#7fa650'],
  ['#3b4580', '#c9a26b', '#fff6d6'],
  ['#bfe3d0', '#3d4f5c', '#5aa7b8'],
  ['#f9d5dc', '#4a3040', '#e2504c'],
  ['#f6e58d', '#7a4a21', '#4f8a3d'],
  ['#cfe8b8', '#4a3526', '#ffffff'],
  ['#d9ecd0', '#d4621f', '#ffffff'],
  ['#dfe6ee', '#5b4030', '#7fa650'],
  ['#8fc1ee', '#3a3020', '#ffd94a'],
  ['#2f6f8f', '#ff8c42', '#ffffff'],
  ['#f3e3b3', '#8a4b1f', '#f0b95a'],
];

const SVG = 'http://www.w3.org/2000/svg';
const NAMES = Object.keys(MOTIFS);

/**
 * The picture of the first photo that `text` names, such as "owl.jpg", if there is one.
 * @param {string} text
 * @returns {SVGElement[]}
 */
export function photoIn(text) {
  const name = /(\w{1,40})\.jpg/.exec(text)?.[1];
  if (!name) return [];
  const hash = [...name].reduce((sum, letter) => (sum * 31 + letter.charCodeAt(0)) % 9973, 0);
  const known = NAMES.indexOf(name);
  const subject = name.replace(/\d+$/, ''); // hut86.jpg is a hut in other colors
  const motif = MOTIFS[NAMES.find((one) => one === subject || one === SIMILAR[subject]) ?? ''] ?? PATTERN;
  const colors = PALETTES[(known >= 0 ? known : hash) % PALETTES.length];
  const svg = document.createElementNS(SVG, 'svg');
  svg.setAttribute('viewBox', '0 0 32 24');
  svg.setAttribute('class', 'lab-photo');
  svg.ariaHidden = 'true';
  for (const [shape, color] of /** @type {[string, number][]} */ ([['M0 0h32v24H0z', 0], ...motif])) {
    const path = svg.appendChild(document.createElementNS(SVG, 'path'));
    path.setAttribute('d', shape);
    path.setAttribute('fill', colors[color]);
  }
  return [svg];
}

/**
 * Like setText, with the picture of a photo that the text names.
 * @type {(element: Element, text?: string) => void}
 */
export function setIllustrated(element, text = '') {
  if (element.textContent !== text) element.replaceChildren(...photoIn(text), text);
  element.toggleAttribute('hidden', text === '');
}
