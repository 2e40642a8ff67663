package io.stele.perf.lists;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.PutResponse;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.perf.load.Access;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.GrpcAnswer;
import io.stele.perf.load.Histograms;
import io.stele.perf.load.Pacing;
import io.stele.perf.load.Permit;
import io.stele.perf.load.Reason;
import io.stele.perf.load.Supervisor;
import io.stele.perf.platform.ServerMemory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Measures concurrent large lists, and the latency of puts beside them. */
public final class ListsRun {
    public static final int PUT_LENGTH = 256;
    public static final int PUT_KEYS = 1_000;

    private static final int LOAD_IN_FLIGHT = 64;
    private static final int WINDOW = 1 << 20;

    private final ListsPlan plan;
    private final String listed;
    private final String endpoint;
    private final Access access;
    private final ServerMemory memory;
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final RangeRequest request;
    /** Used only by the puts, so that they do not wait for the client threads that read the lists. */
    private final EventLoopGroup putLoop =
            new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("lists-puts", true), NioIoHandler.newFactory());

    private final Supervisor supervisor;
    private final Histogram before = Pacing.latencies();
    private final Histogram beside = Pacing.latencies();
    private final Histogram times = Pacing.latencies();
    private final List<CompletableFuture<Long>> lists = new ArrayList<>();
    private long expected;
    private long residentBefore;
    private long heldBefore;

    private ListsRun(ListsPlan plan, String endpoint, Access access, ServerMemory memory, Supervisor supervisor) {
        this.plan = plan;
        listed = plan.prefix() + "listed/";
        this.endpoint = endpoint;
        this.access = access;
        this.memory = memory;
        this.supervisor = supervisor;
        byte[] end = listed.getBytes(StandardCharsets.UTF_8);
        end[end.length - 1]++;
        request = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(listed))
                .setRangeEnd(UnsafeByteOperations.unsafeWrap(end))
                .build();
    }

    /** Loads the keys, then measures puts alone and beside the lists. */
    public static ListsResult run(
            ListsPlan plan, String endpoint, Access access, ServerMemory memory, Supervisor supervisor) {
        ListsRun run = new ListsRun(plan, endpoint, access, memory, supervisor);
        try {
            return run.run();
        } finally {
            run.channels.forEach(ManagedChannel::shutdownNow);
            run.putLoop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2_000);
        }
    }

    private void loadAndList() throws InterruptedException {
        KVGrpc.KVStub kv =
                KVGrpc.newStub(opened(channel().eventLoopGroup(putLoop).channelType(NioSocketChannel.class)));
        load(kv);
        expected = bytesOfOne();
        puts(
                "puts alone",
                kv,
                before,
                new CompletableFuture<Void>().completeOnTimeout(null, plan.aloneMs(), TimeUnit.MILLISECONDS));
        resetMemory();
        for (int i = 0; i < plan.lists(); i++) {
            long beginNs = System.nanoTime();
            lists.add(BigLists.ask(connect(), request, plan.stream())
                    .orTimeout(plan.lists() * Pacing.REPLY_SECONDS_MAX, TimeUnit.SECONDS) // they may be served in turn
                    .whenComplete((length, thrown) -> {
                        long ns = System.nanoTime() - beginNs;
                        times.recordValue(thrown == null ? Histograms.clamped(ns) : Histograms.failed(ns));
                    }));
        }
        puts("lists", kv, beside, CompletableFuture.allOf(lists.toArray(new CompletableFuture<?>[0])));
    }

    private void resetMemory() {
        memory.reset();
        residentBefore = memory.residentMax();
        heldBefore = memory.heldMax();
    }

    private ListsResult run() {
        supervisor.run(this::loadAndList);
        if (lists.isEmpty()) {
            resetMemory();
        }
        lists.removeIf(list -> !list.isDone()); // a list that a stop has cut short is not wrong
        int wrong = 0;
        String firstWrong = "";
        for (CompletableFuture<Long> list : lists) {
            String what;
            try {
                what = list.join() == expected ? "" : "it had " + list.join() + " bytes instead of " + expected;
            } catch (CompletionException e) {
                what = Reason.of(e);
            }
            wrong += what.isEmpty() ? 0 : 1;
            firstWrong = firstWrong.isEmpty() ? what : firstWrong;
        }
        return new ListsResult(
                before.copy(),
                beside.copy(),
                times.copy(),
                expected,
                wrong,
                firstWrong,
                residentBefore,
                memory.residentMax(),
                heldBefore,
                memory.heldMax());
    }

    private ManagedChannel connect() {
        return opened(channel());
    }

    private NettyChannelBuilder channel() {
        return access.channel(endpoint)
                .directExecutor()
                .flowControlWindow(WINDOW)
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .disableRetry();
    }

    private ManagedChannel opened(NettyChannelBuilder builder) {
        ManagedChannel channel = builder.build();
        channels.add(channel);
        return channel;
    }

    private void load(KVGrpc.KVStub kv) throws InterruptedException {
        byte[] value = new byte[plan.valueLength()];
        new Random(1).nextBytes(value);
        Pacing.pipeline(
                LOAD_IN_FLIGHT,
                i -> i < plan.keys() ? put(kv, listed + String.format(Locale.ROOT, "%08d", i), value) : null);
    }

    /** One list on its own gives the expected length. */
    private long bytesOfOne() throws InterruptedException {
        ManagedChannel channel = connect();
        long length = Pacing.await(BigLists.ask(channel, request, plan.stream()));
        channel.shutdownNow();
        if (length < (long) plan.keys() * plan.valueLength()) {
            throw new BenchException("a list had only " + length + " bytes");
        }
        return length;
    }

    private void puts(String name, KVGrpc.KVStub kv, Histogram latencies, CompletableFuture<Void> over)
            throws InterruptedException {
        byte[] value = new byte[PUT_LENGTH];
        Supervisor.Work puts = () -> Pacing.paced(
                plan.putsPerSecond(), over, latencies, i -> put(kv, plan.prefix() + "beside/" + i % PUT_KEYS, value));
        supervisor.measure(name, plan.putsPerSecond(), Pacing.PACED_IN_FLIGHT_MAX, puts);
    }

    private CompletableFuture<?> put(KVGrpc.KVStub kv, String key, byte[] value) {
        PutRequest put = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(UnsafeByteOperations.unsafeWrap(value))
                .build();
        CompletableFuture<PutResponse> reply =
                supervisor.send(Permit.storedBytes(key.length(), value.length), () -> GrpcAnswer.of(kv::put, put));
        return reply.orTimeout(Pacing.REPLY_SECONDS_MAX, TimeUnit.SECONDS);
    }
}
