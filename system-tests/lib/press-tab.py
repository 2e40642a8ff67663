#!/usr/bin/env python3
"""press-tab.py SET_UP SHELL...: types each input line TYPED|EXPECTED into a shell on a terminal, then Tab and Enter."""
import os
import pty
import re
import select
import signal
import sys

PATIENCE_SECONDS = 60


def run(terminal, keys):
    """Returns the arguments that the stand-in for stelectl reports."""
    os.write(terminal, keys.encode())
    seen = ""
    while not (ran := re.search(r"ran: (.*) \.\r", seen)):
        if not select.select([terminal], [], [], PATIENCE_SECONDS)[0]:
            sys.exit(f"no result for {keys!r}: {seen!r}")
        seen += os.read(terminal, 4096).decode(errors="replace")
    return ran[1]


def main():
    shell, terminal = pty.fork()
    if shell == 0:
        os.execvpe(sys.argv[2], sys.argv[2:], {**os.environ, "TERM": "dumb"})
    try:
        run(terminal, sys.argv[1] + "; stelectl ready\n")
        for line in sys.stdin:
            typed, expected = line.rstrip("\n").split("|")
            found = run(terminal, f"stelectl {typed}\t\n")
            if found != expected:
                sys.exit(f"'{typed}' became '{found}' instead of '{expected}'")
    finally:
        os.kill(shell, signal.SIGKILL)


main()
