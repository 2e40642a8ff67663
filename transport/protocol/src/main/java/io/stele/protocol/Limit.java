package io.stele.protocol;

/**
 * The limits at which a member refuses a request or ends a response. Most refusals have one of etcd's error texts,
 * which clients compare and which name no limit, so the member logs the limit. Each has a row in docs/limits.md.
 */
public enum Limit {
    REQUEST_LENGTH("request-length", "the request is longer than --max-request-bytes"),
    KEY_LENGTH("key-length", "a key is longer than 32,000 bytes, or a name longer than its limit"),
    REQUEST_ELEMENTS("request-elements", "the request has too many messages, list entries or JSON values"),
    TXN_OPERATIONS("txn-operations", "a transaction has more operations than --max-txn-ops"),
    TXN_NESTING("txn-nesting", "transactions are nested more than 8 deep"),
    TXN_KEYS("txn-keys", "a transaction in the log would examine more than 1,000,000 keys, or too many values"),
    LEASES("leases", "the cluster has 4,000,000 leases"),
    SESSIONS("sessions", "the table of deduplication sessions has no place for another one of this user"),
    TOKENS("tokens", "the table of simple tokens has no place for another one of this user"),
    WATCHES("watches", "the user or the address has its maximum of watches"),
    CLIENTS("clients", "the client holds too much of what --max-client-bytes leaves for calls and watches"),
    WATCH_REVISION("watch-revision", "the events of one revision are too long for a gRPC or JSON watch"),
    LONG_RESPONSES("long-responses", "the long responses in progress take 64 MiB of heap"),
    SORTED_KEYS("sorted-keys", "the sorted ranges and lease lists in progress have too many rows"),
    GRPC_MESSAGE("grpc-message", "the response is longer than the 2 GiB of a gRPC message"),
    STALLED_READER("stalled-reader", "the client has read nothing for 10 minutes"),
    BLOCKING_READER("blocking-reader", "the client is behind with its response, and others need what that holds"),
    MEMORY("memory", "the member's memory budget is used up"),
    PENDING_WRITES("pending-writes", "too many writes wait for a leader or for their commit"),
    OVERLOAD("overload", "the member or its network has too much work, so the request would have missed its deadline"),
    GATEWAY_QUEUE("gateway-queue", "too many bytes of gRPC and JSON requests wait for the node"),
    PENDING_READS("pending-reads", "too many reads wait for a leader or for a read index"),
    UNCHECKED_REQUESTS("unchecked-requests", "too many requests wait for a check of their credentials"),
    LEADER_TRANSFERS("leader-transfers", "another leadership transfer is in progress"),
    DEFERRED_READS("deferred-reads", "32 MiB of reads wait for their turn"),
    COLD_READS("cold-reads", "too many reads wait for the disk"),
    KEEP_ALIVES("keep-alives", "too many keep-alives wait for the leader"),
    USER_RATE("user-rate", "a user is over a rate of --user-limits-file"),
    LOGINS("logins", "too many logins wait for their password check");

    private final String label;
    private final String description;

    Limit(String label, String description) {
        this.label = label;
        this.description = description;
    }

    /** The name in the log and in docs/limits.md. */
    public String label() {
        return label;
    }

    /** What is the case when the limit is reached. */
    public String description() {
        return description;
    }
}
