package io.stele.ctl.format;

import io.stele.client.AlarmResult;
import io.stele.client.AuthResult;
import io.stele.client.DeleteResult;
import io.stele.client.DowngradeResult;
import io.stele.client.GetResult;
import io.stele.client.Header;
import io.stele.client.KeyValue;
import io.stele.client.LeaseGrantResult;
import io.stele.client.LeaseKeepAliveResult;
import io.stele.client.LeaseListResult;
import io.stele.client.LeaseTimeToLiveResult;
import io.stele.client.MemberListResult;
import io.stele.client.PutResult;
import io.stele.client.SelectorChange;
import io.stele.client.TxnResult;
import io.stele.client.WatchEnd;
import io.stele.client.WatchEvent;
import java.util.List;

/**
 * Prints replies, with one implementation for each value of --write-out. A format that cannot show a reply is refused
 * before the request is sent, whereas etcdctl sends it first.
 */
public interface OutputFormat extends ListFormat {
    /** One watch event. {@code previous} is null unless it was requested. */
    record Event(boolean deletion, KeyValue pair, KeyValue previous, boolean entered, boolean left) {
        public static Event of(WatchEvent event, boolean isSelection, boolean showsPrevious) {
            SelectorChange change = event.selectorChange();
            return new Event(
                    isSelection ? change == SelectorChange.DELETED : event.isDelete(),
                    event.pair(),
                    showsPrevious ? event.previous() : null,
                    isSelection && change == SelectorChange.ENTERED,
                    isSelection && event.isDelete());
        }

        /** ENTER and LEAVE are puts that make a key match a selector, or stop matching it. */
        public String type() {
            if (deletion) {
                return "DELETE";
            }
            return entered ? "ENTER" : left ? "LEAVE" : "PUT";
        }
    }

    void put(PutResult reply);

    void range(GetResult reply);

    void delete(DeleteResult reply);

    void txn(TxnResult reply);

    /** One watch response; {@code end} is null unless it is a cancellation. */
    void watched(Header header, List<Event> events, WatchEnd end);

    void leaseGranted(LeaseGrantResult reply);

    void leaseRenewed(LeaseKeepAliveResult reply);

    void leaseTime(LeaseTimeToLiveResult reply, boolean keys);

    void leases(LeaseListResult reply);

    void memberAdded(MemberListResult reply);

    /** {@code done} describes the change, as in "removed from". */
    void memberChanged(MemberListResult reply, String done);

    void alarms(AlarmResult reply);

    /** {@code text} is what the simple format prints. */
    void downgraded(DowngradeResult reply, String text);

    /** A reply that has only a header. {@code text} is what the simple format prints. */
    void done(Header header, String text);

    void authStatus(AuthResult reply);

    void user(String name, AuthResult reply);

    void users(AuthResult reply);

    void role(String name, AuthResult reply);

    void roles(AuthResult reply);
}
