// Prepares a page for paper. Diagrams and playgrounds load only when they near the screen, so printing waits for them.
// A browser's own menu cannot be made to wait: there, whatever has not loaded is replaced by its words.
/// <reference path="settings.js" />
/// <reference path="playground.js" />
/// <reference path="diagrams.js" />
(() => {
  const { make } = course;
  const NO_PICTURE = 'This playground had not loaded yet. Print with Ctrl+P or Cmd+P, which waits for its picture.';
  const LAYOUT_MS = 100;
  const playgrounds = [...document.querySelectorAll('lab-playground')];
  /** @type {Record<string, {title: string, task: string} | undefined>} */
  let tasks = {};
  /** @type {(() => void)[]} */
  const undo = [];

  async function loadTasks() {
    const response = await fetch(`${course.root}web/tasks.json`, { cache: 'no-cache' }).catch(() => undefined);
    if (response?.ok) tasks = await response.json();
  }

  const print = window.print.bind(window);
  const status = make('p', { className: 'print-status', role: 'status' });

  // mdBook's print page calls this by itself.
  window.print = async () => {
    if (status.isConnected) return;
    document.querySelector('main')?.append(status);
    for (const playground of playgrounds) playground.removeAttribute('autoplay');
    const pictures = [drawDiagrams(), ...playgrounds.map(startWidget)];
    for (const [index, picture] of pictures.entries()) {
      status.textContent = `Drawing the pictures for printing: ${Math.floor((100 * index) / pictures.length)}%`;
      await picture;
    }
    status.remove();
    setTimeout(print, LAYOUT_MS);
  };

  addEventListener(
    'keydown',
    (event) => {
      if (event.key !== 'p' || !(event.ctrlKey || event.metaKey) || event.shiftKey || event.altKey) return;
      event.preventDefault();
      window.print();
    },
    { capture: true }, // a playground keeps its keys to itself
  );

  addEventListener('beforeprint', () => {
    for (const playground of playgrounds.filter((one) => !one.querySelector('.pg-frame'))) {
      const { title = 'Playground', task = '' } = tasks[playground.getAttribute('name') ?? ''] ?? {};
      const words = make('p', {}, make('strong', {}, title), make('br', {}), `${task} `, make('em', {}, NO_PICTURE));
      playground.append(words);
      undo.push(() => words.remove());
    }
    // A still has no caption, and a diagram that is not drawn has only its source.
    const pictures = 'lab-figure:not(:has(.fig-caption)), pre:has(> .language-mermaid)';
    for (const words of document.querySelectorAll(`:is(${pictures}) + details:not([open])`)) {
      words.toggleAttribute('open');
      undo.push(() => words.removeAttribute('open'));
    }
  });
  addEventListener('afterprint', () => {
    for (const step of undo.splice(0)) step();
  });

  if (playgrounds.length > 0 && location.protocol !== 'file:') loadTasks();
})();
