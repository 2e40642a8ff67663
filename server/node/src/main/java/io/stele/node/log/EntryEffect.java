package io.stele.node.log;

import io.stele.machine.StateMachine;
import io.stele.machine.auth.PrincipalEntry;
import io.stele.machine.cluster.MemberTable;
import io.stele.machine.request.Effect;
import io.stele.machine.request.RequestType;
import io.stele.protocol.codec.FollowAction;
import io.stele.protocol.codec.FollowRequestDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.TokenRequestDecoder;
import io.stele.storage.wal.EntryView;

/** What a log entry changes, as far as a restarted member must know it before it has a leader. */
enum EntryEffect {
    /** The voters, the learners or their peer URLs. */
    MEMBERSHIP,
    /** Users, roles, whether authentication is enabled, or a revoked token. */
    ACCESS,
    /** Deletes tokens that the members already refuse for their age. */
    TOKEN_EXPIRY,
    NONE;

    static EntryEffect of(EntryView entry) {
        if (entry.type() == StateMachine.MEMBERSHIP) {
            return MemberTable.onlyPublishes(entry.buffer(), entry.offset(), entry.length()) ? NONE : MEMBERSHIP;
        }
        if (entry.type() != StateMachine.COMMAND && entry.type() != PrincipalEntry.TYPE) {
            return NONE;
        }
        RequestType type = RequestType.of(entry.buffer(), entry.offset());
        if (type == null) {
            return NONE;
        }
        return switch (type) {
            case TOKEN -> {
                TokenRequestDecoder token = new TokenRequestDecoder()
                        .wrapAndApplyHeader(entry.buffer(), entry.offset(), new MessageHeaderDecoder());
                yield switch (token.action()) {
                    case REVOKE -> ACCESS;
                    case EXPIRE -> TOKEN_EXPIRY;
                    case ISSUE, RENEW, NULL_VAL, SBE_UNKNOWN -> NONE;
                };
            }
            case FOLLOW -> {
                FollowRequestDecoder follow = new FollowRequestDecoder()
                        .wrapAndApplyHeader(entry.buffer(), entry.offset(), new MessageHeaderDecoder());
                yield follow.action() == FollowAction.ACCESS ? ACCESS : NONE;
            }
            default -> type.effect() == Effect.CHANGES_AUTH ? ACCESS : NONE;
        };
    }

    boolean mayRestrictAccess() {
        return this == ACCESS || this == TOKEN_EXPIRY;
    }
}
