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
import io.stele.client.StatusResult;
import io.stele.client.TxnResult;
import io.stele.client.WatchEnd;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.Octets;
import io.stele.protocol.JsonText;
import java.util.List;
import java.util.function.BiConsumer;

/** One JSON object on one line, with etcd's names: bytes in base64, fields that are zero left out. */
public final class JsonFormat implements OutputFormat {
    private final Console console;

    /** Whether member replies show IDs as hexadecimal strings. Other replies never do. */
    private final boolean hex;

    JsonFormat(Console console, boolean hex) {
        this.console = console;
        this.hex = hex;
    }

    private void println(JsonText json) {
        console.println(json.toString());
    }

    private static JsonText header(JsonText json, Header header) {
        return json.objectIfSet("header", header, JsonFormat::headerFields);
    }

    private <T> void print(T reply, BiConsumer<JsonText, T> fields) {
        JsonText json = new JsonText().begin();
        fields.accept(json, reply);
        println(json.end());
    }

    private static void headerFields(JsonText json, Header header) {
        json.unsignedIfSet("cluster_id", header.clusterId())
                .unsignedIfSet("member_id", header.memberId())
                .numberIfSet("revision", header.revision())
                .unsignedIfSet("raft_term", header.raftTerm());
    }

    private static void pairFields(JsonText json, KeyValue pair) {
        json.bytesIfSet("key", Octets.of(pair.key()))
                .numberIfSet("create_revision", pair.createRevision())
                .numberIfSet("mod_revision", pair.modRevision())
                .numberIfSet("version", pair.version())
                .bytesIfSet("value", Octets.of(pair.value()))
                .numberIfSet("lease", pair.lease());
    }

    private static void putFields(JsonText json, PutResult reply) {
        header(json, reply.header()).objectIfSet("prev_kv", reply.previous(), JsonFormat::pairFields);
    }

    private static void rangeFields(JsonText json, GetResult reply) {
        header(json, reply.header());
        json.objectsIfSet("kvs", reply.pairs(), JsonFormat::pairFields);
        json.flagIfSet("more", reply.more()).numberIfSet("count", reply.count());
    }

    private static void deleteFields(JsonText json, DeleteResult reply) {
        header(json, reply.header());
        json.numberIfSet("deleted", reply.deleted());
        json.objectsIfSet("prev_kvs", reply.previous(), JsonFormat::pairFields);
    }

    private static void txnFields(JsonText json, TxnResult reply) {
        header(json, reply.header());
        json.flagIfSet("succeeded", reply.succeeded());
        json.objectsIfSet(
                "responses", reply.results(), (item, part) -> item.objectIfSet("Response", part, JsonFormat::part));
    }

    private static void part(JsonText json, OpResult part) {
        if (part instanceof PutResult put) {
            putFields(json.begin("response_put"), put);
        } else if (part instanceof GetResult range) {
            rangeFields(json.begin("response_range"), range);
        } else if (part instanceof DeleteResult delete) {
            deleteFields(json.begin("response_delete_range"), delete);
        } else if (part instanceof TxnResult txn) {
            txnFields(json.begin("response_txn"), txn);
        }
        json.end();
    }

    @Override
    public void watched(Header header, List<Event> events, WatchEnd end) {
        JsonText json = new JsonText().begin();
        json.objectIfSet("Header", header, JsonFormat::headerFields);
        json.objects("Events", events, (item, event) -> {
            item.numberIfSet("type", event.deletion() ? 1 : 0);
            item.flagIfSet("entered", event.entered()).flagIfSet("left", event.left());
            item.objectIfSet("kv", event.pair(), JsonFormat::pairFields);
            item.objectIfSet("prev_kv", event.previous(), JsonFormat::pairFields);
        });
        json.number("CompactRevision", end == null ? 0 : end.compactRevision())
                .flag("Canceled", end != null)
                .flag("Created", false);
        println(json.end());
    }

    @Override
    public void put(PutResult reply) {
        print(reply, JsonFormat::putFields);
    }

    @Override
    public void range(GetResult reply) {
        print(reply, JsonFormat::rangeFields);
    }

    @Override
    public void delete(DeleteResult reply) {
        print(reply, JsonFormat::deleteFields);
    }

    @Override
    public void txn(TxnResult reply) {
        print(reply, JsonFormat::txnFields);
    }

    @Override
    public void leaseGranted(LeaseGrantResult reply) {
        JsonText json = new JsonText().begin();
        headerFields(json, reply.header());
        println(json.number("ID", reply.leaseId())
                .number("TTL", reply.ttl())
                .text("Error", "")
                .end());
    }

    @Override
    public void leaseRenewed(LeaseKeepAliveResult reply) {
        JsonText json = new JsonText().begin();
        headerFields(json, reply.header());
        println(json.number("ID", reply.leaseId()).number("TTL", reply.ttl()).end());
    }

    @Override
    public void leaseTime(LeaseTimeToLiveResult reply, boolean keys) {
        JsonText json = new JsonText().begin();
        headerFields(json, reply.header());
        json.number("id", reply.leaseId()).number("ttl", reply.ttl()).number("granted-ttl", reply.grantedTtl());
        if (reply.keys().isEmpty()) {
            json.nothing("keys");
        } else {
            json.beginList("keys");
            reply.keys().forEach(key -> json.bytes(Octets.of(key)));
            json.endList();
        }
        println(json.end());
    }

    @Override
    public void leases(LeaseListResult reply) {
        JsonText json = new JsonText().begin();
        headerFields(json, reply.header());
        println(json.objects("leases", reply.leaseIds(), (item, id) -> item.number("id", id))
                .end());
    }

    @Override
    public void indexes(IndexResult reply) {
        JsonText json = header(new JsonText().begin(), reply.header()).beginList("indexes");
        for (IndexStatus index : reply.indexes()) {
            json.begin()
                    .text("name", index.definition().name())
                    .bytesIfSet("prefix", Octets.of(index.definition().prefix()))
                    .text("format", TableFormat.formatName(index))
                    .textIfSet("labels", Octets.utf8(index.definition().labelsPointer()))
                    .text("state", TableFormat.state(index))
                    .number("key_count", index.keyCount())
                    .number("indexed_count", index.indexedCount())
                    .number("unparsable_count", index.unparsableCount())
                    .numberIfSet("ready_revision", index.readyRevision())
                    .end();
        }
        println(json.endList().end());
    }

    @Override
    public void members(MemberListResult reply, Replicas replicas) {
        printMembers(memberHeader(reply.header()), reply, replicas);
    }

    @Override
    public void memberAdded(MemberListResult reply) {
        JsonText json = memberHeader(reply.header());
        for (Member member : reply.members()) {
            if (member.id() == reply.changedId()) {
                json.objectIfSet("member", member, this::memberFields);
            }
        }
        printMembers(json, reply, Replicas.NONE);
    }

    private void printMembers(JsonText json, MemberListResult reply, Replicas replicas) {
        json.objects("members", reply.members(), (fields, member) -> {
            memberFields(fields, member);
            fields.flagIfSet("isReplica", replicas.contains(member));
            fields.flagIfSet("isStandby", replicas.isStandby(member));
        });
        println(json.end());
    }

    @Override
    public void memberChanged(MemberListResult reply, String done) {
        members(reply, Replicas.NONE);
    }

    private JsonText memberHeader(Header header) {
        JsonText json = new JsonText().begin();
        if (!hex) {
            return header(json, header);
        }
        return json.begin("header")
                .text("cluster_id", Long.toHexString(header.clusterId()))
                .text("member_id", Long.toHexString(header.memberId()))
                .numberIfSet("revision", header.revision())
                .unsignedIfSet("raft_term", header.raftTerm())
                .end();
    }

    private void memberFields(JsonText json, Member member) {
        if (hex) {
            json.text("ID", Long.toHexString(member.id()));
        } else {
            json.unsignedIfSet("ID", member.id());
        }
        json.textIfSet("name", Octets.utf8(member.name()));
        texts(json, "peerURLs", member.peerUrls());
        texts(json, "clientURLs", member.clientUrls());
        json.flagIfSet("isLearner", member.isLearner());
    }

    private static void texts(JsonText json, String name, List<String> texts) {
        if (!texts.isEmpty()) {
            json.beginList(name);
            texts.forEach(json::text);
            json.endList();
        }
    }

    @Override
    public void alarms(AlarmResult reply) {
        JsonText json = header(new JsonText().begin(), reply.header());
        json.objectsIfSet("alarms", reply.alarms(), (item, alarm) -> {
            item.unsignedIfSet("memberID", alarm.memberId());
            item.numberIfSet("alarm", alarm.kind() == Alarm.Kind.NOSPACE ? 1 : 2);
        });
        println(json.end());
    }

    @Override
    public void downgraded(DowngradeResult reply, String text) {
        println(header(new JsonText().begin(), reply.header())
                .textIfSet("version", Octets.utf8(reply.clusterVersion()))
                .end());
    }

    @Override
    public void done(Header header, String text) {
        println(header(new JsonText().begin(), header).end());
    }

    @Override
    public void authStatus(AuthResult reply) {
        println(header(new JsonText().begin(), reply.header())
                .flagIfSet("enabled", reply.isEnabled())
                .numberIfSet("authRevision", reply.authRevision())
                .end());
    }

    @Override
    public void user(String name, AuthResult reply) {
        names("roles", reply);
    }

    @Override
    public void users(AuthResult reply) {
        names("users", reply);
    }

    @Override
    public void roles(AuthResult reply) {
        names("roles", reply);
    }

    private void names(String field, AuthResult reply) {
        JsonText json = header(new JsonText().begin(), reply.header());
        texts(json, field, Octets.utf8(reply.names()));
        println(json.end());
    }

    private static int typeNumber(Permission.Type type) {
        return switch (type) {
            case READ -> 0;
            case WRITE -> 1;
            case READWRITE -> 2;
        };
    }

    @Override
    public void role(String name, AuthResult reply) {
        JsonText json = header(new JsonText().begin(), reply.header());
        json.objectsIfSet("perm", reply.permissions(), (item, permission) -> {
            item.numberIfSet("permType", typeNumber(permission.type()));
            item.bytesIfSet("key", Octets.of(permission.key()));
            item.bytesIfSet("range_end", Octets.of(permission.rangeEnd()));
        });
        println(json.end());
    }

    @Override
    public void hashes(List<EndpointHash> list) {
        if (list.isEmpty()) {
            console.println("null");
            return;
        }
        JsonText json = new JsonText().beginList();
        for (EndpointHash each : list) {
            json.begin().text("Endpoint", each.endpoint()).begin("HashKV");
            header(json, each.hash().header())
                    .numberIfSet("hash", each.hash().hash())
                    .numberIfSet("compact_revision", each.hash().compactRevision())
                    .numberIfSet("hash_revision", each.hash().hashRevision())
                    .end()
                    .end();
        }
        println(json.endList());
    }

    @Override
    public void health(List<Health> list) {
        JsonText json = new JsonText().beginList();
        for (Health health : list) {
            json.begin().text("endpoint", health.endpoint()).flag("health", health.healthy());
            json.text("took", health.took()).textIfSet("error", health.error()).end();
        }
        println(json.endList());
    }

    @Override
    public void status(List<EndpointStatus> list) {
        if (list.isEmpty()) {
            console.println("null");
            return;
        }
        JsonText json = new JsonText().beginList();
        for (EndpointStatus endpoint : list) {
            StatusResult status = endpoint.status();
            json.begin().text("Endpoint", endpoint.endpoint()).begin("Status");
            header(json, status.header())
                    .textIfSet("version", Octets.utf8(status.version()))
                    .numberIfSet("dbSize", status.dbLength())
                    .unsignedIfSet("leader", status.leaderId())
                    .numberIfSet("raftIndex", status.raftIndex())
                    .unsignedIfSet("raftTerm", status.header().raftTerm())
                    .numberIfSet("raftAppliedIndex", status.raftAppliedIndex());
            texts(json, "errors", Octets.utf8(status.errors()));
            json.numberIfSet("dbSizeInUse", status.dbLengthInUse())
                    .flagIfSet("isLearner", status.isLearner())
                    .textIfSet("storageVersion", Octets.utf8(status.storageVersion()))
                    .numberIfSet("dbSizeQuota", status.dbQuota());
            if (endpoint.levels() != null) {
                json.number("memberFeatureLevel", endpoint.levels().memberFeatureLevel())
                        .number("clusterFeatureLevel", endpoint.levels().clusterFeatureLevel());
            }
            json.end().end();
        }
        println(json.endList());
    }
}
