// Puts each sample's JSON below it, to be changed.
import './cluster.js';
import './events.js';
import './picture.js';
import { make } from './part.js';

for (const written of document.querySelectorAll('script[type="application/json"]')) {
  const part = /** @type {import('./part.js').Part} */ (written.parentElement);
  const text = make('textarea');
  text.value = (written.textContent ?? '').trim();
  text.rows = Math.min(12, text.value.split('\n').length);
  text.spellcheck = false;
  text.setAttribute('aria-label', `The state of this ${part.localName}`);
  text.oninput = () => {
    try {
      part.state = JSON.parse(text.value);
      text.removeAttribute('aria-invalid');
    } catch {
      text.setAttribute('aria-invalid', 'true'); // half typed
    }
  };
  part.after(text);
}
