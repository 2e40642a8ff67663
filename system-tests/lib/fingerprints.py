"""Hashes the code that a step of the release check depends on. Comments, pages and unrelated tests are left out."""
import ast
import functools
import hashlib
import re
import subprocess
from xml.etree import ElementTree

PAGE = re.compile(r'.*\.md|docs/.*|LICENSE|\.gitignore|\.ci/.*|\.github/.*')
TEST = re.compile(r'(.*/)?src/(test|fakes|samples|sim)/.*|run-test|system-tests/.*')
SCRIPTS_SHARE = ('system-tests/run', 'system-tests/lib/', 'system-tests/data/', 'system-tests/bench/',
                 'system-tests/manual/', 'system-tests/harness/src/main/')
SEEDS_READ = re.compile(r'(.*/)?src/sim/.*|system-tests/(simulator|harness)/(src/main/.*|pom\.xml)')
SEEDS_IGNORE = ('deploy/', 'integrations/', 'perf/', 'client/', 'server/gateway/')

JAVA_TOKEN = re.compile(r'''
    (?P<space> \s+ | //[^\n]* | /\*.*?\*/ )
  | """(?:\\.|[^\\])*?""" | "(?:\\.|[^"\\])*" | '(?:\\.|[^'\\])*'
  | [\w$]+ | [-+&|<>=!:]+ | .''', re.VERBOSE | re.DOTALL)
# These comments tell system-tests/run what to do.
HEADER = re.compile(r'^(?:#!|# (?:Needs|Cases|Cores|Timeout|Reads):).*', re.MULTILINE)
SHELL = re.compile(r'#!.*[/ ](ba)?sh\n|# shellcheck shell=')


def without_comments(path, text):
    """What decides the file's behaviour. A file that does not parse, or has an unknown format, counts whole."""
    if path.endswith(('.java', '.c', '.proto')):
        return ' '.join(token[0] for token in JAVA_TOKEN.finditer(text) if not token['space'])
    if path.endswith(('.yaml', '.flags', '.conf', '.service', 'Containerfile')):
        return re.sub(r'(?m)^[ \t]*#.*\n', '', text)
    if path.endswith(('.js', '.css')):
        return re.sub(r'(?m)^[ \t]*(//.*|/\*(?:(?!\*/)[\s\S])*\*/)\n', '', text)
    header = '\n'.join(HEADER.findall(text))
    if SHELL.match(text):
        printed = subprocess.run(['bash', '--pretty-print'], input=text, text=True, capture_output=True)
        return header + re.sub(r'\n+', '\n', '\n' + printed.stdout) if printed.returncode == 0 else text
    try:
        if path.endswith('.xml'):
            return ElementTree.canonicalize(text, strip_text=True)
        if path.endswith('.py') or text.startswith('#!/usr/bin/env python3'):
            tree = ast.parse(text)
            for node in ast.walk(tree):
                if isinstance(node, (ast.Module, ast.ClassDef, ast.FunctionDef)) and ast.get_docstring(node):
                    del node.body[0]
            return header + ast.unparse(tree)
    except (SyntaxError, ElementTree.ParseError):
        return text
    return text


class Fingerprints:
    """Of the tracked files of a checkout."""

    def __init__(self, root):
        self.root = root
        paths = subprocess.check_output(['git', 'ls-files', '-z'], cwd=root, text=True).split('\0')[:-1]
        self.paths = [path for path in paths if not PAGE.fullmatch(path)]

    def of_seeds(self):
        return self.of(lambda path: SEEDS_READ.fullmatch(path)
                       or not (TEST.fullmatch(path) or path.startswith(SEEDS_IGNORE)))

    def of_script(self, name):
        script = 'system-tests/scripts/' + name
        reads = ' '.join(re.findall(r'(?m)^# Reads:(.*)', (self.root / script).read_text())).split()
        return self.of(lambda path: path == script or path.startswith((*SCRIPTS_SHARE, *reads))
                       or not TEST.fullmatch(path))

    def of(self, counts):
        lines = ''.join(f'{path} {self.of_file(path)}\n' for path in self.paths if counts(path))
        return hashlib.sha256(lines.encode()).hexdigest()[:12]

    @functools.cache
    def of_file(self, path):
        file = self.root / path
        content = file.read_bytes()
        try:
            content = without_comments(path, content.decode()).encode()
        except UnicodeDecodeError:
            pass  # a binary file counts whole
        return f'{file.stat().st_mode & 0o100} {hashlib.sha256(content).hexdigest()}'
