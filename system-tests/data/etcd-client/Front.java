package io.stele.testkit;

import io.stele.client.etcd.Http2Relay;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** What stands between the clients and one member of etcd, as the property {@code etcd.front} says. */
final class Front {
    private static final String KIND = System.getProperty("etcd.front");
    private static final String READS = "Range|Watch|Check|Status|MemberList|LeaseKeepAlive|LeaseTimeToLive";

    private Front() {}

    static boolean isWanted() {
        return !KIND.equals("direct");
    }

    /** Returns once the port is open. */
    static AutoCloseable start(int port, String member, Path directory) throws IOException, InterruptedException {
        if (KIND.equals("resets")) {
            return relay(port, member);
        }
        Files.createDirectories(directory);
        String address = "127.0.0.1:" + port;
        List<String> command = KIND.equals("nginx")
                ? nginx(address, member, directory)
                : List.of(
                        System.getProperty("etcd.program"),
                        "grpc-proxy",
                        "start",
                        "--endpoints=" + member,
                        "--listen-addr=" + address,
                        "--advertise-client-url=" + address,
                        "--data-dir=" + directory);
        Path log = directory.resolve("log");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        while (true) {
            try {
                new Socket("127.0.0.1", port).close();
                return () -> process.destroyForcibly().waitFor();
            } catch (ConnectException e) {
                if (process.waitFor(10, TimeUnit.MILLISECONDS)) {
                    throw new IllegalStateException(KIND + " has exited: " + Files.readString(log), e);
                }
            }
        }
    }

    /** GOAWAY comes ten times as often as by default, and the limit of a request's length is left to etcd. */
    private static List<String> nginx(String address, String member, Path directory) throws IOException {
        String settings = """
                daemon off; master_process off; pid pid; events {}
                http {
                    client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .;
                    scgi_temp_path .; access_log off; keepalive_requests 100; client_max_body_size 0;
                    server { listen %s http2; location / { grpc_pass %s; } }
                }
                """;
        Files.writeString(
                directory.resolve("nginx.conf"),
                settings.formatted(address, URI.create(member).getAuthority()));
        return List.of("nginx", "-e", "stderr", "-p", directory.toString(), "-c", "nginx.conf");
    }

    /** Cuts a connection at every seventh read. It spares writes, because no client of etcd can repeat a plain one. */
    private static AutoCloseable relay(int port, String member) throws IOException {
        Http2Relay relay = new Http2Relay(port, member);
        AtomicInteger count = new AtomicInteger();
        relay.faults = (method, open) -> method.matches("Range|Watch|LeaseKeepAlive")
                        && open.stream().allMatch(other -> other.matches(READS))
                        && count.incrementAndGet() % 7 == 0
                ? Http2Relay.Fault.LOSE_LAST_RESPONSE
                : Http2Relay.Fault.NONE;
        return relay;
    }
}
