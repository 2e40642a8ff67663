package io.stele.admin.lifecycle;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.agrona.CloseHelper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A TCP port for the commands' rare requests. It serves a bounded number of connections, each on a daemon thread. */
public final class AcceptLoop implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(AcceptLoop.class);
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    /** Serves one connection, which the loop then closes. Runs on several threads at once. */
    @FunctionalInterface
    public interface Handler {
        void serve(Socket socket) throws IOException;
    }

    private final ServerSocket listener = new ServerSocket();
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final String name;

    /** Binds the port. {@code name} identifies it in thread names and in the log. */
    public AcceptLoop(String name, InetSocketAddress address) throws IOException {
        this.name = name;
        try {
            listener.setReuseAddress(true);
            listener.bind(address);
        } catch (IOException e) {
            listener.close();
            throw e;
        }
    }

    /** Starts to accept. A connection beyond the limit waits in the kernel's backlog. */
    public void startQueueing(int connectionsMax, Handler handler) {
        startThread(() -> accept(new Semaphore(connectionsMax), socket -> true, handler));
    }

    /** Starts to accept. A connection beyond either limit is closed, and then passed to {@code onRefused}. */
    public void startRefusing(int connectionsMax, int perAddressMax, Consumer<Socket> onRefused, Handler handler) {
        Predicate<Socket> admission = socket -> {
            long sameCount = open.stream()
                    .filter(other -> other.getInetAddress().equals(socket.getInetAddress()))
                    .count();
            if (open.size() < connectionsMax && sameCount < perAddressMax) {
                return true;
            }
            CloseHelper.quietClose(socket);
            onRefused.accept(socket);
            return false;
        };
        startThread(() -> accept(new Semaphore(Integer.MAX_VALUE), admission, handler));
    }

    public int port() {
        return listener.getLocalPort();
    }

    /** Closes the port. The requests in progress still get their replies. */
    @Override
    public void close() throws IOException {
        listener.close();
    }

    public void closeConnections() {
        CloseHelper.closeAll(open);
    }

    private void accept(Semaphore permits, Predicate<Socket> admission, Handler handler) {
        while (!listener.isClosed()) {
            permits.acquireUninterruptibly();
            Socket socket = next();
            if (socket != null && admission.test(socket)) {
                open.add(socket);
                startThread(() -> serve(socket, handler, permits));
            } else {
                permits.release();
            }
        }
    }

    /** Null after a failure. */
    private Socket next() {
        try {
            return listener.accept();
        } catch (IOException e) {
            if (!listener.isClosed()) {
                LOG.warn("cannot accept a connection on the {} port: {}", name, e.getMessage());
                LockSupport.parkNanos(RETRY_NS);
            }
            return null;
        }
    }

    private void serve(Socket socket, Handler handler, Semaphore permits) {
        try (socket) {
            handler.serve(socket);
        } catch (IOException e) {
            LOG.debug("the connection from {} to the {} port failed: {}", socket.getInetAddress(), name, e.toString());
        } finally {
            open.remove(socket);
            permits.release();
        }
    }

    private void startThread(Runnable task) {
        Thread thread = new Thread(task, "stele-" + name);
        thread.setDaemon(true);
        thread.start();
    }
}
