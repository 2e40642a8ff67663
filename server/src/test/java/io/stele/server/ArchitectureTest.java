package io.stele.server;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.stele.consensus.Raft;
import io.stele.server.machine.StateMachine;
import io.stele.storage.page.PageStore;
import io.stele.storage.wal.Wal;
import io.stele.transport.client.ClientLink;
import io.stele.transport.peer.PeerLink;
import org.junit.jupiter.api.Test;

/** The arrows that a POM cannot draw. */
class ArchitectureTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.stele.server");

    @Test
    void shouldHaveNoCycles() {
        slices().matching("io.stele.server.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void shouldReachTheWorldThroughPortsAlone() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "io.stele.server.node..",
                        "io.stele.server.machine..",
                        "io.stele.server.watch..",
                        "io.stele.server.node.lease..",
                        "io.stele.server.peer..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.netty..", "io.aeron..", "net.openhft..", "java.net..")
                .check(CLASSES);
    }

    @Test
    void shouldHaveNoPublicStateInTheNode() {
        fields().that()
                .areDeclaredInClassesThat()
                .resideInAPackage("io.stele.server.node..")
                .and()
                .areNotStatic()
                .should()
                .notBePublic()
                .check(CLASSES);
    }

    @Test
    void shouldKeepTheOwnersStatePrivate() {
        fields().that()
                .areDeclaredInClassesThat()
                .haveNameMatching(".*\\.(ReplicatedLog|StateStore|RequestPipeline|PeerRegistry)")
                .and()
                .areNotStatic()
                .should()
                .bePrivate()
                .check(CLASSES);
    }

    @Test
    void shouldReachEachResourceOnlyThroughItsOwner() {
        onlyUsedBy(Raft.class, "log\\..*");
        onlyUsedBy(Wal.class, "(log|agent)\\..*|state\\.MemberDirectory");
        onlyUsedBy(
                PageStore.class,
                "(state|agent)\\..*|snapshot\\.Snapshot(Receiver|Entries)|snapshot\\..*(Restore|Source).*");
        onlyUsedBy(PeerLink.class, "member\\.PeerRegistry");
        onlyUsedBy(ClientLink.class, "envelope\\..*|request\\.RequestPipeline.*");
    }

    @Test
    void shouldApplyEntriesOnlyInTheStateStore() {
        noClasses()
                .that()
                .resideInAPackage("io.stele.server.node..")
                .and()
                .doNotHaveSimpleName("StateStore")
                .and()
                .doNotHaveSimpleName("ForceNewCluster")
                .should()
                .callMethodWhere(DescribedPredicate.describe(
                        "StateMachine.apply",
                        call -> call.getTargetOwner().isEquivalentTo(StateMachine.class)
                                && call.getName().equals("apply")))
                .check(CLASSES);
    }

    /** Start-up code opens the resources before their owners exist. */
    private static void onlyUsedBy(Class<?> resource, String owners) {
        String startUp = "Node|NodeContext|StorageRecovery.*|DirectoryVersions|ForceNewCluster|ClusterBootstrap";
        noClasses()
                .that()
                .resideInAPackage("io.stele.server.node..")
                .and()
                .haveNameNotMatching("io\\.stele\\.server\\.node\\.(" + startUp + "|" + owners + ")")
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(resource)
                .check(CLASSES);
    }
}
