package io.stele.ctl.format;

import io.stele.client.Alarm;
import io.stele.client.AlarmResult;
import io.stele.client.AuthResult;
import io.stele.client.DeleteResult;
import io.stele.client.DowngradeResult;
import io.stele.client.GetResult;
import io.stele.client.Header;
import io.stele.client.IndexResult;
import io.stele.client.IndexStatus;
import io.stele.client.KeyValue;
import io.stele.client.LeaseGrantResult;
import io.stele.client.LeaseKeepAliveResult;
import io.stele.client.LeaseListResult;
import io.stele.client.LeaseTimeToLiveResult;
import io.stele.client.Member;
import io.stele.client.MemberListResult;
import io.stele.client.OpResult;
import io.stele.client.Permission;
import io.stele.client.PutResult;
import io.stele.client.TxnResult;
import io.stele.client.WatchEnd;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.GoNumber;
import io.stele.ctl.text.GoQuote;
import io.stele.ctl.text.Octets;
import java.util.List;

/** The default format: plain lines, with keys and values byte for byte. */
public final class SimpleFormat implements OutputFormat {
    private final Console console;
    private final boolean hex;
    private final boolean valuesOnly;

    SimpleFormat(Console console, boolean hex, boolean valuesOnly) {
        this.console = console;
        this.hex = hex;
        this.valuesOnly = valuesOnly;
    }

    @Override
    public void put(PutResult reply) {
        console.println("OK");
        if (reply.previous() != null) {
            pair(reply.previous());
        }
    }

    @Override
    public void range(GetResult reply) {
        reply.pairs().forEach(this::pair);
    }

    @Override
    public void delete(DeleteResult reply) {
        console.println(String.valueOf(reply.deleted()));
        reply.previous().forEach(this::pair);
    }

    @Override
    public void txn(TxnResult reply) {
        console.println(reply.succeeded() ? "SUCCESS" : "FAILURE");
        for (OpResult part : reply.results()) {
            console.println("");
            if (part instanceof PutResult put) {
                put(put);
            } else if (part instanceof GetResult range) {
                range(range);
            } else if (part instanceof DeleteResult delete) {
                delete(delete);
            }
        }
    }

    public void pair(KeyValue pair) {
        if (!valuesOnly) {
            console.println(hex ? hex(Octets.of(pair.key())) : Octets.of(pair.key()));
        }
        console.println(hex ? hex(Octets.of(pair.value())) : Octets.of(pair.value()));
    }

    @Override
    public void watched(Header header, List<Event> events, WatchEnd end) {
        for (Event event : events) {
            console.println(event.type());
            if (event.previous() != null) {
                pair(event.previous());
            }
            pair(event.pair());
        }
    }

    /** Formats bytes as escapes, such as \x62\x69\x6e. */
    private static String hex(String octets) {
        StringBuilder out = new StringBuilder(octets.length() * 4);
        for (int i = 0; i < octets.length(); i++) {
            GoQuote.hex(out.append("\\x"), octets.charAt(i), 2);
        }
        return out.toString();
    }

    @Override
    public void leaseGranted(LeaseGrantResult reply) {
        console.println("lease " + GoNumber.hex16(reply.leaseId()) + " granted with TTL(" + reply.ttl() + "s)");
    }

    @Override
    public void leaseRenewed(LeaseKeepAliveResult reply) {
        console.println("lease " + GoNumber.hex16(reply.leaseId()) + " keepalived with TTL(" + reply.ttl() + ")");
    }

    @Override
    public void leaseTime(LeaseTimeToLiveResult reply, boolean keys) {
        String lease = "lease " + GoNumber.hex16(reply.leaseId());
        if (reply.grantedTtl() == 0 && reply.ttl() == -1) {
            console.println(lease + " already expired");
            return;
        }
        List<String> names = reply.keys().stream().map(Octets::of).toList();
        String attached = keys ? ", attached keys([" + String.join(" ", names) + "])" : "";
        console.println(
                lease + " granted with TTL(" + reply.grantedTtl() + "s), remaining(" + reply.ttl() + "s)" + attached);
    }

    @Override
    public void leases(LeaseListResult reply) {
        console.println("found " + reply.leaseIds().size() + " leases");
        for (long id : reply.leaseIds()) {
            console.println(GoNumber.hex16(id));
        }
    }

    @Override
    public void indexes(IndexResult reply) {
        for (IndexStatus index : reply.indexes()) {
            console.println(String.join(", ", TableFormat.indexRow(index)));
        }
    }

    @Override
    public void indexChanged(IndexResult reply, String text) {
        console.println(text);
    }

    @Override
    public void members(MemberListResult reply, Replicas replicas) {
        for (Member member : reply.members()) {
            console.println(String.join(", ", TableFormat.memberRow(member, replicas)));
        }
    }

    @Override
    public void memberAdded(MemberListResult reply) {
        boolean isLearner =
                reply.members().stream().anyMatch(each -> each.id() == reply.changedId() && each.isLearner());
        memberChanged(reply, isLearner ? "added as learner to" : "added to");
        StringBuilder cluster = new StringBuilder();
        String name = "";
        String urls = "";
        for (Member member : reply.members()) {
            for (String url : member.peerUrls()) {
                cluster.append(cluster.length() == 0 ? "" : ",")
                        .append(Octets.utf8(member.name()))
                        .append('=')
                        .append(url);
            }
            if (member.id() == reply.changedId()) {
                name = Octets.utf8(member.name());
                urls = String.join(",", member.peerUrls());
            }
        }
        console.println("");
        console.println("STELE_NAME=\"" + name + "\"");
        console.println("STELE_INITIAL_CLUSTER=\"" + cluster + "\"");
        console.println("STELE_INITIAL_ADVERTISE_PEER_URLS=\"" + urls + "\"");
        console.println("STELE_INITIAL_CLUSTER_STATE=\"existing\"");
    }

    @Override
    public void memberChanged(MemberListResult reply, String done) {
        console.println("Member " + hex(reply.changedId()) + " " + done + " cluster "
                + hex(reply.header().clusterId()));
    }

    /** Member and cluster IDs are padded with spaces, unlike lease IDs, which are padded with zeros. */
    private static String hex(long id) {
        String digits = Long.toHexString(id);
        return " ".repeat(16 - digits.length()) + digits;
    }

    @Override
    public void alarms(AlarmResult reply) {
        for (Alarm alarm : reply.alarms()) {
            console.println("memberID:" + Long.toUnsignedString(alarm.memberId()) + " alarm:" + alarm.kind() + " ");
        }
    }

    @Override
    public void downgraded(DowngradeResult reply, String text) {
        console.println(text);
    }

    @Override
    public void done(Header header, String text) {
        console.println(text);
    }

    @Override
    public void authStatus(AuthResult reply) {
        console.println("Authentication Status: " + reply.isEnabled());
        console.println("AuthRevision: " + reply.authRevision());
    }

    @Override
    public void user(String name, AuthResult reply) {
        StringBuilder roles = new StringBuilder("Roles:");
        Octets.utf8(reply.names()).forEach(role -> roles.append(' ').append(role));
        console.println("User: " + name);
        console.println(roles.toString());
    }

    @Override
    public void users(AuthResult reply) {
        Octets.utf8(reply.names()).forEach(console::println);
    }

    @Override
    public void roles(AuthResult reply) {
        Octets.utf8(reply.names()).forEach(console::println);
    }

    @Override
    public void role(String name, AuthResult reply) {
        console.println("Role " + name);
        console.println("KV Read:");
        permissions(reply, Permission.Type.WRITE);
        console.println("KV Write:");
        permissions(reply, Permission.Type.READ);
    }

    private void permissions(AuthResult reply, Permission.Type leftOut) {
        for (Permission permission : reply.permissions()) {
            if (permission.type() != leftOut) {
                console.println("\t" + range(Octets.of(permission.key()), Octets.of(permission.rangeEnd())));
            }
        }
    }

    /** A range as etcdctl prints it: an open end has no bracket. */
    public static String interval(String key, String end) {
        return "[" + key + (end.equals(Octets.NO_END) ? ", <open ended>" : ", " + end + ")");
    }

    private static String range(String key, String end) {
        if (end.isEmpty()) {
            return key;
        }
        boolean isPrefix = !key.isEmpty() && end.equals(Octets.prefixEnd(key));
        return interval(key, end) + (isPrefix ? " (prefix " + key + ")" : "");
    }

    @Override
    public void hashes(List<EndpointHash> list) {
        for (EndpointHash hash : list) {
            console.println(String.join(", ", TableFormat.hashRow(hash)));
        }
    }

    @Override
    public void health(List<Health> list) {
        for (Health health : list) {
            if (health.error().isEmpty()) {
                console.println(
                        health.endpoint() + " is healthy: successfully committed proposal: took = " + health.took());
            } else {
                console.complain(health.endpoint() + " is unhealthy: failed to commit proposal: " + health.error());
            }
        }
    }

    @Override
    public void status(List<EndpointStatus> list) {
        for (EndpointStatus status : list) {
            console.println(String.join(", ", TableFormat.statusRow(status)));
        }
    }
}
