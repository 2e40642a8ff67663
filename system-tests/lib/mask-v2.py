"""Reads an HTTP response of the v2 API and prints it without the parts that differ between servers."""
import json
import re
import sys

head, _, body = sys.stdin.read().replace('\r', '').partition('\n\n')
status = head.split('\n')[0]
names = sorted(line.split(':')[0].title() for line in head.split('\n')[1:] if re.match('(?i)x-|location', line))
seen = {}


def masked(value, key=None):
    if isinstance(value, dict):
        return {k: masked(v, k) for k, v in value.items()}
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
