package io.stele.admin.ca;

import io.stele.admin.host.ClusterCa;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The users that have no certificate of the next CA from {@code stele certificate}, by the records of all hosts.
 *
 * @param certain those with a valid certificate of the present CA
 * @param possible those without a record, whose certificate may be from a release up to 0.8.0 or from the operator
 */
public record OldClients(Set<String> certain, Set<String> possible) {
    private static final int PIN_LENGTH = 12;
    private static final Pattern RECORD = Pattern.compile("(\\S{" + PIN_LENGTH + "}) ([0-9]{1,16}) (\\S+)");

    /** The record of a certificate. */
    public static String line(String pin, Instant expiry, String user) {
        return pin.substring(0, PIN_LENGTH) + " " + expiry.getEpochSecond() + " " + user;
    }

    /** Whether the user has a certificate that is valid now, from the CA with this pin. */
    public static boolean hasCertificate(List<String> records, String user, String pin, Instant now) {
        return records.stream()
                .map(RECORD::matcher)
                .anyMatch(record -> record.matches()
                        && record.group(3).equals(user)
                        && pin.startsWith(record.group(1))
                        && Long.parseLong(record.group(2)) > now.getEpochSecond());
    }

    /** {@code users}: those that the cluster has now. */
    public static OldClients of(
            List<String> records, List<String> users, String presentPin, String nextPin, Instant now) {
        Set<String> certain = new TreeSet<>();
        Set<String> possible = new TreeSet<>(users);
        Set<String> moved = new HashSet<>();
        possible.remove(ClusterCa.ROOT); // each host renews its own certificate for root
        for (String line : records) {
            Matcher record = RECORD.matcher(line);
            if (record.matches()) {
                possible.remove(record.group(3));
                boolean isValid = Long.parseLong(record.group(2)) > now.getEpochSecond();
                if (isValid && nextPin.startsWith(record.group(1))) {
                    moved.add(record.group(3));
                } else if (isValid && presentPin.startsWith(record.group(1))) {
                    certain.add(record.group(3));
                }
            }
        }
        certain.removeAll(moved);
        certain.retainAll(users);
        return new OldClients(certain, possible);
    }
}
