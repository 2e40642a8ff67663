package io.stele.client;

import io.stele.protocol.codec.ErrorCode;
import java.time.Duration;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Blocking forms of the {@link KvClient}, {@link LeaseClient} and {@link IndexClient} calls. They throw {@link
 * SteleException} directly. Use {@link #await} for any other call or recipe.
 */
public final class BlockingClient {
    private final ClientView client;

    /** Null for the client's request timeout. */
    private final @Nullable Duration timeout;

    BlockingClient(ClientView client) {
        this(client, null);
    }

    private BlockingClient(ClientView client, @Nullable Duration timeout) {
        this.client = client;
        this.timeout = timeout;
    }

    /** Returns a client whose calls have this timeout. See {@link KvClient#withTimeout}. */
    public BlockingClient withTimeout(Duration value) {
        return new BlockingClient(client, Objects.requireNonNull(value));
    }

    /**
     * Waits for a future and throws its failure unwrapped. An interrupt cancels the future, keeps the thread's
     * interrupt status and throws {@link UnknownOutcomeException}, because a write may already have been sent.
     */
    public static <T extends @Nullable Object> T await(CompletableFuture<T> future) {
        try {
            try {
                return future.get();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                if (future.cancel(false)) {
                    throw new UnknownOutcomeException(ErrorCode.CANCELLED, "interrupted while waiting for the result");
                }
                return future.join();
            }
        } catch (ExecutionException | CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause
                    ? withCallerStack(cause)
                    : new CompletionException(e.getCause());
        }
    }

    /** The original's stack trace shows only the network thread. */
    static RuntimeException withCallerStack(RuntimeException failure) {
        if (!(failure instanceof SteleException e)) {
            return failure;
        }
        SteleException copy = SteleException.of(e.code(), e.reason(), e.outcome(), e.getMessage());
        copy.initCause(e.getCause());
        return copy;
    }

    /** Returns the key's value as UTF-8 text, or empty if the key does not exist. */
    public Optional<String> value(String key) {
        return Optional.ofNullable(get(key).first()).map(pair -> pair.value().utf8());
    }

    /** Stores the text as UTF-8 without a lease, and waits until the write is durable. */
    public PutResult put(String key, String value) {
        return await(kv().put(key, value));
    }

    /** Like {@link #put(Bytes, Bytes)}, for a UTF-8 key. */
    public PutResult put(String key, Bytes value) {
        return put(Bytes.of(key), value);
    }

    /** Stores the value without a lease, and waits until the write is durable. */
    public PutResult put(Bytes key, Bytes value) {
        return await(kv().put(key, value));
    }

    /** Like {@link #put(Bytes, Bytes, PutOptions)}, for a UTF-8 key and value. */
    public PutResult put(String key, String value, PutOptions options) {
        return put(Bytes.of(key), Bytes.of(value), options);
    }

    /** Like {@link #put(Bytes, Bytes, PutOptions)}, for a UTF-8 key. */
    public PutResult put(String key, Bytes value, PutOptions options) {
        return put(Bytes.of(key), value, options);
    }

    /** Stores the value, for example with a lease, and waits until the write is durable. */
    public PutResult put(Bytes key, Bytes value, PutOptions options) {
        return await(kv().put(key, value, options));
    }

    /** Waits for a linearizable read of one UTF-8 key. The result has no pair if the key does not exist. */
    public GetResult get(String key) {
        return await(kv().get(key));
    }

    /** Waits for a linearizable read of one key. The result has no pair if the key does not exist. */
    public GetResult get(Bytes key) {
        return await(kv().get(key));
    }

    /** Like {@link #get(Bytes, GetOptions)}, for a UTF-8 key. */
    public GetResult get(String key, GetOptions options) {
        return get(Bytes.of(key), options);
    }

    /** Waits for the key or the range that the options select. For a large range, use {@link #pages}. */
    public GetResult get(Bytes key, GetOptions options) {
        return await(kv().get(key, options));
    }

    /** Reads the UTF-8 keys at one revision, and leaves out those that do not exist. */
    public GetAllResult getAll(String... keys) {
        return getAll(Stream.of(keys).map(Bytes::of).toList());
    }

    /** Reads the keys at one revision, and leaves out those that do not exist. */
    public GetAllResult getAll(Collection<Bytes> keys) {
        return getAll(keys, GetOptions.DEFAULT);
    }

    /** Waits for {@link KvClient#getAll(Collection, GetOptions)}, which reads all the keys at one revision. */
    public GetAllResult getAll(Collection<Bytes> keys, GetOptions options) {
        return await(kv().calls.getAll(keys, options, true));
    }

    /** Like {@link #pages(Bytes, GetOptions)}, for a UTF-8 key. */
    public Iterable<Page> pages(String key, GetOptions options) {
        return pages(Bytes.of(key), options);
    }

    /**
     * Reads the first page now, and each further one when an iteration reaches it. See {@link KvClient#page}. If the
     * revision of the pages is compacted meanwhile, the iteration throws with {@link SteleException.Reason#COMPACTED}.
     * Then start again, or go on with {@link Page#nextAtLatestRevision} of the last page.
     */
    public Iterable<Page> pages(Bytes key, GetOptions options) {
        Page first = await(kv().page(key, options));
        return () -> Stream.iterate(first, Objects::nonNull, page -> page.hasNext() ? await(page.next()) : null)
                .iterator();
    }

    /** Deletes one UTF-8 key, and waits for the result. A key that does not exist is no error. */
    public DeleteResult delete(String key) {
        return await(kv().delete(key));
    }

    /** Deletes one key, and waits for the result. A key that does not exist is no error. */
    public DeleteResult delete(Bytes key) {
        return await(kv().delete(key));
    }

    /** Like {@link #delete(Bytes, DeleteOptions)}, for a UTF-8 key. */
    public DeleteResult delete(String key, DeleteOptions options) {
        return delete(Bytes.of(key), options);
    }

    /** Deletes the key or the range that the options select at one revision, and waits for the result. */
    public DeleteResult delete(Bytes key, DeleteOptions options) {
        return await(kv().delete(key, options));
    }

    /** Runs the transaction atomically, and waits for its result. A comparison that does not hold is no error. */
    public TxnResult commit(Op.Txn txn) {
        return await(kv().commit(txn));
    }

    /** Discards the history before the revision, so that reads and watches can no longer start there. */
    public Header compact(long revision, boolean physical) {
        return await(kv().compact(revision, physical));
    }

    /** Creates a label index, which may still be building when this returns. See {@link #awaitIndexReady}. */
    public IndexResult createIndex(IndexDefinition index) {
        return await(index().create(index));
    }

    /** Waits until the index has added all existing keys. Fails if it does not exist. */
    public IndexResult awaitIndexReady(String name) {
        return await(index().awaitReady(name));
    }

    /** Returns the definition and the state of each label index. */
    public IndexResult listIndexes() {
        return await(index().list());
    }

    /** Removes a label index. The keys that it covered stay. */
    public IndexResult dropIndex(String name) {
        return await(index().drop(name));
    }

    /** Creates a lease that expires after {@code ttl} seconds unless it is renewed. This call does not renew it. */
    public LeaseGrantResult grant(long ttl) {
        return await(lease().grant(ttl));
    }

    /** Ends the lease now, and deletes the keys that are attached to it. */
    public LeaseRevokeResult revoke(long leaseId) {
        return await(lease().revoke(leaseId));
    }

    /** Restarts the lease's timer once. {@link LeaseClient#keepAlive} does so in the background. */
    public LeaseKeepAliveResult keepAliveOnce(long leaseId) {
        return await(lease().keepAliveOnce(leaseId));
    }

    /** Returns the seconds that the lease has left and, if {@code keys} is true, the keys that are attached to it. */
    public LeaseTimeToLiveResult timeToLive(long leaseId, boolean keys) {
        return await(lease().timeToLive(leaseId, keys));
    }

    private void beginCall() {
        if (client instanceof SteleClient || client instanceof NamespacedView) { // an application's view may be a mock
            client.lease().core().dispatcher.callers.onBlockingCall();
        }
    }

    private KvClient kv() {
        beginCall();
        return timeout == null ? client.kv() : client.kv().withTimeout(timeout);
    }

    private LeaseClient lease() {
        beginCall();
        return timeout == null ? client.lease() : client.lease().withTimeout(timeout);
    }

    private IndexClient index() {
        beginCall();
        return timeout == null ? client.index() : client.index().withTimeout(timeout);
    }
}
