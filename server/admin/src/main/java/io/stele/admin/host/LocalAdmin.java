package io.stele.admin.host;

import io.stele.machine.record.MemberRecord;
import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.ErrorCode;
import io.stele.server.inquiry.AdminConnection;
import io.stele.settings.ListenUrl;
import io.stele.transport.peer.PeerAddress;
import io.stele.transport.peer.PeerDialer;
import io.stele.transport.tls.CertificateFiles;
import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsSettings;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Requests to this host's own member, as the user root. Transient failures are retried. */
public final class LocalAdmin implements Members {
    private static final int TIMEOUT_MS = 10_000;
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(15);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private interface Call<T> {
        T on(AdminConnection member) throws IOException;
    }

    private interface Change {
        void on(AdminConnection member) throws IOException;
    }

    private final Host host;
    private final String name;
    private final ListenUrl url;

    public LocalAdmin(Host host) {
        this(host, host.config().name(), host.clientUrl());
    }

    /** For requests to another member. */
    LocalAdmin(Host host, String name, ListenUrl clientUrl) {
        this.host = host;
        this.name = name;
        url = clientUrl;
    }

    /**
     * Puts the member's peer URLs into the member list, and returns whether that had others. A quorum must confirm the
     * list first: otherwise a copy of the member could take over its entry.
     */
    public boolean publish() throws IOException {
        return call(member -> {
            if (isPublished(member, member.members(true))) {
                return false;
            }
            member.update(member.memberId(), String.join(",", host.peerUrls()));
            return true;
        });
    }

    public void update(long memberId, String peerUrls) throws IOException {
        change(member -> member.update(memberId, peerUrls), null);
    }

    private boolean isPublished(AdminConnection member, AdminConnection.MemberList list) {
        return list.members().stream()
                .allMatch(each ->
                        each.memberId() != member.memberId() || each.peerUrls().containsAll(host.peerUrls()));
    }

    public void remove(long memberId) throws IOException {
        change(member -> member.remove(memberId), ApiError.MEMBER_NOT_FOUND);
    }

    @Override
    public List<MemberRecord> list() throws IOException {
        return call(member -> member.members(true).members());
    }

    @Override
    public void add(ListenUrl peerUrl, long replacedId) throws IOException {
        if (replacedId == 0) {
            change(member -> member.add(peerUrl.toString()), ApiError.MEMBER_URL_EXISTS);
        } else {
            change(member -> member.replace(replacedId, peerUrl.toString()), ApiError.MEMBER_NOT_FOUND);
        }
    }

    @Override
    public void addReplica(ListenUrl peerUrl) throws IOException {
        change(member -> member.addReplica(peerUrl.toString()), ApiError.MEMBER_URL_EXISTS);
    }

    public void enableAuthentication() throws IOException {
        change(member -> member.changeAuth(AuthChange.ROLE_ADD, ClusterCa.ROOT, ""), ApiError.ROLE_EXISTS);
        addUser(ClusterCa.ROOT, List.of(ClusterCa.ROOT));
        change(member -> member.changeAuth(AuthChange.ENABLE, "", ""), null);
    }

    public boolean isAuthenticationEnabled() throws IOException {
        return call(AdminConnection::isAuthEnabled);
    }

    public List<String> users() throws IOException {
        return call(AdminConnection::users);
    }

    /** Creates the user, without a password, unless it exists. Changes nothing if a role is unknown. */
    public void addUser(String user, List<String> roles) throws IOException {
        for (String role : roles) {
            if (!role.equals(ClusterCa.ROOT)) { // which, as in etcd, can be granted without having been added
                change(member -> member.requireRole(role), null);
            }
        }
        if (!users().contains(user)) { // a cluster that follows etcd has etcd's users, and refuses to add one
            change(member -> member.changeAuth(AuthChange.USER_ADD, user, ""), ApiError.USER_EXISTS);
        }
        for (String role : roles) {
            change(member -> member.changeAuth(AuthChange.USER_GRANT, user, role), null);
        }
    }

    /** Why the member does not serve as a voter or a replica; null if it does. */
    public String obstacle() {
        try (AdminConnection member = open()) {
            AdminConnection.MemberList list = member.members(true);
            boolean isReplica =
                    list.members().stream().anyMatch(each -> each.memberId() == member.memberId() && each.isReplica());
            if (!isReplica && !list.voterIds().contains(member.memberId())) {
                return "it is still a learner";
            }
            return isPublished(member, list) ? null : "the member list has another address for it";
        } catch (IOException e) {
            return AdminConnection.describe(e);
        }
    }

    /** False for the error {@code done}, which shows that the change was made before. That may be null. */
    private boolean change(Change change, ApiError done) throws IOException {
        return call(member -> {
            try {
                change.on(member);
                return true;
            } catch (AdminConnection.RefusedException e) {
                if (done == null || !is(e, done)) {
                    throw e;
                }
                return false;
            }
        });
    }

    private <T> T call(Call<T> call) throws IOException {
        long deadlineNs = System.nanoTime() + RETRY_NS;
        while (true) {
            try (AdminConnection member = open()) {
                return call.on(member);
            } catch (IOException e) {
                if (!mayPass(e) || System.nanoTime() - deadlineNs > 0) {
                    throw new IOException(
                            "member " + name + " at " + url + ": " + AdminConnection.describe(e) + remedy(e), e);
                }
            }
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    /** Connects to the member as root. */
    public AdminConnection open() throws IOException {
        CertificateFiles admin = host.directory().admin();
        TlsSettings tls = TlsSettings.builder()
                .certificate(admin.certFile(), admin.keyFile())
                .trustedCaFile(host.config().clientTls().trustedCaFile())
                .build();

        return AdminConnection.open(
                new PeerDialer(TlsContext.forClient(tls)),
                new PeerAddress(url.host(), url.port(), url.isTls()),
                TIMEOUT_MS);
    }

    private static boolean mayPass(IOException failure) {
        return !(failure instanceof AdminConnection.RefusedException refused)
                || refused.code() == ErrorCode.UNAVAILABLE
                || awaitsFeatureLevel(refused)
                || is(failure, ApiError.TOO_MANY_LEARNERS)
                || is(failure, ApiError.NOT_FOR_LEARNER);
    }

    /** On a host, the feature level is the only precondition of these requests that etcd does not have. */
    private static boolean awaitsFeatureLevel(AdminConnection.RefusedException refused) {
        return refused.code() == ErrorCode.FAILED_PRECONDITION && ErrorTexts.etcdError(refused.getMessage()) == null;
    }

    private static String remedy(IOException failure) {
        if (is(failure, ApiError.UNHEALTHY)) {
            return "; start the members that are down, or take the place of a lost one with a token"
                    + " from 'stele replace NAME'";
        }
        if (is(failure, ApiError.TOO_MANY_LEARNERS)) {
            return "; wait for the other joins, or remove the unstarted members that 'stelectl member list' shows";
        }
        return mayPass(failure) ? "; it must be running, with a quorum" : "";
    }

    private static boolean is(IOException failure, ApiError error) {
        return ErrorTexts.etcdError(failure.getMessage()) == error;
    }
}
