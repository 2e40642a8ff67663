package io.stele.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class MemberListResultTest {
    @Test
    void shouldFindTheChangedMemberUnlessItWasRemoved() {
        Header header = new Header(1, 7, 1, 1);
        Member learner = new Member(8, "b", List.of(), List.of(), true);
        List<Member> members = List.of(new Member(7, "a", List.of(), List.of(), false), learner);
        assertEquals(Optional.of(learner), new MemberListResult(header, members, 8).findChanged());
        assertEquals(Optional.empty(), new MemberListResult(header, members, 9).findChanged());
        assertEquals(Optional.empty(), new MemberListResult(header, members, 0).findChanged());
    }
}
