package io.stele.ctl.format;

import io.stele.client.HashKvResult;
import io.stele.client.IndexResult;
import io.stele.client.MemberListResult;
import io.stele.client.StatusResult;
import io.stele.client.VersionResult;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Console;
import java.util.List;

/** Prints the replies that every value of --write-out can show, the table included. */
public interface ListFormat {
    /** One endpoint's health. {@code took} is null if no request was timed; {@code error} is empty if it is healthy. */
    record Health(String endpoint, boolean healthy, String took, String error) {}

    /** An endpoint and its status; {@code levels} is null without --feature-level. */
    record EndpointStatus(String endpoint, StatusResult status, VersionResult levels) {}

    /** One endpoint and the checksum of its history. */
    record EndpointHash(String endpoint, HashKvResult hash) {}

    void indexes(IndexResult reply);

    /** The simple format prints the text, and the others the index. */
    default void indexChanged(IndexResult reply, String text) {
        indexes(reply);
    }

    void members(MemberListResult reply, Replicas replicas);

    void hashes(List<EndpointHash> list);

    void health(List<Health> list);

    void status(List<EndpointStatus> list);

    static ListFormat of(String name, Console console, boolean hex, boolean valuesOnly) {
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
