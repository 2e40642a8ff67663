package io.stele.transport.server.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.ManualIoEventLoop;
import io.stele.transport.platform.SocketWatch;
import io.stele.transport.socket.NetworkThreads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On epoll and on the JDK's selector. */
@Timeout(60)
final class DrivenLoopTest {
    private static final long HOUR_NS = TimeUnit.HOURS.toNanos(1);

    private NetworkThreads threads;
    private ManualIoEventLoop loop;

    @AfterEach
    void close() {
        var unused = loop.shutdownGracefully(0, 0, TimeUnit.NANOSECONDS);
        while (!loop.isTerminated()) {
            loop.runNow();
        }
        threads.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNotSleepAfterAPollHasTakenTheWakeUp(boolean useEpoll) {
        DrivenLoop driven = open(useEpoll);
        var alarm = loop.schedule(() -> {}, 40, TimeUnit.SECONDS);
        driven.wake();
        driven.poll();
        driven.await(HOUR_NS);
        assertFalse(alarm.isDone());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldReportAnUnreadDatagramAgainAlsoInANewWatch(boolean useEpoll) throws IOException {
        DrivenLoop driven = open(useEpoll);
        try (DatagramChannel socket = DatagramChannel.open()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .configureBlocking(false);
            socket.send(ByteBuffer.allocate(1), socket.getLocalAddress());
            for (int watch = 0; watch < 2; watch++) {
                AtomicInteger reports = new AtomicInteger();
                Runnable end = SocketWatch.begin(loop, socket, reports::incrementAndGet);
                for (int i = 0; i < 20 && reports.get() == 0; i++) {
                    driven.await(TimeUnit.SECONDS.toNanos(1));
                }
                driven.await(TimeUnit.MILLISECONDS.toNanos(100));
                assertTrue(reports.get() > 1, "watch " + watch);
                end.run();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldPollOnlyIfTheThreadStaysBusyAfterAWait(boolean useEpoll) throws IOException {
        DrivenLoop driven = open(useEpoll);
        try (DatagramChannel socket = DatagramChannel.open()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .configureBlocking(false);
            socket.send(ByteBuffer.allocate(1), socket.getLocalAddress());
            AtomicInteger reports = new AtomicInteger();
            Runnable end = SocketWatch.begin(loop, socket, () -> {
                reports.incrementAndGet();
                driven.onWork();
            });
            assertTrue(driven.await(HOUR_NS));
            AtomicInteger tasks = new AtomicInteger();
            loop.execute(tasks::incrementAndGet);
            driven.poll();
            driven.poll();
            assertEquals(1, reports.get());
            assertEquals(1, tasks.get(), "a task, such as a flush, does not wait for the next poll");
            driven.poll();
            assertEquals(2, reports.get());
            end.run();
        }
    }

    private DrivenLoop open(boolean useEpoll) {
        threads = new NetworkThreads("test", 1, useEpoll);
        loop = threads.drivenLoop();
        DrivenLoop driven = new DrivenLoop(loop);
        driven.poll(); // this thread owns the loop from now on
        return driven;
    }
}
