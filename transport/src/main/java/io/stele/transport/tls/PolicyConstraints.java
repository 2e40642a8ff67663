package io.stele.transport.tls;

import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * RFC 5280's policy validation for a verifier that accepts any policy: a path fails only if a CA requires an explicit
 * policy and none holds along it. That needs only the deepest level of the policy tree, kept here as a set.
 */
final class PolicyConstraints {
    static final String POLICIES = "2.5.29.32";
    static final String MAPPINGS = "2.5.29.33";
    static final String CONSTRAINTS = "2.5.29.36";
    static final String INHIBIT_ANY_POLICY = "2.5.29.54";

    /** 2.5.29.32.0, as {@link Der#text} gives it. */
    private static final String ANY_POLICY = new Der(0, new byte[] {0x55, 0x1D, 0x20, 0}).text();

    private static final int REQUIRE_EXPLICIT_POLICY = 0x80;

    private Set<String> expected = Set.of(ANY_POLICY);
    // Each counts the certificates until its constraint takes effect.
    private int untilExplicit = Integer.MAX_VALUE;
    private int untilNoMapping = Integer.MAX_VALUE;
    private int untilNoAnyPolicy = Integer.MAX_VALUE;

    private PolicyConstraints() {}

    /** {@code path}: from the leaf to the trusted CA, whose own policies do not count. */
    static boolean hold(List<X509Certificate> path) {
        PolicyConstraints state = new PolicyConstraints();
        for (int i = path.size() - 2; i >= 0; i--) {
            X509Certificate certificate = path.get(i);
            boolean isRenewal =
                    i > 0 && certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
            state.intersect(certificate, isRenewal);
            if (i > 0 && !state.map(certificate)) {
                return false;
            }
            state.count(certificate, isRenewal ? 0 : 1);
        }
        return state.untilExplicit > 0 || !state.expected.isEmpty();
    }

    private void intersect(X509Certificate certificate, boolean isRenewal) {
        Set<String> valid = new HashSet<>();
        for (Der information : Der.sequence(certificate, POLICIES)) {
            String policy = information.child(0).text();
            if (policy.equals(ANY_POLICY)) {
                valid.addAll(untilNoAnyPolicy > 0 || isRenewal ? expected : Set.of());
            } else if (expected.contains(policy) || expected.contains(ANY_POLICY)) {
                valid.add(policy);
            }
        }
        expected = valid;
    }

    private boolean map(X509Certificate ca) {
        Set<String> kept = new HashSet<>(expected);
        Set<String> mapped = new HashSet<>();
        for (Der mapping : Der.sequence(ca, MAPPINGS)) {
            String from = mapping.child(0).text();
            String to = mapping.child(1).text();
            if (from.equals(ANY_POLICY) || to.equals(ANY_POLICY)) {
                return false;
            }
            kept.remove(from);
            if (untilNoMapping > 0 && (expected.contains(from) || expected.contains(ANY_POLICY))) {
                mapped.add(to);
            }
        }
        kept.addAll(mapped);
        expected = kept;
        return true;
    }

    private void count(X509Certificate certificate, int step) {
        untilExplicit -= step;
        untilNoMapping -= step;
        untilNoAnyPolicy -= step;
        for (Der constraint : Der.sequence(certificate, CONSTRAINTS)) {
            if (constraint.tag() == REQUIRE_EXPLICIT_POLICY) {
                untilExplicit = Math.min(untilExplicit, constraint.count());
            } else {
                untilNoMapping = Math.min(untilNoMapping, constraint.count());
            }
        }
        Der inhibit = Der.extension(certificate, INHIBIT_ANY_POLICY);
        if (inhibit != null) {
            untilNoAnyPolicy = Math.min(untilNoAnyPolicy, inhibit.count());
        }
    }
}
