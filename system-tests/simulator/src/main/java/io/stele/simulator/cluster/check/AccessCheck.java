package io.stele.simulator.cluster.check;

import static io.stele.simulator.message.Messages.decode;

import io.stele.machine.auth.Principal;
import io.stele.machine.auth.PrincipalEntry;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.AuthChangeRequestDecoder;
import io.stele.protocol.codec.AuthenticateRequestDecoder;
import io.stele.protocol.codec.FeatureLevelRequestDecoder;
import io.stele.protocol.codec.IndexCreateRequestDecoder;
import io.stele.protocol.codec.SelectWatchRequestDecoder;
import io.stele.simulator.Coverage;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Violation;
import io.stele.simulator.check.CommittedPrefix;
import io.stele.simulator.message.Messages;
import io.stele.simulator.model.AuthModel;
import io.stele.simulator.model.ReferenceModel;
import io.stele.simulator.workload.AuthRequests;
import io.stele.simulator.workload.Call;
import io.stele.simulator.workload.Identity;
import io.stele.simulator.workload.RequestWriter;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Compares every grant and denial with {@link AuthModel}. A write is judged at its log index. A read, a login or a
 * refusal at admission must be right at some index between the request and its answer.
 */
public final class AccessCheck {
    private final ReferenceModel keys;
    private final Coverage coverage;
    private final PrincipalEntry principals = new PrincipalEntry();

    /** The model from each log index on. */
    private final TreeMap<Long, AuthModel> models = new TreeMap<>(Map.of(0L, new AuthModel()));

    /** For each revision of the keys, the log index of the last auth change at that revision. */
    private final TreeMap<Long, Long> changeByRevision = new TreeMap<>(Map.of(0L, 0L));

    private long levelRaisedAt = Long.MAX_VALUE;

    AccessCheck(ReferenceModel keys, Coverage coverage) {
        this.keys = keys;
        this.coverage = coverage;
    }

    public AuthModel newest() {
        return models.lastEntry().getValue();
    }

    void onInternalEntry(long logIndex, byte[] request) {
        if (Messages.templateId(request) == FeatureLevelRequestDecoder.TEMPLATE_ID) {
            levelRaisedAt = Math.min(levelRaisedAt, logIndex);
        }
    }

    /** Authorizes and applies the entry that a call became; returns the expected answer. */
    byte[] apply(Call call, CommittedPrefix.Applied entry) {
        ApiError denial = denialAtApply(call, entry);
        if (denial != null) {
            coverage.note(Sometimes.DENIED_AT_APPLY);
            call.isDenied = true;
            return AuthModel.error(call.correlationId, denial);
        }
        if (call.templateId != AuthChangeRequestDecoder.TEMPLATE_ID) {
            requireAccess(call, call.logIndex, call.logIndex, Sometimes.USER_WRITE_ALLOWED);
            return keys.apply(call.request);
        }
        AuthModel next = newest().copy();
        byte[] answer = next.apply(call.request, call.logIndex, keys.revision(), levelRaisedAt < call.logIndex);
        if (next.isEnabled() != newest().isEnabled()) {
            coverage.note(next.isEnabled() ? Sometimes.AUTH_ENABLED : Sometimes.AUTH_DISABLED);
            keys.disownSessions();
        }
        models.put(call.logIndex, next);
        changeByRevision.put(keys.revision(), call.logIndex);
        return answer;
    }

    private ApiError denialAtApply(Call call, CommittedPrefix.Applied entry) {
        Principal principal = entry.type() == PrincipalEntry.TYPE
                ? principals.principal(new UnsafeBuffer(entry.payload()), 0, entry.payload().length)
                : Principal.ANONYMOUS;
        String user = call.identity.user();
        boolean isAnonymous = principal.equals(Principal.ANONYMOUS);
        require(
                isAnonymous
                        ? mayBeAnonymous(call)
                        : principal.isUser() && principal.user().equals(user),
                call,
                "was logged for " + principal);
        if (!newest().isEnabled()) {
            return null;
        }
        if (isAnonymous) {
            return ApiError.USER_NAME_EMPTY;
        }
        if (newest().isOutdated(user, principal.authRevision())) {
            return ApiError.AUTH_OLD_REVISION;
        }
        return newest().allows(user, call.request) ? null : ApiError.PERMISSION_DENIED;
    }

    /** Members may ignore credentials while authentication is disabled. */
    private boolean mayBeAnonymous(Call call) {
        return call.identity.user().isEmpty() || anySince(call.memberAppliedThen, model -> !model.isEnabled());
    }

    /** The call was served from a state between the two log indexes. */
    void requireAccess(Call call, long from, long to, Sometimes situation) {
        Identity identity = call.identity;
        require(
                any(
                        from,
                        to,
                        model -> !model.isEnabled()
                                || (model.allows(identity.user(), call.request)
                                        && !(identity.hasToken()
                                                && hasChanged(model, identity.user(), identity.loginTo())))),
                call,
                "was served without permission");
        if (newest().isEnabled() && !identity.equals(Identity.ROOT)) {
            coverage.note(situation);
        }
    }

    /** Whether the error denies access. A denial for which the model has no reason is a violation. */
    boolean isDenial(Call call, String error) {
        Identity identity = call.identity;
        long from = call.memberAppliedThen;
        boolean hasReason;
        Sometimes situation = Sometimes.DENIED_AT_ADMISSION;
        if (error.equals(ApiError.PERMISSION_DENIED.text())) {
            hasReason = anySince(from, model -> !model.allows(identity.user(), call.request));
        } else if (error.equals(ApiError.USER_NAME_EMPTY.text())) {
            hasReason = mayBeAnonymous(call) && anySince(from, AuthModel::isEnabled);
        } else if (error.equals(ApiError.AUTH_OLD_REVISION.text())) {
            hasReason = isRevokedSince(identity.user(), identity.hasToken() ? identity.loginFrom() : from);
        } else if (error.equals(ApiError.INVALID_AUTH_TOKEN.text())) {
            // Without a leader, a member judges a serializable read by its own state, which may lack the token.
            boolean mayLag = keys.isLocal(call.request) && from < identity.loginTo();
            hasReason = identity.hasToken() && (mayLag || isRevokedSince(identity.user(), identity.loginFrom()));
            situation = Sometimes.TOKEN_REVOKED;
        } else if (error.startsWith(ApiError.FEATURE_LEVEL_TOO_LOW.text())) {
            boolean isOfIndex = call.templateId >= IndexCreateRequestDecoder.TEMPLATE_ID
                    && call.templateId <= SelectWatchRequestDecoder.TEMPLATE_ID;
            hasReason = (isOfIndex || call.templateId == AuthChangeRequestDecoder.TEMPLATE_ID) && from < levelRaisedAt;
            situation = isOfIndex ? Sometimes.INDEX_NEEDED_HIGHER_LEVEL : Sometimes.AUTH_NEEDED_HIGHER_LEVEL;
        } else {
            return false;
        }
        require(hasReason, call, "was refused without reason: " + error);
        coverage.note(situation);
        return true;
    }

    /** A login has been answered; {@code error} is null if it got a token. */
    void onLogin(Call call, String error) {
        var d = decode(call.request, new AuthenticateRequestDecoder()::wrapAndApplyHeader);
        String user = d.name();
        String hash = AuthRequests.hashOf(d.password());
        Predicate<AuthModel> accepts = model -> model.isEnabled()
                && model.credentials(user) != null
                && model.credentials(user).passwordHash().equals(hash);
        if (error == null) {
            require(anySince(call.invokedAtIndex, accepts), call, "got a token");
            coverage.note(Sometimes.LOGGED_IN);
        } else if (!error.equals(ApiError.LOGIN_THROTTLED.text())) {
            require(
                    anySince(call.invokedAtIndex, accepts.negate()) || hasChanged(newest(), user, call.invokedAtIndex),
                    call,
                    "was refused without reason: " + error);
            coverage.note(Sometimes.LOGIN_REFUSED);
        }
    }

    /** A user may see a change only with read permission at its revision, or at a later index before the delivery. */
    public void onEvent(String user, byte[] key, long revision, long memberApplied) {
        byte[] get = new RequestWriter().get(key).take(0);
        if (!any(changeByRevision.lowerEntry(revision).getValue(), memberApplied, model -> model.allows(user, get))) {
            throw new Violation("access", user + " watched revision " + revision + " without permission");
        }
    }

    private boolean isRevokedSince(String user, long logIndex) {
        return hasChanged(newest(), user, logIndex) || anySince(logIndex, model -> !model.isEnabled());
    }

    private static boolean hasChanged(AuthModel model, String user, long sinceIndex) {
        return model.credentials(user) == null || model.credentials(user).logIndex() > sinceIndex;
    }

    private boolean anySince(long from, Predicate<AuthModel> condition) {
        return any(from, Long.MAX_VALUE, condition);
    }

    private boolean any(long from, long to, Predicate<AuthModel> condition) {
        return models.subMap(models.floorKey(from), true, to, true).values().stream()
                .anyMatch(condition);
    }

    private static void require(boolean condition, Call call, String problem) {
        if (!condition) {
            throw new Violation(
                    "access",
                    call + ", sent at entry " + call.invokedAtIndex + " to a member at entry " + call.memberAppliedThen
                            + ", " + problem);
        }
    }
}
