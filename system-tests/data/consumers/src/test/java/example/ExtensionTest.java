package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.client.SteleClient;
import io.stele.testkit.EmbeddedStele;
import io.stele.testkit.SteleExtension;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ExtensionTest {
    @RegisterExtension
    final SteleExtension extension = new SteleExtension(3);

    @Test
    void shouldSurviveTheLeader(EmbeddedStele stele, SteleClient client) {
        client.blocking().put("a", "1");
        stele.stopLeader();
        assertEquals(Optional.of("1"), client.blocking().value("a"));
    }
}
