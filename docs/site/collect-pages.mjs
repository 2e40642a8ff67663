// collect-pages.mjs DIRECTORY: copies the manual there, with all that it links to.
// A source file or a directory becomes a page too, so a reader needs no checkout.
import {execFileSync} from 'node:child_process';
import {cpSync, existsSync, mkdirSync, readFileSync, writeFileSync} from 'node:fs';
import {posix as path} from 'node:path';
import {contents, isImage, pageOf, parse, references} from './manual.mjs';

const output = process.argv[2];
const files = execFileSync('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], {encoding: 'utf8'})
  .split('\0').filter(existsSync);
const filesIn = (directory) => files.filter((file) => file.startsWith(`${directory}/`));

function fail(message) {
  console.error(message);
  process.exitCode = 1;
}

function writeSourcePage(file, body) {
  const page = path.join(output, pageOf(file));
  mkdirSync(path.dirname(page), {recursive: true});
  const options = 'search: false\naside: false\nprev: false\nnext: false';
  writeFileSync(page, `---\n${options}\n---\n# \`${path.basename(file)}\`\n\nIn the repository: \`${file}\`\n\n${body}\n`);
}

function codeBlock(file) {
  const text = readFileSync(file, 'utf8');
  const fence = '`'.repeat(Math.max(2, ...(text.match(/`+/g) ?? []).map((run) => run.length)) + 1);
  return `${fence}${file.match(/\.(java|xml|yaml)$/)?.[1] ?? 'text'}\n${text.trimEnd()}\n${fence}`;
}

const wanted = new Set(files.filter((file) => /^(docs\/.+|[^/]+)\.md$/.test(file)));
const listed = ['README.md', ...contents().flatMap((part) => part.pages).map((page) => page.file)];
for (const page of wanted) {
  if (!listed.includes(page)) {
    fail(`${page} is missing from the table under "Manual" in README.md`);
  }
}

// The loop also visits what it adds.
for (const file of wanted) {
  if (file.endsWith('.md')) {
    cpSync(file, path.join(output, pageOf(file)));
    for (const {file: target} of references(file, parse(file))) {
      if (files.includes(target) || filesIn(target).length > 0) wanted.add(target);
      else fail(`${file} links to ${target}, which is not in the repository`);
    }
  } else if (isImage(file)) {
    cpSync(file, path.join(output, 'public', file));
  } else if (files.includes(file)) {
    writeSourcePage(file, codeBlock(file));
  } else {
    const sections = filesIn(file).map((each) => `## \`${path.relative(file, each)}\`\n\n${codeBlock(each)}`);
    writeSourcePage(file, sections.join('\n\n'));
  }
}
