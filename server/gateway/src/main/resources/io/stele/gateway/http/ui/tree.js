// One page of the key tree: the path to a prefix, and the directories and keys in it.

import {directoryOf, parentOf, prefixEnd, printable} from './bytes.js';
import {code, element, muted, note, pager} from './dom.js';
import {count} from './format.js';
import {choice, link} from './route.js';

const PAGE_ROWS = 50;
const ANCESTORS_MAX = 8;

/** Jumps over each directory, so a page takes at most one read and one count for each row. */
async function readRows(store, prefix, start) {
  const rows = [];
  for (let from = start; rows.length <= PAGE_ROWS;) {
    const limit = PAGE_ROWS + 1 - rows.length;
    const pairs = await store.keys(prefix, from, limit);
    for (const {key} of pairs) {
      const directory = key.slice(0, key.indexOf('/', prefix.length) + 1);
      if (!directory) rows.push({path: key});
      else if (rows.at(-1)?.path === directory) rows.at(-1).count++;
      else rows.push({path: directory, isDirectory: true, count: 1, isPartial: directory < start});
    }
    if (pairs.length < limit) break;
    const last = rows.at(-1);
    last.isPartial = last.isDirectory;
    from = last.isDirectory ? prefixEnd(last.path) : `${last.path}\0`;
  }
  return rows;
}

export async function readTree(store, prefix, start) {
  const rows = await readRows(store, prefix, start);
  const next = rows.splice(PAGE_ROWS)[0]?.path;
  const paths = [prefix];
  while (paths[0] !== '') paths.unshift(paths.length < ANCESTORS_MAX ? parentOf(paths[0]) : '');
  const ancestors = paths.map(path => ({path}));
  const uncounted = [...ancestors, ...rows.filter(row => row.isPartial)];
  await Promise.all(uncounted.map(async row => row.count = await store.count(row.path)));
  const isReadable = (await store.readable(prefix)).length > 0;
  return {prefix, ancestors, rows, next, isReadable, isRestricted: store.isRestricted};
}

function ancestorName({path}, parent) {
  return parent ? code(printable(path.slice(parent.path.length), 80) + (path.endsWith('/') ? '' : '…')) : 'All keys';
}

/** `previous`: where the page before this one starts, if that is known. */
export function renderTree({prefix, ancestors, rows, next, isReadable, isRestricted}, {view, key, from}, previous) {
  const row = (className, ...content) => Object.assign(choice(...content), {className});
  const directory = directoryOf(prefix);
  const children = rows.map(({path, isDirectory, count: keys}) => {
    const name = code(printable(path.slice(directory.length) || path, 80));
    return element('li', {}, isDirectory
      ? row('closed', false, {view, prefix: path}, name, muted(count(keys)))
      : row('leaf', path === key, {view, prefix: prefix === directory ? null : prefix, from, key: path}, name));
  });
  const nested = ancestors.reduceRight((inner, ancestor, i) => element('ul', {}, element('li', {},
    row('open', !key && ancestor.path === prefix, {view, prefix: ancestor.path || null},
      ancestorName(ancestor, ancestors[i - 1]), muted(count(ancestor.count))),
    inner)), element('ul', {}, children));
  return [
    element('div', {id: 'tree-rows', className: 'rows'}, nested),
    rows.length === 0 && note(isReadable ? 'There are no keys here.' : 'Your roles may read no keys here.'),
    pager(
      from && link({view, prefix}, 'First page'),
      previous && link({view, prefix, from: previous}, 'Previous page'),
      next && link({view, prefix, from: next}, 'Next page')),
    isRestricted && note('This shows and counts only the keys that your roles may read.'),
  ];
}
