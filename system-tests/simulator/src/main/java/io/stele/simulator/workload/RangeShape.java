package io.stele.simulator.workload;

import io.stele.protocol.codec.SortOrder;
import io.stele.protocol.codec.SortTarget;

/** The options of a range request. */
final class RangeShape {
    long revision;
    long pairLimit;
    long minModRevision;
    long maxModRevision;
    long minCreateRevision;
    long maxCreateRevision;
    SortOrder order = SortOrder.NONE;
    SortTarget target = SortTarget.KEY;
    int options;
}
