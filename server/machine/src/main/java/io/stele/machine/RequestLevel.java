package io.stele.machine;

import io.stele.machine.request.Effect;
import io.stele.machine.request.RequestType;
import io.stele.machine.request.RouteRule;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.AuthChangeRequestDecoder;
import io.stele.protocol.codec.MemberChangeRequestDecoder;
import io.stele.protocol.codec.MemberOperation;
import io.stele.protocol.codec.MessageHeaderDecoder;
import java.util.Arrays;
import java.util.Locale;
import org.agrona.DirectBuffer;

/** The cluster feature level that a request needs at admission: that of its row, unless its content is newer. */
public final class RequestLevel {
    /** The longest request that the WAL and the page store of a level 1 member hold. */
    public static final int BASE_LENGTH_MAX = 8 * 1024 * 1024;

    private RequestLevel() {}

    public static int of(RequestType type, DirectBuffer request, int offset, int length) {
        boolean changesMembers = type.routeRule() == RouteRule.RECONFIGURE;
        int ofOperation = changesMembers ? ofMemberOperation(request, offset) : FeatureLevel.BASE;
        if (ofOperation > FeatureLevel.BASE) {
            return ofOperation;
        }
        boolean isNewer = (length > BASE_LENGTH_MAX && type.effect() != Effect.NONE)
                || (type.effect() == Effect.CHANGES_AUTH && enablesAuth(request, offset))
                || (changesMembers && setsNewerPeerUrl(request, offset));
        return Math.max(type.featureLevel(), isNewer ? FeatureLevel.AUTH : FeatureLevel.BASE);
    }

    private static int ofMemberOperation(DirectBuffer request, int offset) {
        MemberOperation operation = new MemberChangeRequestDecoder()
                .wrapAndApplyHeader(request, offset, new MessageHeaderDecoder())
                .operation();
        return switch (operation) {
            case PUBLISH_STANDBY, DEMOTE -> FeatureLevel.STANDBYS;
            case ADD_REPLICA -> FeatureLevel.REPLICAS;
            case ADD_AUTO_PROMOTED, REPLACE -> FeatureLevel.AUTO_PROMOTION;
            default -> FeatureLevel.BASE;
        };
    }

    private static boolean enablesAuth(DirectBuffer request, int offset) {
        return new AuthChangeRequestDecoder()
                        .wrapAndApplyHeader(request, offset, new MessageHeaderDecoder())
                        .change()
                == AuthChange.ENABLE;
    }

    /** A level 1 member would store such a URL and then fail to parse it at its next start. */
    private static boolean setsNewerPeerUrl(DirectBuffer request, int offset) {
        MemberChangeRequestDecoder change =
                new MemberChangeRequestDecoder().wrapAndApplyHeader(request, offset, new MessageHeaderDecoder());
        change.skipName();
        return change.operation() != MemberOperation.PUBLISH
                && Arrays.stream(change.peerUrls().toLowerCase(Locale.ROOT).split(",", -1))
                        .map(String::trim)
                        .anyMatch(
                                url -> url.startsWith("https:") || url.startsWith("unix:") || url.startsWith("unixs:"));
    }
}
