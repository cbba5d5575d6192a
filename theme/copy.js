// The copy button of a transcript takes the commands alone, without the `$` before them and without
// what they printed. mdBook's own script asks this function what to copy.
(() => {
  'use strict';

  const textOf = window.playground_text;

  window.playground_text = (block, ...rest) => {
    const code = block.querySelector('code.language-console');
    return (code && commandsIn(code.textContent)) || textOf(block, ...rest);
  };

  /** A command goes on in the next line after a backslash. */
  function commandsIn(transcript) {
    const commands = transcript.matchAll(/^\$ ((?:.*\\\n)*.*)$/gm);
    return Array.from(commands, ([, command]) => command).join('\n');
  }

  for (const code of document.querySelectorAll('pre > code.language-console')) {
    const button = code.parentElement.querySelector('.clip-button');
    if (!button || !commandsIn(code.textContent)) continue;
    button.title = 'Copy the commands';
    button.setAttribute('aria-label', button.title);
  }
})();
