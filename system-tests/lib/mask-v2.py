"""Reads an HTTP response of the v2 API and prints it without the parts that differ between servers.

usage: mask-v2.py FILE SENT REQUEST

FILE remembers the TTL that each of this server's expirations came from. SENT is the Unix time before the request.
"""
import json
import math
import pathlib
import re
import sys
import time
from datetime import datetime

head, _, body = sys.stdin.read().replace('\r', '').partition('\n\n')
status = head.split('\n')[0]
names = sorted(line.split(':')[0].title() for line in head.split('\n')[1:] if re.match('(?i)x-|location', line))
seen = {}
grants = pathlib.Path(sys.argv[1])
sent = math.floor(float(sys.argv[2].replace(',', '.')) * 1000) / 1000  # Stele's clock has milliseconds
received = time.time()
requested = re.search(r'\bttl=(\d+)', sys.argv[3])


def unix_time(text):
    whole, fraction, zone = re.fullmatch(r'(.{19})(\.\d+)?(.+)', text).groups()
    return datetime.strptime(whole + zone, '%Y-%m-%dT%H:%M:%S%z').timestamp() + float(fraction or 0)


def granted_ttl(expiration):
    """The TTL in the request that set this expiration, if the server counted it from a moment during that request."""
    known = dict(line.split() for line in grants.read_text().splitlines()) if grants.exists() else {}
    if expiration in known:
        return known[expiration]
    if requested and sent <= round(unix_time(expiration) - int(requested[1]), 6) <= received:
        with grants.open('a') as file:
            print(expiration, requested[1], file=file)
        return requested[1]
    return None


def with_masked_ttl(node):
    """A remaining TTL depends on when the server replied. It is masked if it is right for a moment of the request."""
    granted = granted_ttl(node['expiration'])
    end = unix_time(node['expiration'])
    is_right = granted and math.ceil(end - received) <= node['ttl'] <= math.ceil(end - sent)
    return {**node, 'ttl': f'the rest of {granted} s'} if is_right else node


def masked(value, key=None):
    if isinstance(value, dict):
        node = with_masked_ttl(value) if 'expiration' in value and 'ttl' in value else value
        return {k: masked(v, k) for k, v in node.items()}
    if isinstance(value, list):
        return [masked(v) for v in sorted(value, key=lambda node: node.get('key', ''))]
    if key in ('modifiedIndex', 'createdIndex', 'index') and value:
        return seen.setdefault(value, 'N%d' % len(seen))
    if key == 'expiration':
        return 'T'
    if isinstance(value, str):
        value = re.sub(r'/\d{20}\b', '/IN-ORDER', value)
        return re.sub(r'\[(\d+) != \d+\]', r'[\1 != N]', value)
    return value


print(status)
print(' '.join(names))
if body.strip():
    try:
        print(json.dumps(masked(json.loads(body)), ensure_ascii=False))
    except ValueError:
        print(body.strip())
