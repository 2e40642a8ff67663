package io.stele.client;

import io.stele.protocol.codec.LabelFormat;
import java.util.Objects;

/**
 * Which keys a label index covers, and where their values have labels.
 *
 * @param name 1 to 63 letters, digits, dots, hyphens and underscores
 * @param prefix must not overlap that of another index; empty for all keys
 * @param labelsPointer for JSON, the RFC 6901 pointer to the object that holds the labels; otherwise empty
 */
public record IndexDefinition(String name, Bytes prefix, LabelFormat format, String labelsPointer) {
    /** Refuses a null name or prefix. */
    public IndexDefinition {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(prefix, "prefix");
        Objects.requireNonNull(format, "format");
        Objects.requireNonNull(labelsPointer, "labelsPointer");
    }

    /** For JSON values. The labels are the string members of the object at the pointer; "" is the whole value. */
    public static IndexDefinition json(String name, String prefix, String labelsPointer) {
        return new IndexDefinition(name, Bytes.of(prefix), LabelFormat.JSON, labelsPointer);
    }

    /** For objects that kube-apiserver stores, as protobuf or JSON. The labels are their {@code metadata.labels}. */
    public static IndexDefinition kubernetes(String name, String prefix) {
        return new IndexDefinition(name, Bytes.of(prefix), LabelFormat.KUBERNETES, "");
    }
}
