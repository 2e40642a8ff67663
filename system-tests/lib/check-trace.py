"""Prints one trace from OtlpReceiver's output as a tree, and checks that it has a chain of spans.

    check-trace.py FILE TRACE_ID SERVICE:SPAN...      each span of the chain is the parent of the next
"""
import json
import sys

file, trace, *chain = sys.argv[1:]
with open(file) as lines:
    spans = [json.loads(line) for line in lines if line.startswith('{') and line.endswith('\n')]
spans = sorted((span for span in spans if span['trace'] == trace), key=lambda span: span['startNs'])


def show(span, ancestors):
    """Returns whether the chain ends at this span or below it."""
    attributes = span['attributes']
    path = ancestors + [f"{attributes['service.name']}:{span['name']}"]
    source = attributes.get('stele.member.name', attributes['service.name'])
    print(f"{source:10} {(span['endNs'] - span['startNs']) / 1e6:7.2f} ms  {'  ' * len(ancestors)}{span['name']}")
    below = [show(child, path) for child in spans if child['parent'] == span['id']]
    return path[-len(chain):] == chain or any(below)


ids = {span['id'] for span in spans}
if not any([show(span, []) for span in spans if span['parent'] not in ids]):
    sys.exit(f"trace {trace} lacks {' > '.join(chain)}")
