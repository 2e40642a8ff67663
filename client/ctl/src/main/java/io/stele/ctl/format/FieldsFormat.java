package io.stele.ctl.format;

import io.stele.client.Alarm;
import io.stele.client.AlarmResult;
import io.stele.client.AuthResult;
import io.stele.client.Bytes;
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
import io.stele.client.StatusResult;
import io.stele.client.TxnResult;
import io.stele.client.WatchEnd;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.GoNumber;
import io.stele.ctl.text.GoQuote;
import io.stele.ctl.text.Octets;
import java.util.List;

/** One field on each line: "Name" : value. */
public final class FieldsFormat implements OutputFormat {
    private final Console console;
    private final boolean hex;

    FieldsFormat(Console console, boolean hex) {
        this.console = console;
        this.hex = hex;
    }

    private void field(String name, Object value) {
        console.println("\"" + name + "\" : " + value);
    }

    private void quoted(String name, String octets) {
        field(name, GoQuote.quote(octets));
    }

    private void header(Header header) {
        field("ClusterID", memberOrCluster(header.clusterId()));
        field("MemberID", memberOrCluster(header.memberId()));
        if (header.revision() > 0) {
            field("Revision", header.revision());
        }
        field("RaftTerm", Long.toUnsignedString(header.raftTerm()));
    }

    private String memberOrCluster(long id) {
        return hex ? Long.toHexString(id) : Long.toUnsignedString(id);
    }

    private Object lease(long id) {
        return hex ? GoNumber.hex16(id) : id;
    }

    private void pair(String prefix, KeyValue pair) {
        quoted(prefix + "Key", Octets.of(pair.key()));
        field(prefix + "CreateRevision", pair.createRevision());
        field(prefix + "ModRevision", pair.modRevision());
        field(prefix + "Version", pair.version());
        quoted(prefix + "Value", Octets.of(pair.value()));
        field(prefix + "Lease", lease(pair.lease()));
    }

    @Override
    public void put(PutResult reply) {
        header(reply.header());
        if (reply.previous() != null) {
            pair("Prev", reply.previous());
        }
    }

    @Override
    public void range(GetResult reply) {
        header(reply.header());
        for (KeyValue pair : reply.pairs()) {
            pair("", pair);
        }
        field("More", reply.more());
        field("Count", reply.count());
    }

    @Override
    public void delete(DeleteResult reply) {
        header(reply.header());
        field("Deleted", reply.deleted());
        for (KeyValue pair : reply.previous()) {
            pair("Prev", pair);
        }
    }

    @Override
    public void watched(Header header, List<Event> events, WatchEnd end) {
        header(header);
        for (Event event : events) {
            field("Type", event.type());
            if (event.previous() != null) {
                pair("Prev", event.previous());
            }
            pair("", event.pair());
        }
    }

    @Override
    public void txn(TxnResult reply) {
        header(reply.header());
        field("Succeeded", reply.succeeded());
        for (OpResult part : reply.results()) {
            if (part instanceof PutResult put) {
                put(put);
            } else if (part instanceof GetResult range) {
                range(range);
            } else if (part instanceof DeleteResult delete) {
                delete(delete);
            }
        }
    }

    @Override
    public void leaseGranted(LeaseGrantResult reply) {
        header(reply.header());
        field("ID", lease(reply.leaseId()));
        field("TTL", reply.ttl());
    }

    @Override
    public void leaseRenewed(LeaseKeepAliveResult reply) {
        header(reply.header());
        field("ID", lease(reply.leaseId()));
        field("TTL", reply.ttl());
    }

    @Override
    public void leaseTime(LeaseTimeToLiveResult reply, boolean keys) {
        header(reply.header());
        field("ID", lease(reply.leaseId()));
        field("TTL", reply.ttl());
        field("GrantedTTL", reply.grantedTtl());
        for (Bytes key : reply.keys()) {
            quoted("Key", Octets.of(key));
        }
    }

    @Override
    public void leases(LeaseListResult reply) {
        header(reply.header());
        for (long id : reply.leaseIds()) {
            field("ID", lease(id));
        }
    }

    @Override
    public void indexes(IndexResult reply) {
        header(reply.header());
        for (IndexStatus index : reply.indexes()) {
            quoted("Name", index.definition().name());
            quoted("Prefix", Octets.of(index.definition().prefix()));
            quoted("Format", TableFormat.formatName(index));
            quoted("Labels", Octets.utf8(index.definition().labelsPointer()));
            quoted("State", TableFormat.state(index));
            field("KeyCount", index.keyCount());
            field("IndexedCount", index.indexedCount());
            field("UnparsableCount", index.unparsableCount());
            field("ReadyRevision", index.readyRevision());
            console.println("");
        }
    }

    @Override
    public void members(MemberListResult reply, Replicas replicas) {
        header(reply.header());
        for (Member member : reply.members()) {
            field("ID", memberOrCluster(member.id()));
            quoted("Name", Octets.utf8(member.name()));
            member.peerUrls().forEach(url -> quoted("PeerURL", url));
            member.clientUrls().forEach(url -> quoted("ClientURL", url));
            field("IsLearner", member.isLearner());
            if (replicas.contains(member)) {
                field("IsReplica", true);
            }
            if (replicas.isStandby(member)) {
                field("IsStandby", true);
            }
            console.println("");
        }
    }

    @Override
    public void memberAdded(MemberListResult reply) {
        members(reply, Replicas.NONE);
    }

    @Override
    public void memberChanged(MemberListResult reply, String done) {
        members(reply, Replicas.NONE);
    }

    @Override
    public void alarms(AlarmResult reply) {
        header(reply.header());
        for (Alarm alarm : reply.alarms()) {
            field("MemberID", Long.toUnsignedString(alarm.memberId()));
            field("AlarmType", alarm.kind());
            console.println("");
        }
    }

    @Override
    public void downgraded(DowngradeResult reply, String text) {
        header(reply.header());
        quoted("Version", Octets.utf8(reply.clusterVersion()));
    }

    public static CliException unsupported() {
        return new CliException(CliException.BAD_FEATURE, "fields not supported as output format");
    }

    @Override
    public void done(Header header, String text) {
        header(header);
    }

    @Override
    public void authStatus(AuthResult reply) {
        header(reply.header());
        field("Enabled", reply.isEnabled());
        field("AuthRevision", reply.authRevision());
    }

    @Override
    public void user(String name, AuthResult reply) {
        throw unsupported();
    }

    @Override
    public void users(AuthResult reply) {
        throw unsupported();
    }

    @Override
    public void roles(AuthResult reply) {
        header(reply.header());
        StringBuilder roles = new StringBuilder("\"Roles\" :");
        Octets.utf8(reply.names()).forEach(role -> roles.append(' ').append(GoQuote.quote(role)));
        console.println(roles.toString());
    }

    @Override
    public void role(String name, AuthResult reply) {
        header(reply.header());
        for (Permission permission : reply.permissions()) {
            field("PermType", " " + permission.type());
            quoted("Key", Octets.of(permission.key()));
            quoted("RangeEnd", Octets.of(permission.rangeEnd()));
        }
    }

    @Override
    public void hashes(List<EndpointHash> list) {
        for (EndpointHash each : list) {
            header(each.hash().header());
            quoted("Endpoint", each.endpoint());
            field("Hash", each.hash().hash());
            field("HashRevision", each.hash().hashRevision());
            console.println("");
        }
    }

    @Override
    public void health(List<Health> list) {
        for (Health health : list) {
            quoted("Endpoint", health.endpoint());
            field("Health", health.healthy());
            field("Took", health.took());
            field("Error", health.error());
            console.println("");
        }
    }

    @Override
    public void status(List<EndpointStatus> list) {
        for (EndpointStatus endpoint : list) {
            StatusResult status = endpoint.status();
            header(status.header());
            quoted("Version", Octets.utf8(status.version()));
            quoted("StorageVersion", Octets.utf8(status.storageVersion()));
            field("DBSize", status.dbLength());
            field("DBSizeInUse", status.dbLengthInUse());
            field("DBSizeQuota", status.dbQuota());
            field("Leader", Long.toUnsignedString(status.leaderId()));
            field("IsLearner", status.isLearner());
            field("RaftIndex", status.raftIndex());
            field("RaftTerm", Long.toUnsignedString(status.header().raftTerm()));
            field("RaftAppliedIndex", status.raftAppliedIndex());
            field("Errors", "[" + String.join(" ", Octets.utf8(status.errors())) + "]");
            quoted("Endpoint", endpoint.endpoint());
            quoted("DowngradeTargetVersion", "");
            field("DowngradeEnabled", false);
            if (endpoint.levels() != null) {
                field("MemberFeatureLevel", endpoint.levels().memberFeatureLevel());
                field("ClusterFeatureLevel", endpoint.levels().clusterFeatureLevel());
            }
            console.println("");
        }
    }
}
