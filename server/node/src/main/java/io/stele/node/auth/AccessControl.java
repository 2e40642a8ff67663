package io.stele.node.auth;

import io.stele.consensus.RaftStatus;
import io.stele.machine.MachineView;
import io.stele.machine.auth.AuthTable;
import io.stele.machine.auth.Principal;
import io.stele.machine.request.Permission;
import io.stele.machine.request.Route;
import io.stele.machine.request.Router;
import io.stele.node.auth.ParkedRequests.Wait;
import io.stele.node.log.AuthFloor;
import io.stele.node.log.NodeConfig;
import io.stele.node.platform.CycleTime;
import io.stele.node.platform.Wakeable;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.Origin;
import io.stele.node.queue.PipelineContext;
import io.stele.node.queue.Responder;
import io.stele.node.queue.Stage;
import io.stele.node.state.StateView;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.AuthenticateRequestDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.settings.AuthConfig;
import io.stele.settings.UserLimits;
import io.stele.storage.file.StorageException;
import io.stele.transport.server.port.Caller;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemEpochClock;

/**
 * The pipeline's authentication and authorization step, and the handler of logins and logouts.
 *
 * <p>The member that a client talks to establishes the principal. A request that its own state allows passes at once,
 * and is authorized again where it takes effect. A denied request is checked once more after a read index, so that a
 * lagging member does not reject a new token or a new permission. After a restart, nothing passes until the state has
 * reached the {@link AuthFloor}.
 */
public final class AccessControl implements AutoCloseable {
    private record Login(long connectionId, long correlationId) {}

    private final Set<Login> awaitedLogins = new HashSet<>();
    private final Consumer<Caller> onAuthenticated;
    private final RaftStatus raft;
    private final AuthFloor floor;
    private final StateView state;
    private final Responder responder;
    private final AuthWorkers workers;
    private final AuthCalls calls;
    private final Authenticator authenticator;
    private final ParkedRequests parked;
    private final LimitsFile limits;
    private final Router router = new Router();

    /** Null without an audit log. */
    private final RequestAudit audit;

    public AccessControl(PipelineContext context, Consumer<Caller> onAuthenticated) {
        NodeConfig config = context.config();
        CycleTime time = context.time();
        this.onAuthenticated = onAuthenticated;
        raft = context.log().status();
        floor = context.log().authFloor();
        state = context.state();
        responder = context.responder();
        AuthConfig auth = config.server().auth();
        int bcryptCost = config.server().frontEnds().settings().bcryptCost();
        workers = new AuthWorkers(config.bootId());
        calls = new AuthCalls(raft, state, responder, time, context.submit());
        authenticator = new Authenticator(auth, bcryptCost, calls, workers, SystemEpochClock.INSTANCE, time.nanoTime());
        parked = new ParkedRequests(authenticator, calls, responder, context.submit());
        limits = new LimitsFile(auth.userLimits(), workers, time.nanoTime());
        audit = auth.auditLog() == null
                ? null
                : new RequestAudit(new AuditLog(auth, config.name(), SystemEpochClock.INSTANCE), state);
    }

    /** Why the state denies an authenticated request now; null if it allows it. */
    public static ApiError denial(StateView state, Envelope request) {
        long appliedIndex = state.machine().appliedIndex();
        if (request.isAuthorizedAt(appliedIndex)) {
            return null; // the authorizer depends on nothing but the state
        }
        ApiError denial = state.machine()
                .authorizer()
                .check(request.principal(), request.type(), request.buffer(), request.offset(), request.length());
        if (denial == null) {
            request.authorizedAt(appliedIndex);
        }
        return denial;
    }

    public void startThreads(Wakeable node) {
        workers.start(node::wake);
    }

    public void onArrival(Envelope request) {
        if (audit != null) {
            audit.onArrival(request);
        }
    }

    /** True if the request may proceed; otherwise it has been failed or parked. */
    public boolean admit(Envelope request, long nowNs) {
        try {
            return switch (request.origin()) {
                case INTERNAL -> true;
                case FORWARDED -> isAuthorizedLater(request) || confirm(request);
                case CLIENT, PEER_PORT -> admitCaller(request, nowNs);
            };
        } catch (StorageException e) {
            if (!state.isFenced()) {
                throw e;
            }
            return passOrFail(request, ApiError.UNHEALTHY); // the damage is known, and a snapshot is awaited
        }
    }

    /** Authorizes a request that has its principal. True if it may proceed; otherwise it has been failed. */
    public boolean confirm(Envelope request) {
        return passOrFail(request, denial(state, request));
    }

    /** How long the caller is sure to have this principal in the current state. It counts as a use of its token. */
    public long remainingNs(Caller caller, Principal principal, long nowNs) {
        return principal.equals(authenticator.identify(caller, nowNs)) ? authenticator.remainingNs(caller) : 0;
    }

    public void login(Envelope request, long nowNs) {
        AuthenticateRequestDecoder login = new AuthenticateRequestDecoder()
                .wrapAndApplyHeader(request.buffer(), request.offset(), new MessageHeaderDecoder());
        String name = login.name();
        String password = login.password();
        request.keepHead().enter(Stage.QUEUE, nowNs);
        Login id = new Login(request.connectionId(), request.correlationId());
        awaitedLogins.add(id);
        BooleanSupplier isAwaited = () -> awaitedLogins.contains(id) && responder.isConnected(id.connectionId);
        authenticator.login(request.caller(), name, password, isAwaited, (token, error) -> {
            awaitedLogins.remove(id);
            if (passOrFail(request, error)) {
                onAuthenticated.accept(request.caller());
                responder
                        .beginReply()
                        .authenticate(request.correlationId(), state.machine().revision(), token);
                responder.complete(request);
            }
        });
    }

    public void logout(Envelope request, long nowNs) {
        request.keepHead().enter(Stage.QUEUE, nowNs);
        authenticator.logout(request.caller(), nowNs, error -> {
            if (passOrFail(request, error)) {
                MachineView machine = state.machine();
                AuthTable auth = machine.auth();
                responder
                        .beginReply()
                        .auth(request.correlationId(), machine.revision(), auth.revision(), auth.isEnabled(), 0);
                responder.complete(request);
            }
        });
    }

    /** If this is a login that waits, its password will not be checked. */
    public void cancelLogin(long connectionId, long correlationId) {
        awaitedLogins.remove(new Login(connectionId, correlationId));
    }

    public int doWork(long nowNs) {
        return authenticator.doWork(nowNs) + calls.doWork() + parked.doWork();
    }

    public UserLimits limits() {
        return limits.limits();
    }

    public void onTick(long nowNs) {
        limits.onTick(nowNs);
        if (!state.isFenced()) {
            authenticator.onTick(nowNs);
        }
    }

    @Override
    public void close() {
        CloseHelper.closeAll(workers, audit);
    }

    /** At apply or at the read index. A new leader's state may still be behind that of the forwarding member. */
    private boolean isAuthorizedLater(Envelope request) {
        return switch (route(request)) {
            case PROPOSE, READ_INDEX, LEADER_READ_INDEX -> true;
            case LOCAL, RECONFIGURE -> false;
        };
    }

    private boolean admitCaller(Envelope request, long nowNs) {
        Caller caller = request.caller();
        if (parked.has(caller) && request.type().queue().keepsOrder()) {
            return park(request, Wait.NOTHING);
        }
        if (request.type().permission() == Permission.PUBLIC) {
            return true;
        }
        if (request.type().permission() == Permission.ROOT
                && state.machine().members().membership().isEmpty()
                && route(request) == Route.LOCAL) {
            // A joining or emptied member cannot know yet whether authentication is enabled.
            return passOrFail(request, ApiError.UNHEALTHY);
        }
        Wait waited = parked.waitedFor(request);

        Principal principal = authenticator.identify(caller, nowNs);
        if (principal == null && waited == Wait.NOTHING && authenticator.needsVerification(caller.token())) {
            return park(request, Wait.SIGNATURE);
        }
        if (waited == Wait.READ_INDEX && parked.readIndexFailure() == null) {
            floor.clear();
        } else if (!floor.isReachedBy(state.machine()) && !Principal.MONITOR.equals(principal)) {
            return awaitFloor(request, waited);
        }
        request.authenticated(principal == null ? Principal.ANONYMOUS : principal);
        ApiError denial = denial(state, request);
        boolean isAhead = principal == null && authenticator.isAhead(caller.token());
        if (denial == null && !isAhead) {
            if (request.principal().isUser()) {
                onAuthenticated.accept(caller);
            }
            return true;
        }
        if (waited != Wait.READ_INDEX && canAwaitReadIndex(request)) {
            return park(request, Wait.READ_INDEX);
        }
        if (denial == null) {
            return true;
        }
        if (waited == Wait.READ_INDEX && parked.readIndexFailure() != null) {
            return passOrFail(request, parked.readIndexFailure());
        }
        return passOrFail(request, principal == null ? ApiError.INVALID_AUTH_TOKEN : denial);
    }

    /** A request that fails validation is not authenticated, but the audit log must still know who sent it. */
    public void onRefused(Envelope request, long nowNs) {
        if (audit == null
                || request.origin() != Origin.CLIENT
                || !audit.isAdministrative(request)
                || state.isFenced()) {
            return;
        }
        Principal principal = authenticator.identify(request.caller(), nowNs);
        request.authenticated(principal == null ? Principal.ANONYMOUS : principal);
        if (floor.isReachedBy(state.machine()) && state.machine().authorizer().isRoot(request.principal())) {
            request.authorizedAt(state.machine().appliedIndex());
        }
    }

    private boolean awaitFloor(Envelope request, Wait waited) {
        if (waited == Wait.READ_INDEX) {
            return passOrFail(request, parked.readIndexFailure());
        }
        return canAwaitReadIndex(request) ? park(request, Wait.READ_INDEX) : passOrFail(request, ApiError.NO_LEADER);
    }

    /** A request that needs no leader does not wait for an election: the local state decides. */
    private boolean canAwaitReadIndex(Envelope request) {
        return parked.hasCapacityForDenied() && (raft.leaderId() != 0 || route(request) != Route.LOCAL);
    }

    private Route route(Envelope request) {
        return router.route(request.type(), request.buffer(), request.offset(), request.length());
    }

    private boolean park(Envelope request, Wait awaited) {
        parked.park(request, awaited);
        return false;
    }

    /** True if there is no error. */
    private boolean passOrFail(Envelope request, ApiError error) {
        if (error != null) {
            responder.fail(request, error);
        }
        return error == null;
    }
}
