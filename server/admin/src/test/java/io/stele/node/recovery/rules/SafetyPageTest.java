package io.stele.node.recovery.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The numbered rules of the safety page are exactly those that {@link IdentityModelTest} removes. */
final class SafetyPageTest {
    private static final Path PAGE = Path.of("../../docs/design/safety.md");
    private static final Pattern RULE = Pattern.compile("^\\*\\*Rule (\\d+): (.+?)\\.\\*\\*", Pattern.MULTILINE);

    @Test
    void shouldRemoveEachRuleOfThePage() throws IOException {
        var rules = RULE.matcher(Files.readString(PAGE)).results().toList();

        assertEquals(
                Arrays.stream(Flaw.values()).map(flaw -> flaw.rule).distinct().toList(),
                rules.stream().map(rule -> rule.group(2)).toList());
    }

    @Test
    void shouldHaveEachRuleOfAdmissionOnThePageUnlessItOnlyServesProgress() {
        List<String> ofProgress = List.of("REMOVED_CANDIDATE", "REMOVED_PEER", "NO_SPACE", "NEW_TIMELINE_ID");
        for (PeerAdmission.Rule rule : PeerAdmission.Rule.values()) {
            boolean isRemoved = Arrays.stream(Flaw.values()).anyMatch(flaw -> flaw.admission == rule);
            assertTrue(isRemoved != ofProgress.contains(rule.name()), rule.name());
        }
    }
}
