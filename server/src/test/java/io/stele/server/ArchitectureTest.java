package io.stele.server;

import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.stele.consensus.Raft;
import io.stele.server.machine.StateMachine;
import io.stele.server.node.Node;
import io.stele.server.node.log.RaftSetup;
import io.stele.server.node.metadata.MemberMetadata;
import io.stele.storage.page.PageStore;
import io.stele.storage.wal.Superblock;
import io.stele.storage.wal.Wal;
import io.stele.transport.client.ClientLink;
import io.stele.transport.peer.PeerLink;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Dependency rules within the module, which its POM cannot express. */
class ArchitectureTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.stele.server");

    @Test
    void shouldHaveNoCycles() {
        slices().matching("io.stele.server.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void shouldKeepNetworkAndIndexLibrariesOutOfTheNode() {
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
                .haveNameMatching(".*\\.(ReplicatedLog|StateStore|RequestPipeline|PeerRegistry|MemberMetadata)")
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

    /** Other classes may use the static methods that only read the file. Raft starts from its hard state. */
    @Test
    void shouldOpenTheSuperblockOnlyInItsOwner() {
        noClasses()
                .that()
                .doNotBelongToAnyOf(MemberMetadata.class, RaftSetup.class)
                .should()
                .accessTargetWhere(usesInstanceOf(Set.of(Superblock.class)))
                .orShould()
                .callMethod(Node.class, "superblock")
                .check(CLASSES);
    }

    @Test
    void shouldChangeEachPartOfTheSuperblockFromOneClassAfterStartUp() {
        onlyCalledBy("saveHardState|abstainThrough|raiseVoteFloor|clearVoteFloor", "ReplicatedLog");
        onlyCalledBy("fence|unfence", "StateIntegrity");
        onlyCalledBy("raiseFeatureLevel", "MemberLevel");
        onlyCalledBy("begin.*|stage.*|recordPeer|publishStaged", "IncarnationHandshake");
        onlyCalledBy("saveStaged", "SpaceAgent");
    }

    private static void onlyCalledBy(String metadataMethods, String caller) {
        methods()
                .that()
                .areDeclaredIn(MemberMetadata.class)
                .and()
                .haveNameMatching(metadataMethods)
                .should()
                .onlyBeCalled()
                .byClassesThat(nameMatching(".*\\.(StorageRecovery|ForceNewCluster|" + caller + ")"))
                .check(CLASSES);
    }

    /** A call of an instance method of one of the types, or of a static method of theirs that returns an instance. */
    private static DescribedPredicate<JavaAccess<?>> usesInstanceOf(Set<Class<?>> types) {
        return DescribedPredicate.describe(
                "an instance of " + types + " is used",
                access -> access.getTarget().resolveMember().orElse(null) instanceof JavaMethod method
                        && types.stream().anyMatch(method.getOwner()::isEquivalentTo)
                        && (!method.getModifiers().contains(JavaModifier.STATIC)
                                || method.getRawReturnType().equals(method.getOwner())));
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
