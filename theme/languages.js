// Shows a page in the chosen language: selects its tab in each listing, swaps names, and adds --in to commands that
// take it and LAB_LANGUAGE to those that start containers. docs/writing-chapters.md shows the markup.
/// <reference path="settings.js" />
(() => {
  const LABELS = course.SETTINGS.language.options;
  const LANGUAGES = Object.keys(LABELS);
  const START = /\.\/lab exercise (?:start|reset|solution) [\w-]+(?![\w-]|.* --in\b)/g;
  const COMPOSE_UP = /(?<=\$ )docker compose -f examples\/\S+ up\b/g;
  const CPP_FILES = /(?<=^Yours: my\/\S+) +\(\w+\.[ch]pp.*/gm;
  const FLAG = /(?<![\w-])(--?[a-z][\w-]*)/i;

  /** @param {string} flag */
  const whole = (flag) => course.make('span', { className: 'flag' }, flag);

  const codes = [...document.querySelectorAll('main code')];
  codes.forEach(markCppFiles);
  const flags = codes.flatMap(addFlags);
  const variables = codes.flatMap(addVariables);
  for (const code of codes) if (!code.closest('pre')) keepFlagsWhole(code);
  const transcripts = new Set([...flags, ...variables].flatMap((span) => span.closest('pre:not(.tabs pre)') ?? []));
  const listings = Array.from(document.querySelectorAll('main .tabs'), listingPanels);
  const groups = [...listings, ...Array.from(transcripts, commandPanel)].map(addTabs);
  const names = [...document.querySelectorAll('main :is([data-python], [data-typescript])')];
  for (const name of names) name.setAttribute('data-cpp', name.textContent);
  course.follow(({ language }) => show(language));

  /**
   * The transcripts are captured in C++, so the other languages hide their lists of files to edit.
   * @param {Element} code
   */
  function markCppFiles(code) {
    for (const files of code.textContent.matchAll(CPP_FILES)) {
      const [span, range] = [insertSpan(code, files.index), document.createRange()];
      range.setStartAfter(span);
      range.setEndBefore(insertSpan(code, files.index + files[0].length));
      span.dataset.only = 'cpp';
      span.append(range.extractContents());
    }
  }

  /**
   * A line would otherwise break after the hyphens of a flag, such as --step.
   * @param {Element} code
   */
  function keepFlagsWhole(code) {
    for (const text of [...code.childNodes].filter((node) => node instanceof Text)) {
      text.replaceWith(...text.data.split(FLAG).map((part, index) => (index % 2 === 0 ? part : whole(part))));
    }
  }

  /**
   * Puts an empty span, for --in, after the exercise's name in each command that lacks that flag.
   * @param {Element} code
   */
  function addFlags(code) {
    return [...code.textContent.matchAll(START)].map((command) => insertSpan(code, command.index + command[0].length));
  }

  /**
   * Puts an empty span, for LAB_LANGUAGE, before each command that starts a system's containers.
   * @param {Element} code
   */
  function addVariables(code) {
    return [...code.textContent.matchAll(COMPOSE_UP)].map((command) => insertSpan(code, command.index));
  }

  /**
   * @param {Element} code
   * @param {number} offset in the element's text, which the highlighter may have split into several nodes
   */
  function insertSpan(code, offset) {
    const texts = document.createTreeWalker(code, NodeFilter.SHOW_TEXT);
    let text = /** @type {Text} */ (texts.nextNode());
    while (offset > text.length) {
      offset -= text.length;
      text = /** @type {Text} */ (texts.nextNode());
    }
    const span = document.createElement('span');
    text.splitText(offset).before(span);
    return span;
  }

  /**
   * A <details> named after a language becomes its panel; everything else is the C++ panel.
   * @param {Element} box
   */
  function listingPanels(box) {
    /** @type {Record<string, HTMLElement>} */
    const panels = {};
    for (const child of [...box.children]) {
      const summary = child.querySelector(':scope > summary');
      const named = LANGUAGES.find((language) => LABELS[language] === summary?.textContent);
      const language = named ?? 'cpp';
      if (named) summary?.remove();
      panels[language] ??= document.createElement('div');
      panels[language].append(...(named ? child.childNodes : [child]));
    }
    box.replaceChildren(...Object.values(panels));
    return { box, panels };
  }

  /**
   * A transcript is one panel that all languages share, since only its flag differs.
   * @param {Element} transcript
   */
  function commandPanel(transcript) {
    const box = document.createElement('div');
    const panel = document.createElement('div');
    box.className = 'tabs';
    transcript.replaceWith(box);
    box.append(panel);
    panel.append(transcript);
    return { box, panels: Object.fromEntries(LANGUAGES.map((language) => [language, panel])) };
  }

  /**
   * @param {{box: Element, panels: Record<string, HTMLElement>}} group
   * @param {number} number
   */
  function addTabs({ box, panels }, number) {
    const list = document.createElement('div');
    list.setAttribute('role', 'tablist');
    list.setAttribute('aria-label', 'Programming language');
    list.addEventListener('keydown', (event) => moveFocus(event, [...list.querySelectorAll('button')]));
    box.prepend(list);
    return Object.entries(panels).map(([language, panel]) => {
      const tab = document.createElement('button');
      tab.type = 'button';
      tab.id = `tab-${number}-${language}`;
      tab.textContent = LABELS[language];
      panel.id ||= `${tab.id}-panel`;
      panel.tabIndex = 0;
      panel.setAttribute('role', 'tabpanel');
      tab.setAttribute('role', 'tab');
      tab.setAttribute('aria-controls', panel.id);
      tab.addEventListener('click', () => course.choose('language', language, tab));
      list.append(tab);
      return { language, tab, panel };
    });
  }

  /**
   * @param {KeyboardEvent} event
   * @param {HTMLElement[]} tabs
   */
  function moveFocus(event, tabs) {
    const at = tabs.indexOf(/** @type {HTMLElement} */ (event.target));
    const to = { ArrowLeft: at - 1, ArrowRight: (at + 1) % tabs.length, Home: 0, End: -1 }[event.key];
    if (to === undefined || event.altKey || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    event.stopPropagation(); // mdBook would turn the page
    tabs.at(to)?.focus();
    tabs.at(to)?.click();
  }

  /** @param {string} language */
  function show(language) {
    for (const flag of flags) flag.replaceChildren(...(language === 'cpp' ? [] : [' ', whole('--in'), ` ${language}`]));
    for (const variable of variables) variable.textContent = language === 'cpp' ? '' : `LAB_LANGUAGE=${language} `;
    for (const name of names) name.textContent = name.getAttribute(`data-${language}`) ?? name.getAttribute('data-cpp');
    for (const group of groups) {
      const selected = group.find((one) => one.language === language) ?? group[0];
      selected.panel.setAttribute('aria-labelledby', selected.tab.id);
      for (const { tab, panel } of group) {
        tab.setAttribute('aria-selected', String(tab === selected.tab));
        tab.tabIndex = tab === selected.tab ? 0 : -1;
        panel.hidden = panel !== selected.panel;
      }
    }
  }
})();
