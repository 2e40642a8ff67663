package io.stele.admin.lifecycle.rules;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The state of {@code stele cluster bootstrap}, which lets the first pod bootstrap once all volumes are empty.
 *
 * <p>One report from each pod would not show that: the pods of a live cluster can lose their volumes and rejoin one
 * after another. So each report names the waiting process, and the reply names the round, which changes with every new
 * process. If each process reports again with the round in which all were known, all were empty when that round began.
 *
 * @param bootIds for each pod, the process that reported last; 0 if none has
 * @param confirmed for each pod, whether it has reported with this round
 * @param holder the boot ID of the process that got the permit; 0 if none has
 */
public record BootstrapPermit(long round, List<Long> bootIds, List<Boolean> confirmed, long holder) {
    /** The pod that bootstraps. */
    public static final int FIRST_POD = 0;

    public BootstrapPermit {
        bootIds = List.copyOf(bootIds);
        confirmed = List.copyOf(confirmed);
    }

    /** Why a Job that starts now, with this value from the chart, must not open a permit; null if it may. */
    public static String refusalOfJob(String grant, Instant now) {
        if (grant == null || !grant.matches("until-[0-9]{1,12}")) {
            return "there is no permit, as after a rollback or an installation without hooks";
        }
        Instant end = Instant.ofEpochSecond(Long.parseLong(grant.substring("until-".length())));
        return now.isBefore(end) ? null : "the permit expired at " + end + ", before this Job started";
    }

    /** Before any report. {@code firstRound} must differ from the rounds of an earlier run. */
    public static BootstrapPermit open(int replicas, long firstRound) {
        return new BootstrapPermit(
                firstRound, Collections.nCopies(replicas, 0L), Collections.nCopies(replicas, false), 0);
    }

    /** The state after a report of an empty volume, from a process whose last reply named {@code seenRound}. */
    public BootstrapPermit onReport(int pod, long bootId, long seenRound) {
        if (pod >= bootIds.size()) {
            return this;
        }
        if (bootIds.get(pod) != bootId) {
            return new BootstrapPermit(
                    round + 1, with(bootIds, pod, bootId), Collections.nCopies(bootIds.size(), false), holder);
        }
        if (holder != 0 || seenRound != round || bootIds.contains(0L)) {
            return this;
        }
        List<Boolean> next = with(confirmed, pod, true);
        return new BootstrapPermit(round, bootIds, next, pod == FIRST_POD && !next.contains(false) ? bootId : 0);
    }

    /** Whether the first pod got the permit and is empty again. Its cluster may have served in between. */
    public boolean isWasted() {
        return holder != 0 && bootIds.get(FIRST_POD) != holder;
    }

    private static <T> List<T> with(List<T> list, int position, T value) {
        List<T> copy = new ArrayList<>(list);
        copy.set(position, value);
        return copy;
    }
}
