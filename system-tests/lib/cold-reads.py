"""cold-reads.py PID PAGE_FILE PORT KEYS: the measurements of scripts/cold-reads."""
import base64
import http.client
import json
import os
import random
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

CLIENTS = 16
BLOCK_BYTES = 4096

pid, page_file, port, key_count = int(sys.argv[1]), os.path.realpath(sys.argv[2]), int(sys.argv[3]), int(sys.argv[4])
node = next(task for task in Path(f"/proc/{pid}/task").iterdir() if (task / "comm").read_text() == "stele-node\n")
local = threading.local()


def call(path, **request):
    if not hasattr(local, "connection"):
        local.connection = http.client.HTTPConnection("127.0.0.1", port, timeout=120)
    local.connection.request("POST", "/v3/kv/" + path, json.dumps(request))
    response = local.connection.getresponse()
    body = response.read()
    assert response.status == 200, body
    return json.loads(body)


def key(number):
    return base64.b64encode(b"k/%014d" % number).decode()


def get(number):
    assert call("range", key=key(number))["count"] == "1"


def put(number):
    call("put", key=key(number), value=base64.b64encode(bytes(300 if number % 2 else 2000)).decode())


def list_page(number):
    assert call("range", key=key(number), range_end=key(key_count), limit=30)["kvs"]


def compact():
    call("compaction", revision=call("range", key=key(0))["header"]["revision"], physical=True)


def evict():
    subprocess.run([Path(__file__).parent / "../bench/evict", str(pid), page_file], check=True)


def blocks_read(task):
    figures = dict(line.split(": ") for line in (task / "io").read_text().splitlines())
    return int(figures["read_bytes"]) // BLOCK_BYTES


def usage():
    faults = int((node / "stat").read_text().rpartition(")")[2].split()[9])
    return faults, blocks_read(node), blocks_read(Path(f"/proc/{pid}"))


def measure(name, request, count, beside=lambda: None):
    """The node thread's blocks include those of its faults, and every blocking read takes one at least."""
    evict()
    before, began = usage(), time.monotonic()
    with ThreadPoolExecutor(CLIENTS) as clients:
        background = clients.submit(beside)
        list(clients.map(request, random.Random(name).sample(range(key_count), count)))
        background.result()
    faults, node_blocks, all_blocks = (now - then for now, then in zip(usage(), before))
    print(f"{name:10} {count} requests in {time.monotonic() - began:4.1f} s; the member read {all_blocks} blocks,"
          f" the node thread {node_blocks}, with {faults} major faults", flush=True)
    if all_blocks < count // 4:
        sys.exit(f"{name}: the pages were not evicted")
    return max(faults, node_blocks) * 100 < count


results = [measure("gets", get, 3000), measure("puts", put, 3000), measure("lists", list_page, 1000),
           measure("compaction", get, 3000, compact)]
sys.exit(0 if all(results) else 1)
