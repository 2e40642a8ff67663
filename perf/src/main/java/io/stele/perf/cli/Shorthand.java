package io.stele.perf.cli;

import io.stele.perf.load.Mix;
import io.stele.perf.load.Operation;
import java.util.Locale;
import java.util.Map;

/** The commands that describe a workload with flags instead of a file. */
enum Shorthand {
    PUT(Operation.PUT, "Puts keys of the key space."),
    RANGE(Operation.GET, "Gets one key at a time, linearizably unless --serializable."),
    TXN(Operation.TXN, "Compares a key's mod revision and puts it in the same transaction."),
    DELETE(Operation.DELETE, "Deletes the keys of the key space one at a time, in order, each once."),
    MIXED(Operation.GET, "Gets and puts, in the proportion of --read-ratio."),
    LIST(Operation.LIST, "Lists the whole key space with its values in one request, or --limit keys of it.");

    private final Operation operation;
    private final String description;

    Shorthand(Operation operation, String description) {
        this.operation = operation;
        this.description = description;
    }

    Mix mix(double readRatio) {
        return this == MIXED ? new Mix(Map.of(operation, readRatio, Operation.PUT, 1 - readRatio)) : Mix.of(operation);
    }

    String description() {
        return description;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
