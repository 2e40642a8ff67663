"""relay.py SERVER_PORT PORT:DELAY_MS:BYTES_PER_SECOND...

Relays loopback connections. The replies of all connections to one port share its rate, and are then delayed.
"""
import asyncio
import sys
import time


async def listen(port, delay_ms, rate):
    free_at = 0

    async def serve(client_in, client_out):
        server_in, server_out = await asyncio.open_connection("127.0.0.1", int(sys.argv[1]))
        replies = asyncio.Queue()

        async def forward():
            while data := await client_in.read(65536):
                server_out.write(data)
            server_out.close()

        async def receive():
            nonlocal free_at
            while data := await server_in.read(16384):
                free_at = max(free_at, time.monotonic()) + len(data) / rate
                replies.put_nowait((free_at + delay_ms / 1000, data))
            replies.put_nowait(None)

        async def deliver():
            while reply := await replies.get():
                await asyncio.sleep(reply[0] - time.monotonic())
                client_out.write(reply[1])
            client_out.close()

        await asyncio.gather(forward(), receive(), deliver())

    return await asyncio.start_server(serve, "127.0.0.1", port)


async def main():
    servers = [await listen(*map(int, each.split(":"))) for each in sys.argv[2:]]
    print("relaying", flush=True)
    await asyncio.gather(*(server.serve_forever() for server in servers))


asyncio.run(main())
