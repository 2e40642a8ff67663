package example;

import io.stele.client.Bytes;
import io.stele.client.Op;
import io.stele.client.SteleClient;
import io.stele.client.recipes.Discovery;
import io.stele.client.recipes.LeaderLatch;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
class Greeter {
    private static final Logger LOG = LoggerFactory.getLogger(Greeter.class);

    record Status(String text, boolean leader, Set<String> instances, boolean stale) {}

    private final SteleClient client;
    private final GreeterProperties properties;
    private final LeaderLatch latch;
    private final Discovery discovery;
    private final LockRegistry locks;

    Greeter(SteleClient client, GreeterProperties properties, LeaderLatch latch, Discovery discovery, LockRegistry locks) {
        this.client = client;
        this.properties = properties;
        this.latch = latch;
        this.discovery = discovery;
        this.locks = locks;
    }

    @GetMapping("/")
    Status status() {
        return new Status(properties.getText(), latch.isLeader(), discovery.instances().keySet(), discovery.isStale());
    }

    /** Counts under a lock that all instances share. */
    @PostMapping("/visits")
    long visit() {
        Lock lock = locks.obtain("visits");
        lock.lock();
        try {
            long visits = client.blocking().value("visits").map(Long::parseLong).orElse(0L) + 1;
            client.blocking().put("visits", Long.toString(visits));
            return visits;
        } finally {
            lock.unlock();
        }
    }

    /** The leader's job. The condition rejects the write if the term ends on the way. */
    @Scheduled(fixedDelayString = "${job.delay:1000}")
    void lead() {
        latch.term().ifPresent(term -> {
            long now = System.currentTimeMillis();
            if (term.isValid()) {
                LOG.info("leading at {} with token {}", now, term.token());
                client.kv()
                        .txn()
                        .when(term.isStillLeading())
                        .then(Op.put(Bytes.of("reports/latest"), Bytes.of("token " + term.token())))
                        .commit()
                        .exceptionally(failure -> {
                            LOG.warn("cannot write the report: {}", failure.getMessage());
                            return null;
                        });
            }
        });
    }
}
