// Makes the figures interactive once web/ has been built. Until then, and on the print page, they are stills.
/// <reference path="building.js" />
/// <reference path="version.js" />
(async () => {
  if (!document.querySelector('lab-figure') || /^file:|\/print\.html$/.test(location.protocol + location.pathname))
    return;
  document.addEventListener('lab-caption', (event) => {
    const figure = /** @type {Element} */ (event.target);
    if (/** @type {CustomEvent} */ (event).detail.isMissing) building.wait(figure, ['web:figures']);
    else building.finish(figure);
  });
  const verify = () => siteVersion.verify(['figures.js']);
  const { ok } = await fetch(`${course.root}web/figures.js`, { method: 'HEAD', cache: 'no-cache' }).finally(verify);
  if (ok) await import(siteVersion.urlOf('figures.js')).finally(verify);
})();
