package io.stele.admin.migrate;

import io.stele.machine.follow.FollowRecords;
import io.stele.protocol.codec.FollowAction;
import java.io.ByteArrayOutputStream;
import java.io.IOException;

/** Sends the records of one revision, or of the users and roles, in parts. */
final class PartSender {
    private final SteleMember stele;
    private final FollowAction action;
    private final long number;
    private final ByteArrayOutputStream part = new ByteArrayOutputStream();
    private int sentCount;

    PartSender(SteleMember stele, FollowAction action, long number) {
        this.stele = stele;
        this.action = action;
        this.number = number;
    }

    long number() {
        return number;
    }

    void add(byte[] record) throws IOException {
        for (int at = 0; at < record.length; ) {
            if (part.size() == FollowRecords.PART_LENGTH) {
                send(true);
            }
            int length = Math.min(record.length - at, FollowRecords.PART_LENGTH - part.size());
            part.write(record, at, length);
            at += length;
        }
    }

    void finish() throws IOException {
        send(false);
    }

    private void send(boolean isPartial) throws IOException {
        if (action != FollowAction.CHANGES || number > stele.state().revision()) { // else another sender was faster
            stele.send(action, number, sentCount++, isPartial, part.toByteArray());
        }
        part.reset();
    }
}
