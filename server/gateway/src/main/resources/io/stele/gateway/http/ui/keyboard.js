// Shortcuts. Every control is a link or a form field, so Tab and Enter reach all of them too.

const visible = selector => document.querySelector(`main:not([hidden]) ${selector}`);

function moveInList(key, target) {
  const list = target.closest('.rows') ?? visible('.rows');
  const links = [...list?.querySelectorAll('a') ?? []];
  const at = links.indexOf(target);
  if (at < 0) return key === 'ArrowDown' && (list?.querySelector('[aria-current]') ?? links[0]);
  return links[{ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: links.length - 1}[key]];
}

/** The row that an arrow opens: the focused one, or the directory above the open one. */
function openInTree(key, target) {
  if (!target.closest('#tree-rows')) return null;
  if (key === 'ArrowRight') return target;
  return key === 'ArrowLeft' && [...document.querySelectorAll('#tree-rows .open')].at(-2);
}

function nextFocus(key, target) {
  if (target.matches('input')) return key === 'ArrowDown' && moveInList(key, target);
  if (key === '/') return visible('input');
  if (key === 'v') return visible('#version-rows [aria-current]') ?? visible('#version-rows a');
  if (key === 't') return visible('#tree-rows [aria-current]') ?? visible('#tree-rows a');
  return !target.matches('pre, select') && moveInList(key, target);
}

export function onKey(event) {
  if (event.altKey || event.ctrlKey || event.metaKey) return;
  const opened = openInTree(event.key, event.target);
  const focused = !opened && nextFocus(event.key, event.target);
  if (opened) opened.click();
  else if (focused) focused.focus();
  else return;
  if (event.key === '/') focused.selectionStart = focused.value.length;
  event.preventDefault();
}
