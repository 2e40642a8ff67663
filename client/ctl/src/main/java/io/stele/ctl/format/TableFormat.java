package io.stele.ctl.format;

import io.stele.client.Header;
import io.stele.client.IndexResult;
import io.stele.client.IndexStatus;
import io.stele.client.Member;
import io.stele.client.MemberListResult;
import io.stele.client.StatusResult;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.GoNumber;
import io.stele.ctl.text.GoQuote;
import io.stele.ctl.text.Octets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A table for members, indexes and endpoints. Key and lease replies have no table form. */
public final class TableFormat implements ListFormat {
    private static final List<String> STATUS_TITLES = List.of(
            "ENDPOINT",
            "ID",
            "VERSION",
            "STORAGE VERSION",
            "DB SIZE",
            "IN USE",
            "PERCENTAGE NOT IN USE",
            "QUOTA",
            "IS LEADER",
            "IS LEARNER",
            "RAFT TERM",
            "RAFT INDEX",
            "RAFT APPLIED INDEX",
            "ERRORS",
            "DOWNGRADE TARGET VERSION",
            "DOWNGRADE ENABLED");
    private static final List<String> MEMBER_TITLES =
            List.of("ID", "STATUS", "NAME", "PEER ADDRS", "CLIENT ADDRS", "IS LEARNER");
    private static final List<String> HEALTH_TITLES = List.of("ENDPOINT", "HEALTH", "TOOK", "ERROR");

    private static final List<String> HASH_TITLES = List.of("ENDPOINT", "HASH", "HASH REVISION");

    private static final List<String> INDEX_TITLES =
            List.of("NAME", "PREFIX", "FORMAT", "LABELS", "STATE", "KEYS", "INDEXED", "UNPARSABLE");

    private final Console console;

    public TableFormat(Console console) {
        this.console = console;
    }

    @Override
    public void hashes(List<EndpointHash> list) {
        draw(HASH_TITLES, list.stream().map(TableFormat::hashRow).toList());
    }

    /** A checksum's cells, which the simple format also prints, separated by commas. */
    static List<String> hashRow(EndpointHash each) {
        return List.of(
                each.endpoint(),
                String.valueOf(each.hash().hash()),
                String.valueOf(each.hash().hashRevision()));
    }

    @Override
    public void health(List<Health> list) {
        List<List<String>> rows = new ArrayList<>();
        for (Health health : list) {
            rows.add(List.of(health.endpoint(), String.valueOf(health.healthy()), health.took(), health.error()));
        }
        draw(HEALTH_TITLES, rows);
    }

    @Override
    public void status(List<EndpointStatus> list) {
        List<String> titles = new ArrayList<>(STATUS_TITLES);
        if (!list.isEmpty() && list.get(0).levels() != null) {
            titles.addAll(List.of("MEMBER FEATURE LEVEL", "CLUSTER FEATURE LEVEL"));
        }
        draw(titles, list.stream().map(TableFormat::statusRow).toList());
    }

    @Override
    public void indexes(IndexResult reply) {
        draw(INDEX_TITLES, reply.indexes().stream().map(TableFormat::indexRow).toList());
    }

    static String formatName(IndexStatus index) {
        return index.definition().format().name().toLowerCase(Locale.ROOT);
    }

    static String state(IndexStatus index) {
        return index.isReady() ? "ready" : "building";
    }

    /** Prefix and pointer are quoted, because they may be empty or contain any byte. */
    static List<String> indexRow(IndexStatus index) {
        return List.of(
                index.definition().name(),
                GoQuote.quote(Octets.of(index.definition().prefix())),
                formatName(index),
                GoQuote.quote(Octets.utf8(index.definition().labelsPointer())),
                state(index),
                String.valueOf(index.keyCount()),
                String.valueOf(index.indexedCount()),
                String.valueOf(index.unparsableCount()));
    }

    @Override
    public void members(MemberListResult reply, Replicas replicas) {
        draw(
                MEMBER_TITLES,
                reply.members().stream()
                        .map(member -> memberRow(member, replicas))
                        .toList());
    }

    /** A member's cells, which the simple format also prints, separated by commas. */
    static List<String> memberRow(Member member, Replicas replicas) {
        return List.of(
                Long.toHexString(member.id()),
                member.name().isEmpty() ? "unstarted" : "started",
                Octets.utf8(member.name()),
                String.join(",", member.peerUrls()),
                String.join(",", member.clientUrls()),
                member.isLearner()
                        + (replicas.isStandby(member) ? " (standby)" : replicas.contains(member) ? " (replica)" : ""));
    }

    /** An endpoint's cells, which the simple format also prints, separated by commas. */
    static List<String> statusRow(EndpointStatus endpoint) {
        StatusResult status = endpoint.status();
        Header header = status.header();

        long unusedPercent = status.dbLength() == 0 ? 0 : 100 - status.dbLengthInUse() * 100 / status.dbLength();
        List<String> row = new ArrayList<>(List.of(
                endpoint.endpoint(),
                Long.toHexString(header.memberId()),
                Octets.utf8(status.version()),
                Octets.utf8(status.storageVersion()),
                GoNumber.formatBytes(status.dbLength()),
                GoNumber.formatBytes(status.dbLengthInUse()),
                unusedPercent + "%",
                GoNumber.formatBytes(status.dbQuota()),
                String.valueOf(status.leaderId() == header.memberId()),
                String.valueOf(status.isLearner()),
                Long.toUnsignedString(header.raftTerm()),
                String.valueOf(status.raftIndex()),
                String.valueOf(status.raftAppliedIndex()),
                String.join(", ", Octets.utf8(status.errors())),
                "",
                "false"));
        if (endpoint.levels() != null) {
            row.add(String.valueOf(endpoint.levels().memberFeatureLevel()));
            row.add(String.valueOf(endpoint.levels().clusterFeatureLevel()));
        }
        return row;
    }

    /** Titles are centred, and cells are aligned right. */
    public void draw(List<String> titles, List<List<String>> rows) {
        int[] widths = new int[titles.size()];
        StringBuilder rule = new StringBuilder("+");
        for (int column = 0; column < widths.length; column++) {
            widths[column] = titles.get(column).length();
            for (List<String> row : rows) {
                widths[column] =
                        Math.max(widths[column], Octets.text(row.get(column)).length());
            }
            rule.append("-".repeat(widths[column] + 2)).append('+');
        }
        console.println(rule.toString());
        StringBuilder line = new StringBuilder("|");
        for (int column = 0; column < widths.length; column++) {
            String title = titles.get(column);
            int gap = widths[column] - title.length();
            line.append(" ".repeat(gap / 2 + 1))
                    .append(title)
                    .append(" ".repeat(gap - gap / 2 + 1))
                    .append('|');
        }
        console.println(line.toString());
        console.println(rule.toString());
        for (List<String> row : rows) {
            line.setLength(1);
            for (int column = 0; column < widths.length; column++) {
                String cell = row.get(column);
                int gap = widths[column] - Octets.text(cell).length();
                line.append(" ".repeat(gap + 1)).append(cell).append(" |");
            }
            console.println(line.toString());
        }
        console.println(rule.toString());
    }
}
