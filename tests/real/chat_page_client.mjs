// The chat page's protocol code without a browser: posts one message, and exits when that is settled.
// Run by test_chat_retries.py, with the flags of the terminal clients.
import { parseArgs } from 'node:util';
import { Talk } from '../../examples/03-chat/programs/page/talk.js';

const text = { type: 'string' };
const { values } = parseArgs({ options: { name: text, room: text, server: text } });
globalThis.location = new URL(`http://${values.server}/`);
globalThis.addEventListener = () => {};

const shown = { settled: (_room, _message, failure) => process.exit(failure ? 1 : 0) };
const talk = new Talk(values.name, new Proxy(shown, { get: (page, name) => page[name] ?? (() => {}) }));
talk.enter(values.room, []);
talk.say(talk.rooms.get(values.room), 'Hi');
