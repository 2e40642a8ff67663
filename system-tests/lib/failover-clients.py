"""failover-clients.py CLIENTS SECONDS kill|fill HOST=PID...: whether a cluster serves before and after a fault.

"kill" kills the leader. "fill" fills its disk, which is mounted at ./HOST, sends large puts, and frees the disk again.

In each of the two rounds, every client puts a key and reads it back within SECONDS, over its own connection to etcd's
JSON API. After a failure it tries the next member. Prints one line, which begins with "served" if all clients were.
"""
import asyncio
import base64
import collections
import errno
import json
import os
import signal
import sys
import time

CALL_SECONDS = 15
LARGE_PUTS_MAX = 200  # of 1 MB; more than the space that either server has reserved
count, seconds, fault = int(sys.argv[1]), int(sys.argv[2]), sys.argv[3]
pids = dict(member.split("=") for member in sys.argv[4:])
hosts = list(pids)
failures = collections.Counter()


class Refused(Exception):
    pass


class NotServed(Exception):
    pass


FAILURES = (Refused, OSError, EOFError, asyncio.TimeoutError)


def text(value):
    return base64.b64encode(value.encode()).decode()


async def read_body(reader, head):
    if "content-length:" in head:
        return await reader.readexactly(int(head.split("content-length:")[1].split()[0]))
    body = b""
    while length := int(await reader.readuntil(b"\r\n"), 16):
        body += (await reader.readexactly(length + 2))[:-2]
    while await reader.readuntil(b"\r\n") != b"\r\n":
        pass  # trailers
    return body


class Client:
    def __init__(self, number):
        self.key = text(f"client/{number}")
        self.turn = number
        self.reader = self.writer = None

    def host(self):
        return hosts[self.turn % len(hosts)]

    async def post(self, path, request):
        if self.writer is None:
            self.reader, self.writer = await asyncio.open_connection(self.host(), 2379)
        body = json.dumps(request)
        self.writer.write(
            f"POST /v3/{path} HTTP/1.1\r\nHost: {self.host()}\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
        head = (await self.reader.readuntil(b"\r\n\r\n")).decode().lower()
        reply = await read_body(self.reader, head)
        if head.split()[1] != "200":
            raise Refused(reply.decode().strip())
        return json.loads(reply)

    def move_on(self):
        if self.writer is not None:
            self.writer.close()
        self.writer = None
        self.turn += 1

    async def call(self, path, **request):
        while True:
            try:
                return await asyncio.wait_for(self.post(path, request), CALL_SECONDS)
            except FAILURES as failure:
                failures[str(failure) if isinstance(failure, Refused) else type(failure).__name__] += 1
                self.move_on()
                await asyncio.sleep(0.5)

    async def put_and_read(self, when):
        key = text(f"{self.key}/{when}")  # a put that timed out in the first round may still be applied
        await self.call("kv/put", key=key, value=self.key)
        reply = await self.call("kv/range", key=key)
        assert [pair["value"] for pair in reply.get("kvs", [])] == [self.key], f"a write was lost: {reply}"


async def finish(work, what):
    began = time.monotonic()
    done, pending = await asyncio.wait([asyncio.create_task(each) for each in work], timeout=seconds)
    for task in done:
        task.result()
    if pending:
        raise NotServed(f"{len(pending)} {what} for {seconds} s; failures: {failures.most_common(2)}")
    return time.monotonic() - began


async def find_leader(client):
    while (status := await client.call("maintenance/status")).get("leader") != status["header"]["member_id"]:
        client.move_on()
        await asyncio.sleep(0.1)


async def fill_disk(client):
    """Fills the disk of the client's member, and puts through the next member until three puts in a row have failed."""
    path = f"{client.host()}/filler"
    with open(path, "wb", buffering=0) as filler:
        try:
            while True:
                filler.write(bytes(1 << 20))
        except OSError as failure:
            if failure.errno != errno.ENOSPC:
                raise
    turn, failed = client.turn + 1, 0
    writer = Client(turn)
    for _ in range(LARGE_PUTS_MAX):
        try:
            await asyncio.wait_for(writer.post("kv/put", {"key": writer.key, "value": text("x" * 10**6)}), CALL_SECONDS)
            failed = 0
        except FAILURES:
            writer.move_on()
            writer.turn = turn
            failed += 1
            if failed == 3:
                break
            await asyncio.sleep(1)
    os.remove(path)


async def main():
    clients = [Client(number) for number in range(count)]
    try:
        before = await finish([each.put_and_read("before") for each in clients], "clients waited before the fault")
        at_leader = Client(0)
        await finish([find_leader(at_leader)], "client found no leader")
        if fault == "fill":
            await fill_disk(at_leader)
        else:
            os.kill(int(pids[at_leader.host()]), signal.SIGKILL)
        after = await finish([each.put_and_read("after") for each in clients], "clients waited after the fault")
        print(f"served in {before:.1f} s before the fault, and in {after:.1f} s after it", flush=True)
    except NotServed as reason:
        print(f"not served: {reason}", flush=True)
    os._exit(0)  # without waiting for the clients that still try


asyncio.run(main())
