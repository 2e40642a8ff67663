// Builds the page. Text from the cluster enters it only as text nodes.

export const byId = id => document.getElementById(id);

/** Children may be nested in arrays. Those that are null, false or empty are left out. */
export function element(tag, properties, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children.flat(Infinity).filter(child => child || child === 0));
  return made;
}

export const badge = (kind, text) => element('span', {className: `badge ${kind}`}, text);
export const muted = (...text) => element('span', {className: 'muted'}, text);
export const note = (...text) => element('p', {className: 'muted'}, text);
export const code = text => element('code', {}, text);
export const pager = (...links) => element('p', {className: 'pager'}, links);

/** An error as part of a sentence. */
export function describe(error) {
  if (error.needsLeader) return 'this member has no leader';
  return error.name === 'TimeoutError' ? 'the member does not answer' : error.message;
}

/** An error that stands alone. */
export const explain = error => error.needsLeader
  ? 'This member has no leader. This request needs one, so a majority of the members must run and reach each other.'
  : describe(error);
export const failure = error => element('p', {className: 'bad', role: 'alert'}, explain(error));

export function table(headings, rows) {
  const row = (tag, cells) => element('tr', {}, cells.map(cell => element(tag, {}, cell)));
  return element('table', {},
    element('thead', {}, row('th', headings)), element('tbody', {}, rows.map(cells => row('td', cells))));
}

export const facts = entries => element('dl', {}, Object.entries(entries).map(([name, value]) =>
  element('div', {}, element('dt', {}, name), element('dd', {}, value))));

function patch(shown, wanted) {
  const children = [...wanted.childNodes];
  while (shown.childNodes.length > children.length) shown.lastChild.remove();
  children.forEach((child, i) => {
    const old = shown.childNodes[i];
    if (!old) shown.append(child);
    else if (old.cloneNode(false).isEqualNode(child.cloneNode(false))) patch(old, child);
    else old.replaceWith(child);
  });
}

/** Updates a section. What has not changed keeps its scroll position and selection, and a link keeps the focus. */
export function fill(id, ...children) {
  const section = byId(id);
  const focused = document.activeElement;
  const list = focused.closest('.rows')?.id;
  patch(section, element('div', {}, children));
  if (!focused.isConnected) {
    const links = [...(byId(list) ?? section).querySelectorAll('a')];
    (links.find(link => link.href === focused.href) ?? links.find(link => link.text === focused.text) ?? section)
      .focus({preventScroll: true});
  }
}
