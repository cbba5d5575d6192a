// <lab-chart>: graphs over time. The pointer or the arrow keys choose the moment whose values are shown.
import { Part, setAttribute } from './part.js';
import { format, heightOf, MARGIN, plot } from './plot.js';

/** @import { ChartState } from './plot.js' */

/** @type {Record<string, number | undefined>} */
const KEY_STEPS = { ArrowLeft: -1, ArrowDown: -1, ArrowRight: 1, ArrowUp: 1, Home: -Infinity, End: Infinity };

export class Chart extends Part {
  #svg = document.createElementNS('http://www.w3.org/2000/svg', 'svg');
  #stepsBack = 0; // from the last moment to the cursor
  #drawn = '';

  build() {
    Object.assign(this, { role: 'slider', tabIndex: 0, ariaValueMin: '0' });
    this.#svg.ariaHidden = 'true';
    this.append(this.#svg);
    new ResizeObserver(() => this.draw(this.state)).observe(this);
    this.onpointerdown = this.onpointermove = (/** @type {PointerEvent} */ { clientX }) => {
      const { right, width } = this.getBoundingClientRect();
      const fraction = (right - MARGIN.right - clientX) / (width - MARGIN.left - MARGIN.right);
      this.#moveTo(Math.round(fraction * (this.state.times.length - 1)));
    };
    this.addEventListener('pointerleave', ({ pointerType }) => pointerType === 'mouse' && this.#moveTo(0));
    this.onkeydown = (/** @type {KeyboardEvent} */ event) => {
      const step = KEY_STEPS[event.key];
      if (step === undefined || event.altKey) return;
      event.preventDefault();
      this.#moveTo(this.#stepsBack - step);
    };
  }

  /** @param {number} stepsBack */
  #moveTo(stepsBack) {
    this.#stepsBack = Math.max(0, Math.min(stepsBack, this.state.times.length - 1));
    this.draw(this.state);
  }

  /** @param {ChartState} chart */
  draw(chart) {
    const cursor = Math.max(0, chart.times.length - 1 - this.#stepsBack);
    const shapes = plot(chart, this.clientWidth, cursor);
    if (shapes === this.#drawn || this.clientWidth === 0) return;
    this.#drawn = this.#svg.innerHTML = shapes;
    setAttribute(this.#svg, 'viewBox', `0 0 ${this.clientWidth} ${heightOf(chart.graphs.length)}`);
    const marks = chart.marks.filter(({ at }) => Math.ceil(at) === cursor).map(({ text }) => text);
    const readings = chart.graphs.map(({ title, lines }) =>
      [title, ...lines.map(({ name, values }) => `${name}: ${format(values[cursor])}`)].join(', '),
    );
    this.ariaLabel = chart.label;
    this.ariaValueMax = String(chart.times.length - 1);
    this.ariaValueNow = String(cursor);
    this.ariaValueText = [chart.times[cursor], ...marks, ...readings].join('. ');
  }
}

customElements.define('lab-chart', Chart);
