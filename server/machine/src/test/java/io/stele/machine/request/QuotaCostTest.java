package io.stele.machine.request;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.AuthRequests;
import io.stele.protocol.MessageSequence;
import java.util.EnumSet;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The quota column of the request table. */
final class QuotaCostTest {
    @ParameterizedTest
    @EnumSource(RequestType.class)
    void shouldAgreeWithTheEffectOfTheRequest(RequestType type) {
        Set<QuotaCost> allowed = switch (type.effect()) {
            case ADDS -> EnumSet.of(QuotaCost.KEY_VALUE, QuotaCost.LEASE, QuotaCost.INDEX);
            case BY_OPERATIONS -> EnumSet.of(QuotaCost.BY_OPERATIONS);
            case CHANGES_AUTH, SMALL_RECORD -> EnumSet.of(QuotaCost.EXEMPT);
            case NONE -> EnumSet.of(type.routeRule() == RouteRule.RECONFIGURE ? QuotaCost.EXEMPT : QuotaCost.NONE);
            case DELETES_RANGE, REVOKES_LEASE, EXPIRES_LEASE, COMPACTS, DROPS_INDEX, PURGES_INDEX, BOOKKEEPING ->
                EnumSet.of(QuotaCost.NONE);
        };
        assertTrue(allowed.contains(type.quotaCost()), type.quotaCost() + " is not one of " + allowed);
    }

    @ParameterizedTest
    @EnumSource(RequestType.class)
    void shouldChargeWhatAddsDataAndStayWithinTheBound(RequestType type) {
        DirectBuffer request = AuthRequests.blank(type);
        long cost = cost(request);
        assertTrue(cost > 0 || type.effect() != Effect.ADDS, "a request that adds data is free");
        assertTrue(cost <= QuotaCost.bytesMax(request.capacity()), "cost " + cost);
    }

    private static long cost(DirectBuffer request) {
        MessageSequence message = new MessageSequence();
        message.wrap(request, 0, request.capacity()).next();
        return RequestType.of(message.templateId()).quotaCost().bytes(message);
    }
}
