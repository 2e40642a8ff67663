package io.stele.gateway.call;

import io.stele.protocol.LimitLog;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** All methods and their counters, by full name. */
public final class MethodTable {
    private static final System.Logger LIMIT_LOG = System.getLogger(LimitLog.class.getName());

    private final Map<String, Method<?, ?>> methods = new HashMap<>();
    private final Map<String, CallCounts> counts = new LinkedHashMap<>();
    private final Traffic traffic = new Traffic();
    private final ClientVersions versions = new ClientVersions();
    private final LimitLog limits =
            new LimitLog(line -> LIMIT_LOG.log(System.Logger.Level.WARNING, line), System::nanoTime);
    private final boolean measures;
    private final boolean isTracing;

    /** {@code measures}: whether call durations are recorded. {@code isTracing}: whether trace contexts are read. */
    public MethodTable(boolean measures, boolean isTracing) {
        this.measures = measures;
        this.isTracing = isTracing;
    }

    public boolean isTracing() {
        return isTracing;
    }

    public Collection<Method<?, ?>> all() {
        return methods.values();
    }

    public Collection<CallCounts> counts() {
        return counts.values();
    }

    public CallCounts counts(Method<?, ?> method) {
        return counts.get(method.descriptor().getFullMethodName());
    }

    public ClientVersions versions() {
        return versions;
    }

    /** The log of the limits that calls meet in the gateway. */
    public LimitLog limits() {
        return limits;
    }

    public Traffic traffic() {
        return traffic;
    }

    public void addAll(List<Method<?, ?>> more) {
        for (Method<?, ?> method : more) {
            String name = method.descriptor().getFullMethodName();
            methods.put(name, method);
            counts.put(name, new CallCounts(method.descriptor(), measures, versions));
        }
    }

    /** The method of this name, or null. */
    public Method<?, ?> find(String fullName) {
        return methods.get(fullName);
    }
}
