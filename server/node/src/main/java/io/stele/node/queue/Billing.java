package io.stele.node.queue;

import io.stele.machine.auth.Principal;
import io.stele.machine.request.Permission;
import io.stele.protocol.view.BytesView;
import io.stele.protocol.view.RequestHead;
import io.stele.transport.server.port.Caller;

/** Finds the accounts of a request, and adds what it has used to them and to its key prefix. Allocates nothing. */
final class Billing {
    private final Accounts accounts;
    private final PeerConnections connections;
    private final RequestHead head = new RequestHead();
    private final BytesView key = new BytesView();

    Billing(Accounts accounts, PeerConnections connections) {
        this.accounts = accounts;
        this.connections = connections;
    }

    /** The member's own requests and health checks are neither counted nor limited. */
    static boolean isBilled(Envelope request) {
        return request.origin() == Origin.FORWARDED
                ? request.principal().kind() != Principal.Kind.INTERNAL
                : request.origin() == Origin.CLIENT && !request.caller().isProbe();
    }

    /** The user's account, or the address's for a request without a user. */
    Account payer(Envelope request) {
        if (request.account() == null) {
            Account address = request.origin() == Origin.FORWARDED
                    ? accounts.ofMember(connections.forwardedBy(request.connectionId()))
                    : accounts.ofAddress(request.caller().address());
            Account anonymous =
                    request.addressHash() == 0 || request.principal().isUser()
                            ? address
                            : accounts.ofForwardedAddress(request.addressHash());
            request.chargeTo(payer(request.principal(), anonymous), address);
        }
        return request.account();
    }

    private Account payer(Principal principal, Account address) {
        return principal.isUser() ? accounts.ofUser(principal.user()) : address;
    }

    /** Adds a caller's hits to its accounts. The I/O thread counts the prefixes. */
    void addHits(Caller caller, Principal principal, long count, long bytes, long executionNs) {
        Account address = accounts.ofAddress(caller.address());
        add(payer(principal, address), address, count, bytes, executionNs);
    }

    private void add(Account payer, Account address, long count, long bytes, long executionNs) {
        accounts.add(payer, count, bytes, executionNs);
        if (address != payer) {
            accounts.add(address, count, bytes, executionNs);
        }
    }

    void add(Envelope request, long executionNs, int replyLength, boolean isLast) {
        int count = isLast ? 1 : 0;
        long bytes = replyLength + (isLast ? request.length() : 0L);
        Account payer = payer(request);
        add(payer, request.addressAccount(), count, bytes, executionNs);
        if (request.wasAuthorized() || request.origin() == Origin.FORWARDED) {
            addToPrefix(request, count, bytes, executionNs);
        }
    }

    /** Goes by the first key of a transaction. Only the head of the request may be left. */
    private void addToPrefix(Envelope request, int count, long bytes, long executionNs) {
        if (request.type() == null
                || (request.type().permission() != Permission.KEYS
                        && request.type().permission() != Permission.WATCH)) {
            return;
        }
        if (head.wrap(request.buffer(), request.offset(), request.offset() + request.availableLength())
                && head.nextField(key)) {
            accounts.addToPrefix(key.buffer(), key.offset(), key.length(), count, bytes, executionNs);
        }
    }
}
