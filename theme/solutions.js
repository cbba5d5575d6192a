// Ends each solution's fold with the ways to see the whole solution, because most folds print only its main parts.
// It also removes a marker from the listings that only tools/exercise/markers.py needs.
/// <reference path="settings.js" />
/// <reference path="playground.js" />
(() => {
  const { make } = course;

  /** @param {Element} editor */
  async function showSolutionIn(editor) {
    course.unfold(editor);
    await startWidget(editor);
    (editor.querySelector('.ex-frame') ?? editor).scrollIntoView({ block: 'nearest' });
    editor.dispatchEvent(new Event('lab-solution'));
  }

  /** @type {(fold: Element, editor: Element) => void} */
  function addWholeSolution(fold, editor) {
    const step = editor.hasAttribute('step') ? ` --step ${editor.getAttribute('step')}` : '';
    const command = make('code', {}, `./lab exercise solution ${editor.getAttribute('name')}${step}`);
    const button = make('button', { type: 'button', onclick: () => showSolutionIn(editor) }, 'Open the whole solution');
    const offer = make('p', {}, button, ' It opens in the editor, in its own tab, so your code stays as it is.');
    const terminal = make('p', {}, 'To print every change to the starter code as a diff, run ', command, '.');
    fold.append(make('div', { className: 'whole-solution' }, offer, terminal));
    course.isTextOnly.then((isTextOnly) => isTextOnly && offer.remove());
  }

  /** @type {Element | undefined} */
  let editor;
  for (const element of document.querySelectorAll('main :is(lab-exercise, details.solution)')) {
    if (element.localName === 'lab-exercise') editor = element;
    else if (editor) addWholeSolution(element, editor);
  }

  for (const { firstChild: text } of document.querySelectorAll('main .hljs-comment')) {
    if (text instanceof Text) text.data = text.data.replace(/Since step \d+: (.)/, (_, first) => first.toUpperCase());
  }
})();
