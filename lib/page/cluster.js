// <lab-cluster>: a map of a cluster with its messages in flight, beside a table of what each member stores.
import { bendOf, pointOn } from './layout.js';
import { keep, make, Part, setAttribute, setText } from './part.js';
import { photoIn, setIllustrated } from './photo.js';

/** @import { Place } from './layout.js' */

/**
 * @typedef {'accent' | 'good' | 'warning' | 'bad' | 'quiet'} Tone a color; the text must say the same
 *
 * @typedef {object} Member
 * @property {string} id
 * @property {string} title
 * @property {Place} place
 * @property {boolean} [isClient]
 * @property {string} [role] "leader"
 * @property {string} [note] "term 3"
 * @property {Tone} [tone]
 * @property {number} [series] instead of a tone: equal numbers get the same color
 * @property {string} [fault] "crashed"; replaces the role, except that a member that is "frozen" keeps it
 * @property {number} [timer] the fraction of its timeout that remains
 *
 * @typedef {{from: string, to: string, isBroken?: boolean, isSlow?: boolean}} Link
 *
 * @typedef {object} Packet
 * @property {string} id
 * @property {string} from
 * @property {string} to
 * @property {number} at the fraction of the link that it has crossed
 * @property {string} label not drawn if the tone is `quiet`
 * @property {Tone} tone
 * @property {boolean} [isLost]
 *
 * @typedef {object} Chip a log entry, a value, a task or a message
 * @property {string} text
 * @property {string} [note]
 * @property {Tone} [tone]
 * @property {number} [series] instead of a tone: equal numbers get the same color
 * @property {boolean} [isSmall] shows only the picture of a photo
 * @property {string} [pending] "not committed": read aloud, and drawn as a dashed outline
 * @property {string} [label] its name, which comes before it
 * @property {string} [mark] what is wrong with it, which highlights it
 * @property {boolean} [isMissing] drawn as the gap where it should be
 * @property {boolean} [isNew]
 * @property {number} [at] its time, in a schedule
 *
 * @typedef {object} Drawing a named part of a member's state
 * @property {string} title
 * @property {'value' | 'tags' | 'log' | 'rows' | 'queue' | 'schedule'} shape
 * @property {Chip[]} chips
 * @property {number} [length] of a queue
 * @property {number} [omitted] how many more chips there are
 * @property {boolean} [isChanged]
 *
 * @typedef {{title: string, isStale?: boolean, cells: Chip[][], drawings?: Drawing[]}} Row
 * @typedef {{caption: string, columns?: string[], rows: Row[]}} Table
 *
 * @typedef {object} ClusterState
 * @property {Member[]} members
 * @property {Link[]} links
 * @property {Table} [table]
 * @property {{ring?: string, dot?: string}} [legend] what the timers and the quiet packets stand for
 * @property {Packet[]} [packets]
 * @property {string} [selected] if given, members and packets are buttons that dispatch `lab-select` with their id
 * @property {boolean} [isMoving] takes the packets out of the tab order
 */

const SERIES_COLORS = 6;
const NODE_RADIUS_PX = 42;
const MIN_LABEL_PX = 76;
const LANE_OFFSET_PX = 9;
const MAX_QUEUE_CELLS = 300;

/**
 * @template {keyof SVGElementTagNameMap} Tag
 * @param {Tag} tag
 */
export const makeSvg = (tag) => document.createElementNS('http://www.w3.org/2000/svg', tag);

export const percent = (/** @type {number} */ fraction) => `${(100 * fraction).toFixed(2)}%`;

export class LabCluster extends Part {
  #links = makeSvg('svg');
  #members = make('div');
  #packets = make('div');
  #map = make('div', 'lab-map', this.#links, this.#members, this.#packets);
  #schedule = make('ol', 'lab-schedule');
  #legend = make('div', 'lab-legend');
  #scene = make('div', 'lab-scene', this.#map, this.#schedule, this.#legend);
  #contents = make('div', 'lab-contents');
  #caption = make('caption');
  #head = make('tr');
  #body = make('tbody');
  #size = { width: 1, height: 1 };
  #drawnTable = '';

  build() {
    this.#links.setAttribute('aria-hidden', 'true');
    this.#links.setAttribute('viewBox', '0 0 1 1');
    this.#links.setAttribute('preserveAspectRatio', 'none');
    const table = make('table', '', this.#caption, make('thead', '', this.#head), this.#body);
    this.#contents.append(table);
    this.append(make('div', 'lab-panes', this.#scene, this.#contents));
    new ResizeObserver(([{ contentRect }]) => {
      this.#size = contentRect;
      this.draw(this.state);
    }).observe(this.#map);
    this.#map.addEventListener('click', (event) => this.#select(event));
    this.#packets.addEventListener('pointerdown', (event) => this.#select(event)); // it moves before a click ends
  }

  /** @param {Event} event */
  #select({ target }) {
    const detail = /** @type {Element} */ (target).closest('button')?.dataset.key;
    if (detail) this.dispatchEvent(new CustomEvent('lab-select', { detail, bubbles: true }));
  }

  /** @param {ClusterState} state */
  draw({ members, links, table, legend, packets = [], selected, isMoving }) {
    const byId = new Map(members.map((member) => [member.id, member]));
    const member = (/** @type {string} */ id) => /** @type {Member} */ (byId.get(id));
    const tag = selected === undefined ? 'div' : 'button';
    /** @type {(element: Element, id: string) => void} */
    const press = (element, id) =>
      setAttribute(element, 'aria-pressed', tag === 'div' ? undefined : String(id === selected));
    const clients = members.filter(({ isClient }) => isClient).length;
    this.#map.style.setProperty('--lab-clients', String(clients));
    this.#map.classList.toggle('lab-sparse', members.length <= 3 && members.length - clients <= 2);
    this.#map.classList.toggle('lab-flat', members.every(({ place }) => Math.abs(place.y - 0.5) < 0.01));
    const places = members.map(({ place }) => place);
    /** @type {(ends: {from: string, to: string}) => Place} */
    const bend = ({ from, to }) => bendOf(member(from).place, member(to).place, places, this.#size);
    keep(
      this.#links,
      links,
      ({ from, to }) => `${from} ${to}`,
      () => makeSvg('path'),
      (line, link) => {
        const [start, control, end] = [member(link.from).place, bend(link), member(link.to).place].map(coordinates);
        setAttribute(line, 'd', `M${start}Q${control} ${end}`);
        setAttribute(line, 'class', link.isBroken ? 'lab-broken' : link.isSlow ? 'lab-slow' : undefined);
      },
    );
    keep(
      this.#members,
      members,
      ({ id }) => id,
      () => makeMember(tag),
      (element, one) => {
        drawMember(element, one);
        // A label is centered on its member, and must not cross the map's edge.
        const space = 2 * Math.min(one.place.x, 1 - one.place.x) * this.#size.width;
        element.style.setProperty('--lab-label-space', `${Math.max(MIN_LABEL_PX, Math.floor(space))}px`);
        press(element, one.id);
      },
    );
    keep(
      this.#packets,
      packets,
      ({ id }) => id,
      () => make(tag, 'lab-packet', make('span')),
      (element, packet) => {
        this.#drawPacket(element, packet, member(packet.from), member(packet.to), bend(packet));
        // The copies of a broadcast would cover each other's labels.
        const first = packets.find(({ from, label }) => from === packet.from && label === packet.label);
        setIllustrated(element.children[0], packet === first && packet.tone !== 'quiet' ? packet.label : '');
        setAttribute(element, 'tabindex', isMoving || packet.isLost ? '-1' : undefined);
        press(element, packet.id);
      },
    );
    this.#drawLegend(legend, links);
    this.#contents.toggleAttribute('hidden', !table);
    this.#scene.classList.toggle('lab-scheduled', table?.rows.some(isScheduled) ?? false);
    if (table) this.#drawTable(table);
  }

  /**
   * @param {ClusterState['legend']} legend
   * @param {Link[]} links
   */
  #drawLegend(legend, links) {
    const slow = links.some(({ isSlow }) => isSlow) && 'slow link';
    const broken = links.some(({ isBroken }) => isBroken) && 'partition';
    const keys = Object.entries({ ...legend, slow, broken }).filter(([, text]) => text);
    this.#legend.toggleAttribute('hidden', !legend);
    keep(
      this.#legend,
      keys,
      ([key]) => key,
      () => make('span'),
      (item, [, text]) => setText(item, text || ''),
    );
  }

  /**
   * A packet travels from edge to edge, and keeps to the right so that replies pass requests.
   * @param {HTMLElement} element
   * @param {Packet} packet
   * @param {Member} from
   * @param {Member} to
   * @param {Place} bend
   */
  #drawPacket(element, { at, label, tone, isLost }, from, to, bend) {
    const { width, height } = this.#size;
    const [dx, dy] = [(to.place.x - from.place.x) * width, (to.place.y - from.place.y) * height];
    const length = Math.hypot(dx, dy) || 1;
    const margin = Math.min(NODE_RADIUS_PX / length, 0.4);
    const { x, y } = pointOn(from.place, bend, to.place, margin + at * (1 - 2 * margin));
    element.style.left = percent(x - ((dy / length) * LANE_OFFSET_PX) / width);
    element.style.top = percent(y + ((dx / length) * LANE_OFFSET_PX) / height);
    element.style.setProperty('--lab-heading', `${Math.atan2(dy, dx).toFixed(2)}rad`);
    setAttribute(element, 'data-tone', isLost && tone !== 'quiet' ? 'bad' : tone);
    element.classList.toggle('lab-lost', isLost === true);
    element.classList.toggle('lab-below', dx > 0);
    setAttribute(element, 'title', `${label} from ${from.title} to ${to.title}${isLost ? ', lost' : ''}`);
    setAttribute(element, 'aria-label', element.localName === 'button' ? element.title : undefined);
  }

  /** @param {Table} table */
  #drawTable(table) {
    const json = JSON.stringify(table);
    if (json === this.#drawnTable) return;
    this.#drawnTable = json;
    const { caption, columns = [], rows } = table;
    setText(this.#caption, caption);
    this.#head.hidden = columns.length === 0;
    this.#head.replaceChildren(make('td'), ...columns.map((title) => makeHeader('col', title)));
    this.#body.classList.toggle('lab-aligned', columns.length > 0);
    this.#body.replaceChildren(...rows.filter((row) => !isScheduled(row)).map(makeRow));
    this.#schedule.replaceChildren(...makeSchedule(rows.filter(isScheduled)));
  }
}

/** @param {number} [series] */
const colorOf = (series) =>
  series === undefined ? undefined : `series-${((series + SERIES_COLORS - 1) % SERIES_COLORS) + 1}`;

const coordinates = (/** @type {Place} */ { x, y }) => `${x.toFixed(4)} ${y.toFixed(4)}`;

/** @param {'div' | 'button'} tag */
function makeMember(tag) {
  const label = make('span', 'lab-label', make('b'), ' ', make('span'));
  const ring = makeSvg('svg');
  ring.innerHTML = '<rect width="100%" height="100%" pathLength="1"/>';
  ring.setAttribute('aria-hidden', 'true');
  return make(tag, 'lab-member', make('span', 'lab-title'), ' ', label, ring);
}

/** @type {(element: HTMLElement, member: Member) => void} */
function drawMember(element, { title, place, isClient = false, role, note, tone, series, fault, timer }) {
  const [name, label, ring] = element.children;
  setAttribute(ring.children[0], 'ry', isClient ? '9.5' : '50%');
  element.style.left = percent(place.x);
  element.style.top = percent(place.y);
  element.style.setProperty('--lab-timer', Math.max(0, timer ?? 0).toFixed(3));
  element.classList.toggle('lab-above', !isClient && place.y < 0.4); // clear of the links
  element.classList.toggle('lab-client', isClient);
  const isFrozen = fault === 'frozen';
  element.classList.toggle('lab-frozen', isFrozen);
  element.classList.toggle('lab-faulty', fault !== undefined && !isFrozen);
  setAttribute(element, 'data-tone', isFrozen ? 'series-3' : fault ? 'bad' : (tone ?? colorOf(series)));
  setText(name, title);
  setIllustrated(label.children[0], isFrozen && role ? `frozen ${role}` : (fault ?? role));
  setIllustrated(label.children[1], note);
}

/** @type {(scope: string, title: string) => HTMLElement} */
const makeHeader = (scope, title) => Object.assign(make('th', '', title), { scope });

/** @param {Row} row */
function makeRow({ title, isStale, cells, drawings = [] }) {
  const filled = cells.map((chips) => make('td', '', ...drawings.map(makeDrawing), ...chips.map(makeChip)));
  return make('tr', isStale ? 'lab-stale' : '', makeHeader('row', title), ...filled);
}

const isScheduled = (/** @type {Row} */ { drawings }) => drawings?.[0]?.shape === 'schedule';

/**
 * Gives each row a column, and each chip a line of its own, in the order of time.
 * @param {Row[]} rows
 */
function makeSchedule(rows) {
  return rows
    .flatMap(({ title, drawings = [] }, column) => drawings[0].chips.map((chip) => ({ title, column, chip })))
    .sort((a, b) => (a.chip.at ?? 0) - (b.chip.at ?? 0))
    .map(({ title, column, chip }) => {
      const line = make('li', '', make('span', 'lab-unseen', `${title}: `), makeItem(chip));
      Object.assign(line.style, { width: percent(1 / rows.length), marginLeft: percent(column / rows.length) });
      return line;
    });
}

/** @param {Drawing} drawing */
function makeDrawing({ title, shape, chips, length = 0, omitted = 0, isChanged = false }) {
  const items = make('span', 'lab-items', ...chips.map(makeItem));
  if (omitted > 0) items.prepend(make('small', '', `${omitted} more`), ' ');
  if (chips.length === 0) items.append(make('small', '', 'none'), ' ');
  if (length > 0) {
    const cells = Array.from({ length: Math.min(length, MAX_QUEUE_CELLS) }, () => make('i'));
    items.append(make('span', 'lab-cells', ...cells));
  }
  items.style.counterReset = `lab-entry ${omitted}`;
  const drawing = make('div', 'lab-drawing', make('span', 'lab-name', title), ' ', items);
  drawing.dataset.shape = shape;
  drawing.classList.toggle('lab-changed', isChanged);
  return drawing;
}

/** @param {Chip} chip */
function makeItem(chip) {
  const { label, mark, isMissing = false, isNew = false } = chip;
  const drawn = makeChip(chip);
  drawn.classList.toggle('lab-missing', isMissing);
  drawn.classList.toggle('lab-new', isNew);
  const item = make('span', mark ? 'lab-item lab-marked' : 'lab-item', drawn);
  if (label !== undefined) item.prepend(make('span', 'lab-key', label), ' ');
  if (mark) item.append(make('strong', '', mark), ' ');
  return item;
}

/** @param {Chip} chip */
function makeChip({ text, note, tone, series, isSmall, pending }) {
  const photo = photoIn(text);
  const name = make('span', isSmall && photo.length > 0 ? 'lab-unseen' : '', text);
  const chip = make('span', pending ? 'lab-chip lab-pending' : 'lab-chip', ...photo, name, ' ');
  if (note) chip.append(make('small', '', note), ' ');
  if (pending) chip.append(make('span', 'lab-unseen', `${pending} `));
  chip.title = [text, note, pending].filter(Boolean).join(', ');
  setAttribute(chip, 'data-tone', colorOf(series) ?? tone);
  return chip;
}

customElements.define('lab-cluster', LabCluster);
