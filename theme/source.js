// Says how to get the course from this copy of the site: from the repository that book.toml names, or else as the
// archive that web/build makes. The front page has one such place, and Prerequisites has a step for each system.
/// <reference path="settings.js" />
(async () => {
  const { make } = course;
  const repository = document.querySelector('meta[name="lab-repository"]')?.getAttribute('content');
  const href = `${course.root}web/course.tar.gz`;
  const hasArchive = !repository && !(await course.isTextOnly);

  /** @param {string} text */
  const code = (text) => make('code', { className: 'hljs' }, text);

  function offerOnFrontPage() {
    const archive = make('a', { href, download: 'course.tar.gz' }, 'course.tar.gz');
    const fetched = repository ? `git clone ${repository} course` : 'tar -xzf course.tar.gz';
    const words = repository
      ? ['Clone ', make('a', { href: repository }, 'the repository'), ', and start the course:']
      : ['Download ', archive, ', the source of this site and of all four systems. Then start the course:'];
    const commands = make('pre', {}, code(`${fetched}\ncd course\n./lab up`));
    document.querySelector('.source')?.replaceChildren(make('p', {}, ...words), commands);
  }

  /**
   * The step is written for the archive. Its data-git is the command that installs Git on that system.
   * @param {Element} step
   */
  function adaptStep(step) {
    if (hasArchive) {
      Object.assign(step.querySelector('a') ?? {}, { href, download: 'course.tar.gz' });
    } else if (repository) {
      const link = make('a', { href: repository }, 'the repository');
      step.replaceChildren('If you have no Git, run ', code(step.getAttribute('data-git') ?? ''), '. Clone ', link);
      step.append(' with ', code(`git clone ${repository} ~/course`), '.');
    } else {
      step.replaceChildren('This copy of the book has no download, so use the course directory that it came from. ');
      step.append('The next step assumes that it is ', code('~/course'), '.');
    }
  }

  if (!course.isServed && (hasArchive || repository)) offerOnFrontPage();
  for (const step of document.querySelectorAll('.get-source')) adaptStep(step);
})();
