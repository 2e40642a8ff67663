package io.stele.ctl.admin;

import static io.stele.ctl.command.Connection.await;

import io.stele.client.ClusterClient;
import io.stele.client.Member;
import io.stele.client.MemberListResult;
import io.stele.ctl.command.Invocation;
import io.stele.ctl.format.OutputFormat;
import io.stele.ctl.format.SimpleFormat;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.GoQuote;
import io.stele.ctl.text.Octets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * member replace: swaps a member for a learner, and prints the command that starts it. The swap is one log entry, so an
 * interrupted command has changed either nothing or everything. In the second case a rerun prints the command again.
 */
public final class MemberReplaceCommand {
    private static final Pattern TCP_URL = Pattern.compile("(?i)^(https?://)(.+)(:\\d+)/?$");
    private static final Pattern SHELL_WORD = Pattern.compile("[A-Za-z0-9_@%+=:,./-]+");
    private static final String CLIENT_PORT = ":2379";

    /** The request that swaps the member. */
    @FunctionalInterface
    interface Swap {
        CompletableFuture<MemberListResult> replace(long id, List<String> peerUrls, List<String> clientUrls);
    }

    private MemberReplaceCommand() {}

    public static int run(Invocation invocation) {
        if (invocation.arguments().size() != 1 || invocation.arguments().get(0).isEmpty()) {
            throw Invocation.badArguments("member replace needs one argument: the member's name");
        }
        OutputFormat format = invocation.format();
        ClusterClient cluster = invocation.client().cluster();
        return run(invocation, format, await(cluster.members()), cluster::replace);
    }

    static int run(Invocation invocation, OutputFormat format, MemberListResult before, Swap swap) {
        String name = invocation.arguments().get(0);
        List<Member> named = before.members().stream()
                .filter(each -> Octets.utf8(each.name()).equals(name))
                .toList();
        if (named.size() > 1) {
            throw new CliException(
                    CliException.ERROR,
                    named.size() + " members are named " + GoQuote.quote(name) + "; use member remove and member add");
        }
        MemberListResult after = named.isEmpty()
                ? earlierReplacement(invocation, before, name)
                : replace(invocation, before, named.get(0), swap);
        if (format instanceof SimpleFormat) {
            printStart(invocation.console(), after, name, named.isEmpty() ? null : named.get(0));
        } else {
            format.memberAdded(MemberCommands.withName(after, name));
        }
        return 0;
    }

    private static MemberListResult replace(Invocation invocation, MemberListResult before, Member old, Swap swap) {
        if (before.members().stream().noneMatch(each -> each.id() != old.id() && !each.isLearner())) {
            throw new CliException(
                    CliException.ERROR,
                    "cannot replace the only voter; add another with member add --learner --auto-promote first");
        }
        List<String> peerUrls = urls(invocation, "peer-urls", old.peerUrls());
        List<String> clientUrls = urls(invocation, "client-urls", clientUrls(old, peerUrls));
        return await(swap.replace(old.id(), peerUrls, clientUrls));
    }

    /** Of the learners that have not started, only a replacement has client URLs. */
    private static MemberListResult earlierReplacement(Invocation invocation, MemberListResult members, String name) {
        List<Member> waiting = members.members().stream()
                .filter(each -> each.isLearner()
                        && each.name().isEmpty()
                        && !each.clientUrls().isEmpty())
                .filter(each -> each.peerUrls().equals(urls(invocation, "peer-urls", each.peerUrls())))
                .toList();
        if (waiting.size() != 1) {
            throw new CliException(
                    CliException.ERROR,
                    "no member is named " + GoQuote.quote(name)
                            + (waiting.isEmpty()
                                    ? "; see member list"
                                    : ", and several replacements have not started; choose one with --peer-urls"));
        }
        return new MemberListResult(
                members.header(), members.members(), waiting.get(0).id());
    }

    private static List<String> urls(Invocation invocation, String flag, List<String> otherwise) {
        String urls = invocation.text(flag);
        return urls.isEmpty() ? otherwise : List.of(urls.split(",", -1));
    }

    /** The old member's, on the new host if it has moved. One that never started gets the default port. */
    private static List<String> clientUrls(Member old, List<String> peerUrls) {
        Matcher peer = TCP_URL.matcher(peerUrls.get(0));
        if (!peer.matches()) {
            return old.clientUrls();
        }
        if (old.clientUrls().isEmpty()) {
            return List.of(peer.group(1) + peer.group(2) + CLIENT_PORT);
        }
        boolean hasMoved = old.peerUrls().stream()
                .map(TCP_URL::matcher)
                .noneMatch(url -> url.matches() && url.group(2).equals(peer.group(2)));
        String onNewHost = "$1" + Matcher.quoteReplacement(peer.group(2)) + "$3";
        return old.clientUrls().stream()
                .map(url -> hasMoved ? TCP_URL.matcher(url).replaceFirst(onNewHost) : url)
                .distinct()
                .toList();
    }

    /** {@code old}: null if an earlier run has replaced it. */
    private static void printStart(Console console, MemberListResult after, String name, Member old) {
        String id = Long.toHexString(after.changedId());
        if (old == null) {
            console.println("No member is named " + GoQuote.quote(name) + ". Learner " + id
                    + " has replaced a member and not started yet; nothing was changed.");
        } else {
            console.println("Member " + Long.toHexString(old.id()) + " replaced by learner " + id + " in cluster "
                    + Long.toHexString(after.header().clusterId()) + "."
                    + (old.isLearner() ? "" : " The leader promotes it once it has caught up."));
        }
        console.println("Start it with a new data directory, and add the old member's TLS and other flags:");
        console.println("");
        console.println(startCommand(after, name, name + "-" + id + ".data"));
    }

    private static String startCommand(MemberListResult after, String name, String dataDirectory) {
        List<String> cluster = new ArrayList<>();
        String peerUrls = "";
        String clientUrls = "";
        for (Member member : MemberCommands.withName(after, name).members()) {
            if (!member.name().isEmpty()) {
                member.peerUrls().forEach(url -> cluster.add(Octets.utf8(member.name()) + "=" + url));
            }
            if (member.id() == after.changedId()) {
                peerUrls = String.join(",", member.peerUrls());
                clientUrls = String.join(",", member.clientUrls());
            }
        }
        return "stele" + flag("name", name) + flag("data-dir", dataDirectory)
                + flag("initial-cluster-state", "existing") + flag("initial-cluster", String.join(",", cluster))
                + flag("listen-peer-urls", peerUrls) + flag("initial-advertise-peer-urls", peerUrls)
                + flag("listen-client-urls", clientUrls) + flag("advertise-client-urls", clientUrls);
    }

    /** Names and URLs come from the cluster, and the line is meant to be pasted into a shell. */
    private static String flag(String name, String value) {
        if (value.isEmpty()) {
            return "";
        }
        return " --" + name + "="
                + (SHELL_WORD.matcher(value).matches() ? value : "'" + value.replace("'", "'\\''") + "'");
    }
}
