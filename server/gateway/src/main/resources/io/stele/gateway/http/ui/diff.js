// The differences between two values, line by line, in bounded time and space.

import {toText} from './bytes.js';
import {element, note} from './dom.js';
import {pathOf} from './fields.js';
import {bytes, count} from './format.js';
import {FORMATTED_BYTES_MAX, HEX_ROW_BYTES, decode, hexOffset, hexRow, hexRows, sliceText} from './value.js';

const EDITS_MAX = 500;
/** A comparison can take as many steps as its lines times its edits. */
const STEPS_MAX = 50_000_000;
const ROWS_MAX = 600;
const BLOCK_ROWS_MAX = 100;
const CONTEXT_ROWS = 3;
const CONTEXT_CHARACTERS = 100;
const CHANGED_CHARACTERS_MAX = 1000;

/** How many items two strings or arrays share at their start, and then at their end. */
function commonEnds(a, b) {
  const length = Math.min(a.length, b.length);
  let [head, tail] = [0, 0];
  while (head < length && a[head] === b[head]) head++;
  while (head + tail < length && a.at(-1 - tail) === b.at(-1 - tail)) tail++;
  return [head, tail];
}

function compareLines(before, after) {
  const [head, tail] = commonEnds(before, after);
  const [a, b] = [before, after].map(lines => lines.slice(head, lines.length - tail));
  const maxEditLength = Math.min(EDITS_MAX, Math.ceil(STEPS_MAX / (a.length + b.length)));
  const edits = Diff.diffArrays(a, b, {maxEditLength});
  const blocks = [
    {value: before.slice(0, head)},
    ...edits ?? [{value: a, removed: true}, {value: b, added: true}],
    {value: before.slice(before.length - tail)},
  ];
  return {blocks: blocks.filter(block => block.value.length > 0), isCoarse: !edits && a.length > 0 && b.length > 0};
}

const shorten = (text, length) => text.length > length ? [sliceText(text, 0, length), '…'] : [text, ''];

/** Marks where a line differs from the one that it replaces, and leaves out what is far from there. */
function markLine(line, other, print) {
  const piece = ([text, ellipsis]) => print(text) + ellipsis;
  if (other === undefined) return piece(shorten(line, CHANGED_CHARACTERS_MAX));
  const [head, tail] = commonEnds(line, other);
  const start = Math.max(0, head - CONTEXT_CHARACTERS);
  return [
    (start > 0 ? '…' : '') + print(sliceText(line, start, head)),
    element('mark', {}, piece(shorten(sliceText(line, head, line.length - tail), CHANGED_CHARACTERS_MAX))),
    piece(shorten(sliceText(line, line.length - tail), CONTEXT_CHARACTERS)),
  ];
}

/** `pathAt` names the fields around the first line of a changed block. */
function renderBlocks(blocks, renderLine, pathAt) {
  const gap = text => element('div', {className: 'gap'}, `⋯ ${text}`);
  const rows = [];
  let [oldLine, newLine] = [0, 0];
  for (const [b, {value: lines, added, removed}] of blocks.entries()) {
    const isChange = added || removed;
    if (isChange && rows.length > ROWS_MAX) return [rows, gap('further changes are not shown')];
    const others = isChange
      && [blocks[b - 1], blocks[b + 1]].find(block => block?.added || block?.removed)?.value || [];
    const head = Math.min(lines.length, isChange ? BLOCK_ROWS_MAX : b > 0 ? CONTEXT_ROWS : 0);
    const tail = Math.min(lines.length - head, !isChange && b < blocks.length - 1 ? CONTEXT_ROWS : 0);
    const hidden = lines.length - head - tail;
    const [tag, kind] = added ? ['ins', 'more added'] : removed ? ['del', 'more removed'] : ['div', 'unchanged'];
    for (let i = 0; i < lines.length; i++) {
      if (i === head && hidden > 1) {
        const path = tail > 0 ? pathAt(blocks[b + 1], oldLine + lines.length, newLine + lines.length).join(' › ') : '';
        rows.push(gap(`${count(hidden)} ${kind} lines${path && `, then a change in ${path}`}`));
        i += hidden - 1;
      } else {
        rows.push(element(tag, {}, renderLine(lines[i], others[i], (removed ? oldLine : newLine) + i)));
      }
    }
    if (!added) oldLine += lines.length;
    if (!removed) newLine += lines.length;
  }
  return rows;
}

export function renderDiff(before, after, format) {
  if (before === after) return note('The value is the same.');
  if (Math.max(before.length, after.length) > FORMATTED_BYTES_MAX) {
    return note(`Values of more than ${bytes(FORMATTED_BYTES_MAX)} are not compared. Download both versions instead.`);
  }
  const isHex = format === 'hex' || (format === 'text' && (toText(before) === null || toText(after) === null));
  const [a, b] = [before, after].map(value => isHex ? {source: value} : decode(value, format));
  if (a.source === b.source) return note('Only white space has changed. The Text view shows it.');
  const [oldLines, newLines] = [a, b].map(({source}) => isHex ? hexRows(source) : source.split('\n'));
  const {blocks, isCoarse} = compareLines(oldLines, newLines);
  const pathAt = ({removed}, oldLine, newLine) =>
    format !== 'protobuf' ? [] : removed ? pathOf(oldLines, oldLine) : pathOf(newLines, newLine);
  const renderLine = (line, other, index) =>
    isHex ? `${hexOffset(index * HEX_ROW_BYTES)}  ${hexRow(line)}` : markLine(line, other, a.print);
  return [
    isCoarse && note('Too many lines differ to match them. They are shown as one replaced block.'),
    element('pre', {id: 'diff', className: isHex ? 'hex' : format, tabIndex: 0},
      renderBlocks(blocks, renderLine, pathAt)),
  ];
}
