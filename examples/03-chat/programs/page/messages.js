// The scrolling list of one room's messages. Names and messages become text nodes, never HTML.
//
// A new message must cost the same however long the list is. So nothing here loops over the lines, and they are grouped
// into blocks that the browser lays out and paints separately.

const BLOCK_LINES = 50;
const MAX_BLOCKS = { following: 20, scrolledUp: 250 }; // older ones are removed, and can be loaded again
const NEAR_THE_END_PX = 80;
const CLOCK = new Intl.DateTimeFormat([], { timeStyle: 'short' });
const NAME_COLORS = 5;
/** It ends before the punctuation of its sentence, and before invisible characters that could disguise it. */
const LINK = /(\bhttps?:\/\/(?:[^\s\p{C}<>"()]|\([^\s\p{C}<>"()]*\))+(?<![.,;:!?'\]]))/iu;

/** @typedef {{id: string, number: number, from: string, text: string, at: number}} Message */

/**
 * @param {string} tag
 * @param {Record<string, string>} attributes
 * @param {(Node | string)[]} children
 */
function element(tag, attributes = {}, ...children) {
  const made = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
  made.append(...children);
  return made;
}

/** @param {string} text */
function withLinks(text) {
  const link = (/** @type {string} */ href) => element('a', { href, target: '_blank', rel: 'noreferrer' }, href);
  return text.split(LINK).map((part, index) => (index % 2 === 1 && URL.canParse(part) ? link(part) : part));
}

export class MessageList {
  #user;
  #older = element('button', { hidden: '' }, 'Older messages');
  #newBelow = element('button', { class: 'primary', hidden: '' });
  #unseen = 0; // messages that have arrived since the user scrolled up
  #blocks = element('div');
  #outbox = element('ol');
  /** @type {Map<string, HTMLElement>} the outbox's lines, by message ID */
  #pending = new Map();
  #isFollowing = true;
  #isComplete = false; // the room has nothing older
  #next = 0;
  #isRefreshDue = false;
  #scrollTop = 0;

  /**
   * @param {string} room
   * @param {string} user
   * @param {() => void} loadOlder
   */
  constructor(room, user, loadOlder) {
    this.#user = user;
    this.#older.onclick = loadOlder;
    const about = { tabindex: '0', role: 'log', 'aria-label': `Messages in ${room}`, 'aria-relevant': 'additions' };
    this.element = element('div', about, element('p', { class: 'note' }, this.#older), this.#blocks, this.#outbox);
    this.element.append(element('p', { class: 'new-below', 'aria-live': 'off' }, this.#newBelow));
    this.#newBelow.onclick = () => {
      this.element.focus(); // the button is about to disappear
      this.scrollToEnd();
    };
    this.element.onscroll = () => this.#noteScroll();
    new ResizeObserver(() => this.#refreshSoon()).observe(this.element);
  }

  /** @param {number} first the number of the next message; a server may send none of those before it */
  beginAt(first) {
    this.#next = first;
    this.#refreshSoon();
  }

  /** The number of the first message in the list, or else of the next message. */
  get oldest() {
    return Number(this.#blocks.querySelector('[data-number]')?.getAttribute('data-number') ?? this.#next);
  }

  /** @type {(message: Message, isHistory: boolean) => void} */
  add(message, isHistory) {
    this.#unseen++;
    this.#append(this.#messageLine(message, isHistory));
  }

  scrollToEnd() {
    this.element.scrollTop = this.element.scrollHeight;
    this.#noteScroll();
  }

  /** @param {string} text */
  addNote(text) {
    this.#append(element('li', { class: 'note' }, text));
  }

  /** @param {Message[]} messages empty if the room has nothing older */
  addOlder(messages) {
    const fromEnd = this.element.scrollHeight - this.element.scrollTop;
    const lines = messages.map((message) => this.#messageLine(message, true));
    this.#isComplete = lines.length === 0;
    if (this.#isComplete) lines.push(element('li', { class: 'note' }, 'Older messages are no longer available.'));
    this.#blocks.prepend(element('ol', {}, ...lines));
    this.#older.hidden = this.#isComplete || this.oldest <= 1;
    this.element.scrollTop = this.element.scrollHeight - fromEnd;
  }

  /**
   * @param {{id: string, text: string}} message
   * @param {string} state
   */
  showPending({ id, text }, state) {
    const line = this.#line(this.#user, text, element('small', { mood: 'warning' }, state));
    const old = this.#pending.get(id);
    if (old?.isEqualNode(line)) return;
    if (old) old.replaceWith(line);
    else this.#outbox.append(line);
    this.#pending.set(id, line);
    this.#refreshSoon();
  }

  /**
   * @param {{id: string, text: string}} message
   * @param {string} [failure]
   */
  settle({ id, text }, failure) {
    this.#pending.get(id)?.remove();
    this.#pending.delete(id);
    if (failure) this.#append(this.#line(this.#user, text, element('small', { mood: 'bad' }, failure)));
  }

  clear() {
    this.#blocks.replaceChildren();
    [this.#isComplete, this.#isFollowing, this.#scrollTop] = [false, true, 0];
  }

  /**
   * @param {string} from
   * @param {string} text
   * @param {(Node | string)[]} labels
   */
  #line(from, text, ...labels) {
    const letters = [...from];
    const color = letters.reduce((sum, letter) => sum + letter.charCodeAt(0), letters[0]?.charCodeAt(0) ?? 0);
    const about = { class: `lab-series-${(color % NAME_COLORS) + 1}`, 'data-initial': letters[0] };
    const body = element('bdi', { class: 'text' }, ...withLinks(text));
    return element('li', about, element('bdi', { class: 'from' }, from), ...labels, body);
  }

  /** @type {(message: Message, isHistory: boolean) => HTMLElement} */
  #messageLine({ number, from, text, at }, isHistory) {
    const line = this.#line(
      from,
      text,
      element('small', {}, CLOCK.format(at * 1000)),
      from === this.#user ? element('small', { mood: 'good' }, 'stored') : '',
      element('small', { class: 'internal' }, `#${number}, ${isHistory ? 'from history' : 'live'}`),
    );
    line.dataset.number = String(number);
    return line;
  }

  /** @param {HTMLElement} line */
  #append(line) {
    const block = this.#blocks.lastElementChild;
    if (block && block.childElementCount < BLOCK_LINES) block.append(line);
    else this.#blocks.append(element('ol', {}, line));
    this.#refreshSoon();
  }

  /** Only scrolling up stops following: the end also moves away when messages arrive. */
  #noteScroll() {
    const { scrollHeight, scrollTop, clientHeight } = this.element;
    if (clientHeight === 0) return; // another room is shown
    if (scrollHeight - scrollTop - clientHeight < NEAR_THE_END_PX) this.#isFollowing = true;
    else if (scrollTop < this.#scrollTop) this.#isFollowing = false;
    this.#scrollTop = scrollTop;
    if (this.#isFollowing) this.#unseen = 0;
    this.#newBelow.hidden = this.#unseen === 0;
    this.#newBelow.textContent = `${this.#unseen} new message${this.#unseen === 1 ? '' : 's'} below`;
  }

  /** A burst of messages causes one layout. */
  #refreshSoon() {
    if (this.#isRefreshDue) return;
    this.#isRefreshDue = true;
    setTimeout(() => {
      this.#isRefreshDue = false;
      this.#noteScroll();
      while (this.#blocks.childElementCount > (this.#isFollowing ? MAX_BLOCKS.following : MAX_BLOCKS.scrolledUp)) {
        this.#blocks.firstElementChild?.remove();
        this.#isComplete = false;
      }
      this.#older.hidden = this.#isComplete || this.oldest <= 1;
      if (this.#isFollowing) this.element.scrollTop = this.element.scrollHeight;
      this.#scrollTop = this.element.scrollTop;
    }, 20);
  }
}
