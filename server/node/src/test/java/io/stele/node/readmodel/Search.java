package io.stele.node.readmodel;

import io.stele.node.readmodel.Proofs.Proof;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;

/**
 * Visits every state of a scenario, and looks for a stale read that stands.
 *
 * <p>Probes change nothing, so they are not steps. Instead the search notes for each state the views that can follow
 * it. A read that begins there is stale if one run shows all the views of a proof with too low an index. It suffices to
 * begin reads right after a commit: a later one must see no more, and has fewer views to choose from.
 */
final class Search {
    private record Start(int committedIndex, BitSet laterViews) {}

    private record Run(World world, int shown) {}

    private final Flaw flaw;
    private final Map<View, Integer> numbers = new LinkedHashMap<>();
    private final Long2ObjectHashMap<BitSet> laterViews = new Long2ObjectHashMap<>();
    private final Map<BitSet, BitSet> distinctSets = new HashMap<>();
    private final Map<Start, List<World>> starts = new LinkedHashMap<>();

    Search(Scenario scenario, Flaw flaw) {
        this.flaw = flaw;
        visit(new World(scenario));
    }

    /** All views that occur, by their numbers. */
    List<View> views() {
        return List.copyOf(numbers.keySet());
    }

    int stateCount() {
        return laterViews.size();
    }

    private BitSet visit(World world) {
        long fingerprint = world.fingerprint();
        BitSet later = laterViews.get(fingerprint);
        if (later == null) {
            later = shownBy(world);
            for (World next : world.successors()) {
                later.or(visit(next));
            }
            later = distinctSets.computeIfAbsent(later, set -> set);
            laterViews.put(fingerprint, later);
        }
        if (world.previous != null && world.committedIndex() > world.previous.committedIndex()) {
            BitSet usable = outdatedViews(world);
            usable.or(later);
            starts.computeIfAbsent(new Start(world.committedIndex(), usable), start -> new ArrayList<>())
                    .add(world);
        }
        return later;
    }

    private BitSet shownBy(World world) {
        BitSet shown = new BitSet();
        for (Member member : world.members) {
            shown.set(number(member));
        }
        return shown;
    }

    private int number(Member member) {
        return numbers.computeIfAbsent(member.view(), view -> numbers.size());
    }

    /** The views from before a read that a flaw lets it use. */
    private BitSet outdatedViews(World start) {
        BitSet outdated = flaw == Flaw.VIEW_FOLLOWS_MESSAGES ? shownBy(start.previous) : new BitSet();
        for (World world = start; world != null && flaw == Flaw.PROBE_PRECEDES_READ; world = world.previous) {
            for (Member member : world.members) {
                if (member.status == Member.Status.FOLLOWER) {
                    outdated.set(number(member));
                }
            }
        }
        return outdated;
    }

    /** Describes a run in which a stale read stands on one of the proofs. */
    Optional<String> staleRead(List<Proof> proofs) {
        List<Start> all = List.copyOf(starts.keySet());
        Map<Integer, BitSet> byIndex = new HashMap<>();
        Map<Integer, BitSet> byView = new HashMap<>();
        for (Proof proof : proofs) {
            BitSet suspects = new BitSet();
            suspects.or(byIndex.computeIfAbsent(
                    proof.readIndex(), index -> places(all, start -> start.committedIndex > index)));
            for (Integer view : proof.views()) {
                suspects.and(byView.computeIfAbsent(view, each -> places(all, start -> start.laterViews.get(each))));
            }
            for (int i = suspects.nextSetBit(0); i >= 0; i = suspects.nextSetBit(i + 1)) {
                Start start = all.get(i);
                Optional<String> run = runShowing(proof, starts.get(start));
                if (run.isPresent()) {
                    return run.map(steps -> "a read that began after the commit of entry " + start.committedIndex
                            + " stands at entry " + proof.readIndex() + steps);
                }
            }
        }
        return Optional.empty();
    }

    private static BitSet places(List<Start> all, Predicate<Start> condition) {
        BitSet places = new BitSet();
        for (int i = 0; i < all.size(); i++) {
            places.set(i, condition.test(all.get(i)));
        }
        return places;
    }

    private Optional<String> runShowing(Proof proof, List<World> beginnings) {
        Deque<Run> pending = new ArrayDeque<>();
        LongHashSet seen = new LongHashSet();
        beginnings.forEach(world -> pending.add(new Run(world, shown(proof, outdatedViews(world)))));
        for (Run run = pending.poll(); run != null; run = pending.poll()) {
            int shown = run.shown | shown(proof, shownBy(run.world));
            if (isComplete(proof, shown)) {
                return Optional.of(
                        ", on " + proof.views().stream().map(views()::get).toList() + run.world);
            }
            if (seen.add(run.world.fingerprint() + shown)) {
                run.world.successors().forEach(next -> pending.add(new Run(next, shown)));
            }
        }
        return Optional.empty();
    }

    /** A bit for each view of the proof that is in the set. */
    private static int shown(Proof proof, BitSet views) {
        int shown = 0;
        for (int i = 0; i < proof.views().size(); i++) {
            shown |= views.get(proof.views().get(i)) ? 1 << i : 0;
        }
        return shown;
    }

    private static boolean isComplete(Proof proof, int shown) {
        return Integer.bitCount(shown) == proof.views().size();
    }
}
