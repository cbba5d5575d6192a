// The page: rooms, members and forms. talk.js speaks the protocol, and messages.js displays a room's messages.
import { element, MessageList } from './messages.js';
import { bytesOf, Talk } from './talk.js';

const MAX_NAME_BYTES = 64;
const $ = (id) => document.getElementById(id);

let talk;
let current; // the name of the room that is shown
const views = new Map(); // by room name

/** Leaves equal text alone, which a screen reader would announce again. */
function setText(node, text) {
  if (node.textContent !== text) node.textContent = text;
}

// ---- Rooms and members --------------------------------------------------------------------------

function addRoom(name, pending = []) {
  const list = new MessageList(name, talk.name, () => loadOlder(name, list));
  const badge = element('span');
  const button = element('button', {}, element('bdi', {}, name), badge);
  button.onclick = () => {
    page.error('');
    showRoom(name);
  };
  const tab = element('li', {}, button);
  $('messages').append(list.element);
  $('rooms').append(tab);
  views.set(name, { list, badge, button, tab, unread: 0, presence: { people: [], others: 0 } });
  talk.enter(name, pending);
}

function showRoom(name) {
  if (!views.has(name)) addRoom(name);
  current = name;
  for (const [other, { list, button }] of views) {
    list.element.hidden = other !== name;
    button.setAttribute('aria-current', other === name);
  }
  const view = views.get(name);
  view.tab.scrollIntoView({ block: 'nearest' });
  setUnread(view, 0);
  showMembers(view.presence);
  page.save();
  $('say').elements.text.focus();
}

function setUnread(view, count) {
  view.unread = count;
  setText(view.badge, count > 0 ? ` (${count} new)` : '');
}

function showMembers({ people, others }) {
  const names = people.flatMap((name, place) => [place > 0 ? ', ' : 'Here: ', element('bdi', {}, name)]);
  $('people').replaceChildren(...names, others > 0 ? ` and ${others} others` : '');
}

async function loadOlder(name, list) {
  if (talk.isReading) return;
  const before = list.oldest;
  page.error('');
  try {
    const messages = await talk.readOlder(talk.rooms.get(name), before);
    if (list.oldest === before) list.addOlder(messages); // otherwise the list was trimmed meanwhile
  } catch (error) {
    page.error(`Cannot load older messages: ${error.message}. Try again later.`);
  }
}

// ---- What talk.js reports -----------------------------------------------------------------------

const page = {
  status(isConnected) {
    setText($('status'), isConnected ? `You are ${talk.name}.` : 'Reconnecting ...');
    $('status').className = isConnected ? '' : 'away';
  },
  cause: (text) => setText($('cause'), text), // of an outage, for as long as it lasts
  error: (text) => setText($('trouble'), text), // until the user's next action
  note: (room, text) => views.get(room.name).list.addNote(text),
  pending: (room, message, state) => views.get(room.name).list.showPending(message, state),
  settled(room, message, failure) {
    views.get(room.name).list.settle(message, failure);
    if (failure) page.error(failure);
  },
  message(room, message, isNew) {
    const view = views.get(room.name);
    view.list.add(message);
    if (isNew && room.name !== current) setUnread(view, view.unread + 1);
  },
  presence(room, presence) {
    views.get(room.name).presence = presence;
    if (room.name === current) showMembers(presence);
  },
  reset(room) {
    const view = views.get(room.name);
    view.list.clear();
    view.list.addNote('The room was reset: earlier messages may be lost.');
    setUnread(view, 0);
  },
  removed({ name }) {
    const { list, tab } = views.get(name);
    list.element.remove();
    tab.remove();
    views.delete(name);
    if (name === current) [current] = views.keys();
    if (current) showRoom(current);
  },
  save() {
    const pending = [...talk.rooms.values()].map((room) => room.pending);
    const session = { name: talk.name, rooms: [...talk.rooms.keys()], current, pending };
    try {
      sessionStorage.setItem('chat', JSON.stringify(session));
    } catch {
      if (pending.flat().length > 0) page.error('Browser storage is unavailable: a reload would lose unsent messages.');
    }
  },
};

// ---- What the user does -------------------------------------------------------------------------

function start(session) {
  $('come-in').hidden = true;
  $('inside').hidden = false;
  talk = new Talk(session.name, page);
  for (const [index, room] of session.rooms.entries()) addRoom(room, session.pending?.[index]);
  showRoom(session.current ?? 'darkroom');
}

function savedSession() {
  try {
    return JSON.parse(sessionStorage.getItem('chat'));
  } catch {
    return null; // storage is disabled
  }
}

/** Calls `submit` with the form's text unless it is blank. If that returns an error message, the text stays. */
function onForm(id, submit) {
  $(id).addEventListener('submit', (event) => {
    event.preventDefault();
    const input = $(id).querySelector('input');
    page.error('');
    const error = input.value.trim() && submit(input.value.replace(/\p{Surrogate}/gu, '\ufffd'));
    if (error) page.error(error);
    else input.value = '';
  });
}

const withName = (use) => (text) =>
  bytesOf(text.trim()) > MAX_NAME_BYTES ? `That name is too long (over ${MAX_NAME_BYTES} bytes).` : use(text.trim());

onForm('come-in', withName((name) => start({ name, rooms: [] })));
onForm('go-to', withName(showRoom));
onForm('say', (text) => (current ? talk.say(talk.rooms.get(current), text) : 'Not sent: enter a room first.'));

$('no-script').remove();
const saved = savedSession();
if (saved) start(saved);
