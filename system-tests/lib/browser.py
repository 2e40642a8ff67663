"""Drives Chromium through WebDriver, for the scripts that test /ui."""

import base64
import contextlib
import http.client
import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path


def call(port, path, body=None, token='', method='POST'):
    with contextlib.closing(http.client.HTTPConnection('127.0.0.1', port, timeout=40)) as connection:
        connection.request(method, path, json.dumps(body or {}).encode(), {'Authorization': token})
        response = connection.getresponse()
        text = response.read()
    if response.status != 200:
        raise OSError(f'{path}: {response.status} {text[:500]}')
    return json.loads(text)


def until(what, condition):
    deadline, error = time.monotonic() + 40, ''
    while time.monotonic() < deadline:
        try:
            if result := condition():
                print('ok   ', what, flush=True)
                return result
        except OSError as failure:
            error = failure
        time.sleep(0.25)
    sys.exit(f'FAIL  {what} {error}')


def free_ports(count):
    with contextlib.ExitStack() as sockets:
        return [sockets.enter_context(socket.create_server(('127.0.0.1', 0))).getsockname()[1] for _ in range(count)]


def spawn(cleanup, command, **options):
    process = cleanup.enter_context(subprocess.Popen(command, stdout=subprocess.DEVNULL, **options))
    cleanup.callback(process.terminate)
    cleanup.callback(process.send_signal, signal.SIGCONT)
    return process


class Browser:
    """A WebDriver session. The browser takes its certificates from .pki/nssdb in `home`."""

    def __init__(self, cleanup, home, screenshots, preferences=None):
        if not shutil.which('chromedriver'):
            sys.exit("chromedriver is not on the PATH; on Debian, install chromium and chromium-driver")
        self.screenshots = screenshots
        [self.port] = free_ports(1)
        spawn(cleanup, ['chromedriver', f'--port={self.port}'], env={**os.environ, 'HOME': home})
        until('chromedriver runs', lambda: call(self.port, '/status', method='GET'))
        flags = ['--headless', '--disable-gpu', '--disable-background-networking', '--disable-component-update',
                 '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1', '--hide-scrollbars',
                 '--window-size=1320,1180'] + (['--no-sandbox'] if os.geteuid() == 0 else [])
        options = {'goog:chromeOptions': {'args': flags, 'prefs': preferences or {}}}
        session = call(self.port, '/session', {'capabilities': {'alwaysMatch': options}})
        self.session = '/session/' + session['value']['sessionId']
        cleanup.callback(self.send, '', method='DELETE')

    def send(self, path, body=None, method='POST'):
        return call(self.port, self.session + path, body, method=method)['value']

    def act(self, selector, action, body=None):
        [element] = self.send('/element', {'using': 'css selector', 'value': selector}).values()
        self.send(f'/element/{element}/{action}', body)

    def run(self, script, *arguments):
        return self.send('/execute/sync', {'script': script, 'args': arguments})

    def text(self, selector):
        script = 'return document.querySelector(arguments[0])?.innerText ?? ""'
        return self.run(script, selector)

    def shows(self, selector, text):
        until(f'{selector} shows {text}', lambda: text in self.text(selector))

    def screenshot(self, name):
        if self.screenshots:
            os.makedirs(self.screenshots, exist_ok=True)
            script = 'return Math.max(720, document.body.offsetHeight) + outerHeight - innerHeight'
            height = self.run(script)
            self.send('/window/rect', {'width': 1320, 'height': height})
            Path(self.screenshots, name + '.png').write_bytes(base64.b64decode(self.send('/screenshot', method='GET')))

    def check_console(self):
        """Script errors and violations of the Content-Security-Policy appear there."""
        if errors := [line for line in self.send('/se/log', {'type': 'browser'}) if line['source'] != 'network']:
            sys.exit(f'FAIL  browser console: {errors}')
