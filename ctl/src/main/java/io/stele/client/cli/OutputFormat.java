package io.stele.client.cli;

import java.util.List;

/*
 * Prints replies, with one implementation for each value of --write-out. A format that cannot show a reply is refused
 * before the request is sent, whereas etcdctl sends it first.
 */
interface OutputFormat {
    /** One endpoint's health. {@code took} is null if no request was timed; {@code error} is empty if it is healthy. */
    record Health(String endpoint, boolean healthy, String took, String error) {}

    /** An endpoint and its status; {@code levels} is null without --feature-level. */
    record EndpointStatus(String endpoint, Reply.Status status, Reply.FeatureLevels levels) {}

    /** One endpoint and the checksum of its history. */
    record EndpointHash(String endpoint, Reply.HashKv hash) {}

    void put(Reply.Put reply);

    void range(Reply.Range reply);

    void delete(Reply.Delete reply);

    void txn(Reply.Txn reply);

    void watched(Reply.Watched reply);

    void leaseGranted(Reply.Lease reply);

    void leaseRevoked(long id, Reply.Done reply);

    void leaseRenewed(Reply.Lease reply);

    void leaseTime(Reply.LeaseTime reply, boolean keys);

    void leases(Reply.Leases reply);

    void indexes(Reply.Indexes reply);

    /** The simple format prints the text, and the others the index. */
    default void indexChanged(Reply.Indexes reply, String text) {
        indexes(reply);
    }

    void members(Reply.Members reply);

    void memberAdded(Reply.Members reply);

    /** {@code done} describes the change, as in "removed from". */
    void memberChanged(Reply.Members reply, String done);

    void leaderMoved(Reply.Done reply, long from, long to);

    void alarms(Reply.Alarms reply);

    /** {@code text} is what the simple format prints. */
    void downgraded(Reply.Downgrade reply, String text);

    /** {@code text} is what the simple format prints. */
    void authChanged(Reply.Auth reply, String text);

    void authStatus(Reply.Auth reply);

    void user(String name, Reply.Auth reply);

    void users(Reply.Auth reply);

    void role(String name, Reply.Auth reply);

    void roles(Reply.Auth reply);

    void hashes(List<EndpointHash> list);

    void health(List<Health> list);

    void status(List<EndpointStatus> list);

    static OutputFormat of(String name, Console console, boolean hex, boolean valuesOnly) {
        return switch (name) {
            case "simple" -> new SimpleFormat(console, hex, valuesOnly);
            case "json" -> new JsonFormat(console, hex);
            case "fields" -> new FieldsFormat(console, hex);
            case "table" -> new TableFormat(console);
            default ->
                throw new CliException(
                        CliException.BAD_FEATURE,
                        "unsupported output format" + (name.isEmpty() ? "" : " " + name)
                                + "; use simple, json, fields or table");
        };
    }
}
