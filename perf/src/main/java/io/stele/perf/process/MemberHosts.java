package io.stele.perf.process;

import io.stele.harness.Program;
import io.stele.perf.load.BenchException;
import java.io.IOException;
import java.util.List;

/**
 * The hosts of a cluster's members: loopback, or existing network namespaces such as those that
 * {@code system-tests/scripts/partitions} creates. Only namespaces can be partitioned.
 *
 * <p>Member i runs in the namespace PREFIXi, at 10.254.77.(i + 1). A partition drops only UDP, the peer traffic, so
 * clients still reach an isolated leader, which must not serve stale reads.
 */
public final class MemberHosts {
    public static final MemberHosts LOOPBACK = new MemberHosts(null);

    private static final String NETWORK = "10.254.77.";
    private static final String TABLE = "stele_cut";

    /** Null: on the loopback. */
    private final String prefix;

    /** @param namespacePrefix of the namespaces' names; null: no namespaces */
    public MemberHosts(String namespacePrefix) {
        prefix = namespacePrefix;
    }

    String address(int member) {
        return prefix == null ? "127.0.0.1" : NETWORK + (member + 1);
    }

    /** The command that runs a program on the member's host, under the same process ID. */
    List<String> wrapper(int member) {
        return prefix == null ? List.of() : List.of("ip", "netns", "exec", prefix + member);
    }

    /** Drops the member's incoming peer traffic, its outgoing peer traffic, or both. */
    public void cut(int member, boolean in, boolean out) throws IOException, InterruptedException {
        StringBuilder rules = new StringBuilder("table inet " + TABLE + " {\n");
        if (in) {
            rules.append("chain i { type filter hook input priority 0; meta l4proto udp drop; }\n");
        }
        if (out) {
            rules.append("chain o { type filter hook output priority 0; meta l4proto udp drop; }\n");
        }
        nft(member, rules.append("}\n").toString());
    }

    public void heal(int member) throws IOException, InterruptedException {
        nft(member, "delete table inet " + TABLE + "\n");
    }

    private void nft(int member, String rules) throws IOException, InterruptedException {
        if (prefix == null) {
            throw new BenchException("partitions need network namespaces: see system-tests/scripts/partitions");
        }
        Program.of("nft").behind(wrapper(member)).output(rules);
    }
}
