// A link to the glossary shows the term's definition beside the link. If the glossary cannot be fetched, as in a book
// that was opened from files, the link leads to the glossary as usual.
/// <reference path="settings.js" />
(() => {
  const { make } = course;
  const GLOSSARY = `${course.root}reference/glossary.html`;
  const TIMEOUT_MS = 5000;
  const GAP_PX = 8;
  const main = document.querySelector('main');
  if (!main || location.href.startsWith(GLOSSARY)) return;
  const card = make('dialog', { className: 'definition', popover: 'auto', tabIndex: -1, autofocus: true });
  card.onkeydown = (event) => event.stopPropagation(); // mdBook would swallow Escape, or turn the page

  /** @param {HTMLAnchorElement} link */
  async function fillCard({ hash, href }) {
    const response = await fetch(GLOSSARY, { signal: AbortSignal.timeout(TIMEOUT_MS) });
    const heading = new DOMParser().parseFromString(await response.text(), 'text/html').getElementById(hash.slice(1));
    if (!heading) throw new Error(`The glossary has no entry ${hash}`);
    card.ariaLabel = heading.textContent;
    card.replaceChildren(make('strong', {}, heading.textContent));
    while (heading.nextElementSibling?.matches(':not(h2)')) card.append(heading.nextElementSibling);
    for (const link of card.querySelectorAll('a')) link.href = new URL(link.getAttribute('href') ?? '', GLOSSARY).href;
    card.append(make('a', { href }, 'Open the glossary'));
  }

  /** @param {Element} link */
  function showCardAt(link) {
    main?.append(card);
    card.style.top = `${scrollY}px`; // the card takes the focus, which must not scroll the page
    card.showPopover();
    const { left, top, bottom } = link.getBoundingClientRect();
    const fitsBelow = bottom + GAP_PX + card.offsetHeight <= innerHeight;
    const rightmost = document.documentElement.clientWidth - card.offsetWidth - GAP_PX;
    card.style.left = `${Math.min(left, rightmost)}px`;
    card.style.top = `${scrollY + (fitsBelow ? bottom + GAP_PX : Math.max(0, top - GAP_PX - card.offsetHeight))}px`;
  }

  main.addEventListener('click', async (event) => {
    const link = /** @type {Element} */ (event.target).closest('a');
    const hasModifier = event.ctrlKey || event.metaKey || event.shiftKey || event.altKey;
    if (!link?.href.startsWith(`${GLOSSARY}#`) || link === card.lastChild || hasModifier) return;
    event.preventDefault();
    const isInCard = card.contains(link);
    try {
      await fillCard(link);
      if (isInCard) card.focus();
      else showCardAt(link);
    } catch {
      location.assign(link.href);
    }
  });
})();
