// Graphs over one time axis, as the contents of an <svg>. It needs no browser, so the book's stills use it too.

/**
 * @typedef {object} Line
 * @property {string} name
 * @property {(number | null)[]} values one for each time; null leaves a gap
 *
 * @typedef {{title: string, lines: Line[]}} Graph its title names the unit; it has one to five lines
 *
 * @typedef {object} ChartState
 * @property {string} label
 * @property {string[]} times the names of two or more evenly spaced moments
 * @property {number} tickEvery how many moments lie between two labels of the time axis
 * @property {Graph[]} graphs
 * @property {{at: number, text: string}[]} marks in order; `at` is an index of `times`, and may be fractional
 */

export const MARGIN = { left: 42, right: 14, top: 24, bottom: 10 };
const GRAPH = { heading: 46, plot: 72, height: 134 };
const LETTER_PX = 6.8;

export const heightOf = (/** @type {number} */ graphs) => MARGIN.top + graphs * GRAPH.height + MARGIN.bottom;

const NUMBERS = new Intl.NumberFormat('en', { maximumFractionDigits: 1 });
const TICKS = new Intl.NumberFormat('en', { notation: 'compact' });
export const format = (/** @type {number | null} */ value) => (value === null ? 'no data' : NUMBERS.format(value));

/** @type {(x: number, y: number, content: string, classes?: string) => string} */
function text(x, y, content, classes = '') {
  const escaped = content.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
  return `<text x="${Math.round(x)}" y="${y}" class="${classes}">${escaped}</text>`;
}

/** @type {(commands: string, classes: string) => string} */
const path = (commands, classes) => `<path d="${commands}" class="${classes}"/>`;

/** The top of a scale: a round number whose half is round too. */
function scaleFor(/** @type {number} */ highest) {
  const power = 10 ** Math.floor(Math.log10(Math.max(1, highest)));
  return [1, 2, 3, 4, 6, 8, 10].map((step) => step * power).find((top) => top >= highest && top % 2 === 0) ?? highest;
}

/** @type {(graph: Graph, top: number, xOf: (index: number) => number, cursor: number) => string[]} */
function drawGraph({ title, lines }, top, xOf, cursor) {
  const right = xOf(lines[0].values.length - 1);
  const scale = scaleFor(Math.max(...lines.flatMap(({ values }) => values.map(Number))));
  const yOf = (/** @type {number} */ value) => Math.round(top + GRAPH.heading + GRAPH.plot * (1 - value / scale));
  const grid = [0, scale / 2, scale].flatMap((value) => [
    path(`M${xOf(0)} ${yOf(value)}H${right}`, 'lab-grid'),
    text(xOf(0) - 8, yOf(value), TICKS.format(value), 'lab-end'),
  ]);
  const drawn = lines.flatMap(({ name, values }, index) => {
    const color = `lab-series-${index + 1}`;
    const points = values.map((value, at) =>
      value === null ? '' : `${typeof values[at - 1] === 'number' ? 'L' : 'M'}${xOf(at)} ${yOf(value)}`,
    );
    const [x, value] = [Math.round(index * Math.min(140, (right + MARGIN.right) / lines.length)), values[cursor]];
    return [
      path(`${points.join('')}M${x} ${top + 27}h14`, `lab-curve ${color}`),
      value === null ? '' : path(`M${xOf(cursor)} ${yOf(value)}h0`, `lab-dot ${color}`),
      text(x + 18, top + 27, `${name}: ${format(value)}`, color),
    ];
  });
  return [text(0, top + 8, title, 'lab-strong'), ...grid, ...drawn];
}

/**
 * @param {ChartState} chart
 * @param {number} width
 * @param {number} [cursor] the index of the time whose values are printed
 */
export function plot({ times, tickEvery, graphs, marks }, width, cursor = times.length - 1) {
  const xOf = (/** @type {number} */ index) =>
    Math.round(MARGIN.left + ((width - MARGIN.left - MARGIN.right) * index) / (times.length - 1));
  const tops = graphs.map((_, index) => MARGIN.top + index * GRAPH.height);
  const rule = (/** @type {number} */ at) =>
    tops.map((top) => `M${xOf(at)} ${top + GRAPH.heading - 6}v${GRAPH.plot + 6}`).join('');
  const axis = heightOf(graphs.length) - MARGIN.bottom;
  let free = width; // where labels would overlap, the later mark keeps its label
  const labels = marks.toReversed().flatMap(({ at, text: words }) => {
    const length = (words.length + 2) * LETTER_PX;
    const fits = xOf(at) + length < free;
    if (xOf(at) > free || (!fits && xOf(at) < length)) return [];
    free = xOf(at) - 12 - (fits ? 0 : length);
    if (fits) return text(xOf(at) - 5, 8, `▼ ${words}`, 'lab-fault');
    return text(xOf(at) + 5, 8, `${words} ▼`, 'lab-fault lab-end');
  });
  const shapes = [
    path(rule(cursor), 'lab-cursor'),
    ...marks.map(({ at }) => path(rule(at), 'lab-fault')),
    ...labels,
    ...graphs.flatMap((graph, index) => drawGraph(graph, tops[index], xOf, cursor)),
    ...times.flatMap((time, index) => (index % tickEvery === 0 ? text(xOf(index), axis, time, 'lab-middle') : [])),
    text(width, MARGIN.top + 8, `Values: ${times[cursor]}`, 'lab-end'),
  ];
  return `<g class="lab-plot">${shapes.join('')}</g>`;
}
