package io.stele.perf.answer;

import io.stele.perf.load.Access;
import io.stele.perf.load.Target;
import io.stele.perf.load.TargetFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A cluster, and how to connect to it.
 *
 * @param connections 0 for the client's default
 */
public record Site(
        TargetFactory targets, String protocol, List<String> endpoints, Access access, int connections, int ioThreads) {
    public Target open() {
        return targets.open(protocol, endpoints, access, connections, ioThreads);
    }

    /** One further client, which begins at another member for each number. */
    Target openAnother(String chosenProtocol, int number) {
        List<String> turned = new ArrayList<>(endpoints);
        Collections.rotate(turned, -number);
        return targets.open(chosenProtocol, turned, access, 1, 1);
    }
}
