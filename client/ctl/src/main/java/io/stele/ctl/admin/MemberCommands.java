package io.stele.ctl.admin;

import static io.stele.ctl.command.Connection.await;

import io.stele.client.ClusterClient;
import io.stele.client.MaintenanceClient;
import io.stele.client.Member;
import io.stele.client.MemberListResult;
import io.stele.client.StatusResult;
import io.stele.ctl.command.Invocation;
import io.stele.ctl.command.Security;
import io.stele.ctl.format.ListFormat;
import io.stele.ctl.format.OutputFormat;
import io.stele.ctl.format.Replicas;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.GoQuote;
import io.stele.ctl.text.Octets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** The commands member list, add, remove, update, promote and demote, and move-leader. */
public final class MemberCommands {
    private MemberCommands() {}

    public static int list(Invocation invocation) {
        String consistency = invocation.text("consistency");
        if (!consistency.equals("l") && !consistency.equals("s")) {
            throw Invocation.badArguments("unknown consistency flag \"" + consistency + "\"");
        }
        ListFormat format = invocation.anyFormat();
        ClusterClient cluster = invocation.client().cluster();
        MemberListResult listed = await(consistency.equals("l") ? cluster.members() : cluster.membersAsKnown());
        boolean hasLearner = listed.members().stream().anyMatch(Member::isLearner);
        format.members(
                listed,
                hasLearner ? new Replicas(await(cluster.replicaIds()), await(cluster.standbyIds())) : Replicas.NONE);
        return 0;
    }

    public static int add(Invocation invocation) {
        List<String> arguments = invocation.arguments();
        if (arguments.isEmpty()) {
            throw Invocation.badArguments("member name not provided");
        }
        if (arguments.size() > 1) {
            throw Invocation.badArguments("too many arguments");
        }
        List<String> urls = urls(invocation);
        boolean autoPromotes = invocation.flag("auto-promote");
        if (autoPromotes && !invocation.flag("learner")) {
            throw Invocation.badArguments("--auto-promote needs --learner");
        }
        boolean isReplica = invocation.flag("replica");
        if (isReplica && autoPromotes) {
            throw Invocation.badArguments("--replica excludes --auto-promote");
        }
        OutputFormat format = invocation.format();
        ClusterClient cluster = invocation.client().cluster();
        MemberListResult added = await(
                isReplica
                        ? cluster.addReplica(urls)
                        : autoPromotes ? cluster.addAutoPromoted(urls) : cluster.add(urls, invocation.flag("learner")));
        format.memberAdded(withName(added, arguments.get(0)));
        return 0;
    }

    /** The name is only for the output: a member publishes its own when it starts. */
    static MemberListResult withName(MemberListResult added, String name) {
        List<Member> members = new ArrayList<>();
        for (Member member : added.members()) {
            members.add(
                    member.id() != added.changedId()
                            ? member
                            : new Member(
                                    member.id(),
                                    Octets.text(name),
                                    member.peerUrls(),
                                    member.clientUrls(),
                                    member.isLearner()));
        }
        return new MemberListResult(added.header(), members, added.changedId());
    }

    public static int remove(Invocation invocation) {
        long id = id(invocation);
        OutputFormat format = invocation.format();
        format.memberChanged(await(invocation.client().cluster().remove(id)), "removed from");
        return 0;
    }

    public static int update(Invocation invocation) {
        long id = id(invocation);
        List<String> urls = urls(invocation);
        OutputFormat format = invocation.format();
        format.memberChanged(await(invocation.client().cluster().update(id, urls)), "updated in");
        return 0;
    }

    public static int promote(Invocation invocation) {
        return changeEach(invocation, ClusterClient::promote, "promoted in");
    }

    public static int demote(Invocation invocation) {
        return changeEach(invocation, ClusterClient::demote, "demoted in");
    }

    /** Looks all members up first, so that a mistyped one changes nothing. Stops at the first refusal. */
    private static int changeEach(
            Invocation invocation,
            BiFunction<ClusterClient, Long, CompletableFuture<MemberListResult>> change,
            String outcome) {
        List<String> arguments = invocation.arguments();
        if (arguments.isEmpty()) {
            throw Invocation.badArguments("member ID is not provided");
        }
        OutputFormat format = invocation.format();
        ClusterClient cluster = invocation.client().cluster();
        List<Member> members = await(cluster.membersAsKnown()).members();
        for (long id : ids(arguments, members)) {
            format.memberChanged(await(change.apply(cluster, id)), outcome);
        }
        return 0;
    }

    /** A single ID need not be listed, because the list may be stale, and the cluster has etcd's error for it. */
    static List<Long> ids(List<String> arguments, List<Member> members) {
        List<Long> ids = new ArrayList<>();
        for (String argument : arguments) {
            Long id = argument.matches("\\p{XDigit}{1,16}") ? Long.parseUnsignedLong(argument, 16) : null;
            List<Long> found = members.stream()
                    .filter(member -> Objects.equals(id, member.id())
                            || (!argument.isEmpty()
                                    && Octets.utf8(member.name()).equals(argument)))
                    .map(Member::id)
                    .toList();
            if (found.size() > 1) {
                throw Invocation.badArguments("several members are called " + GoQuote.quote(argument) + "; give an ID");
            }
            if (found.isEmpty() && (id == null || arguments.size() > 1)) {
                throw Invocation.badArguments(
                        "no member has the ID or name " + GoQuote.quote(argument) + "; see member list");
            }
            ids.add(found.isEmpty() ? id : found.get(0));
        }
        return ids.stream().distinct().toList();
    }

    /** Finds the leader among the endpoints and sends it the request. */
    public static int moveLeader(Invocation invocation) {
        invocation.requireArguments(1, "move-leader command needs 1 argument");
        long target = id(invocation);
        OutputFormat format = invocation.format();
        for (String endpoint : invocation.endpoints()) {
            MaintenanceClient member =
                    invocation.connection(List.of(endpoint)).client().maintenance();
            StatusResult status = await(member.status());
            if (status.leaderId() == status.header().memberId()) {
                format.done(
                        await(member.moveLeader(target)),
                        "Leadership transferred from " + Long.toHexString(status.leaderId()) + " to "
                                + Long.toHexString(target));
                return 0;
            }
        }
        throw Invocation.badArguments("no leader endpoint given at [" + String.join(" ", invocation.endpoints()) + "]");
    }

    /** All client URLs that the members advertise. */
    static List<String> clusterEndpoints(Invocation invocation) {
        List<String> endpoints = new ArrayList<>();
        Security security = Security.of(invocation, "");
        boolean needsTls = security.isAnyTls(invocation.endpoints());
        for (Member member :
                await(invocation.client().cluster().membersAsKnown()).members()) {
            List<String> usable = member.clientUrls().stream()
                    .filter(url -> !needsTls || security.isTls(url))
                    .toList();
            if (usable.isEmpty() && !member.clientUrls().isEmpty()) {
                throw new CliException(
                        CliException.ERROR,
                        "member " + Octets.utf8(member.name()) + " advertises only plaintext URLs "
                                + member.clientUrls() + "; list the endpoints with --endpoints instead of --cluster");
            }
            endpoints.addAll(usable);
        }
        return endpoints;
    }

    private static List<String> urls(Invocation invocation) {
        String urls = invocation.text("peer-urls");
        if (urls.isEmpty()) {
            throw Invocation.badArguments("member peer urls not provided");
        }
        return List.of(urls.split(",", -1));
    }

    private static long id(Invocation invocation) {
        String text = invocation.argument("member ID is not provided");
        try {
            return Long.parseUnsignedLong(text, 16);
        } catch (NumberFormatException e) {
            throw Invocation.badArguments("bad member ID arg (" + text + " is not a number), expecting ID in Hex");
        }
    }
}
