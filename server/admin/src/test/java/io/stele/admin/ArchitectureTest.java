package io.stele.admin;

import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.stele.consensus.Raft;
import io.stele.machine.StateMachine;
import io.stele.machine.Sweep;
import io.stele.machine.auth.TokenTable;
import io.stele.machine.cluster.AlarmTable;
import io.stele.machine.cluster.MemberTable;
import io.stele.machine.index.IndexOperations;
import io.stele.machine.index.Indexes;
import io.stele.machine.kv.OperationCounts;
import io.stele.machine.legacy.DowngradeTarget;
import io.stele.node.Node;
import io.stele.node.log.MemberMetadata;
import io.stele.storage.page.PageStore;
import io.stele.storage.wal.Superblock;
import io.stele.storage.wal.Wal;
import io.stele.transport.peer.PeerLink;
import io.stele.transport.server.ClientLink;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Dependency rules within the server's modules, which their POMs cannot express. */
class ArchitectureTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("-tests.jar") && !location.contains("/io/stele/node/sim/"))
            .withImportOption(location ->
                    !location.contains("-sim.jar") && !location.contains("/target/classes/io/stele/node/Sim"))
            .importPackages(
                    "io.stele.admin",
                    "io.stele.server",
                    "io.stele.node",
                    "io.stele.settings",
                    "io.stele.machine",
                    "io.stele.backup",
                    "io.stele.storage.wal");

    private static final Set<Class<?>> MUTABLE_STATE = Set.of(
            StateMachine.class,
            Sweep.class,
            AlarmTable.class,
            DowngradeTarget.class,
            TokenTable.class,
            Indexes.class,
            IndexOperations.class,
            OperationCounts.class);

    /** The state's owner and its parts, start-up code, and the code that builds a state from a snapshot. */
    private static final String STATE_WRITERS =
            "StateStore|BackgroundWork|StorageRecovery|ForceNewCluster|LogReplay|SnapshotInstall|SnapshotReceiver";

    @Test
    void shouldHaveNoCycles() {
        slices().matching("io.stele.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void shouldKeepNetworkAndIndexLibrariesOutOfTheNode() {
        noClasses()
                .that()
                .resideInAPackage("io.stele.node..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.netty..", "io.aeron..", "net.openhft..", "java.net..")
                .check(CLASSES);
    }

    @Test
    void shouldNotDependOnSimulatedParts() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.stele..sim")
                .check(CLASSES);
    }

    @Test
    void shouldHaveNoPublicStateInTheNode() {
        fields().that()
                .areDeclaredInClassesThat()
                .resideInAPackage("io.stele.node..")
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
        onlyUsedBy(Raft.class, "log\\.(ReplicatedLog|RaftSetup|DurableCommit).*");
        onlyUsedBy(Wal.class, "log\\..*|state\\.(Space|Checkpoint)Agent|snapshot\\.MemberDirectory");
        onlyUsedBy(PageStore.class, "state\\..*|snapshot\\.Snapshot(Receiver|Entries)|snapshot\\..*(Restore|Source).*");
        onlyUsedBy(PeerLink.class, "peer\\.PeerRegistry");
        onlyUsedBy(ClientLink.class, "queue\\.(PeerConnections|Replies|Responder).*|request\\.RequestPipeline.*");
    }

    /** Offline tools, such as the check and the migration, open a state of their own. */
    @Test
    void shouldGiveReadersOfARunningNodeOnlyTheView() {
        noClasses()
                .that()
                .resideInAnyPackage("io.stele.server", "io.stele.node..")
                .and()
                .haveNameNotMatching(".*\\.(" + STATE_WRITERS + ")")
                .should()
                .accessTargetWhere(usesInstanceOf(MUTABLE_STATE))
                .orShould()
                .callMethod(Node.class, "machine")
                .orShould()
                .callMethodWhere(DescribedPredicate.describe(
                        "the member table is changed",
                        call -> call.getTargetOwner().isEquivalentTo(MemberTable.class)
                                && call.getName().matches("begin|keepOnly|apply")))
                .check(CLASSES);
    }

    @Test
    void shouldReturnNoMutableStateFromAView() {
        noMethods()
                .that()
                .areDeclaredInClassesThat(JavaClass.Predicates.INTERFACES.and(nameMatching(".*View")))
                .should()
                .haveRawReturnType(DescribedPredicate.<JavaClass>describe(
                        "mutable state", type -> MUTABLE_STATE.stream().anyMatch(type::isEquivalentTo)))
                .check(CLASSES);
    }

    @Test
    void shouldApplyEntriesOnlyInTheStateStore() {
        noClasses()
                .that()
                .resideInAPackage("io.stele.node..")
                .and()
                .doNotHaveSimpleName("StateStore")
                .and()
                .doNotHaveSimpleName("LogReplay")
                .should()
                .callMethodWhere(DescribedPredicate.describe(
                        "StateMachine.apply",
                        call -> call.getTargetOwner().isEquivalentTo(StateMachine.class)
                                && call.getName().equals("apply")))
                .check(CLASSES);
    }

    /** Other classes may use the static methods that only read the file. */
    @Test
    void shouldOpenTheSuperblockOnlyInItsOwner() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.stele.storage..")
                .and()
                .doNotBelongToAnyOf(MemberMetadata.class)
                .should()
                .accessTargetWhere(usesInstanceOf(Set.of(Superblock.class)))
                .orShould()
                .callMethod(Node.class, "superblock")
                .check(CLASSES);
    }

    @Test
    void shouldChangeEachPartOfTheSuperblockFromOneClassAfterStartUp() {
        onlyCalledBy("(save|request|publish)HardState|abstainThrough|raiseVoteFloor|clearVoteFloor", "ReplicatedLog");
        onlyCalledBy("stageCommit", "DurableCommit");
        onlyCalledBy("fence|unfence", "StateIntegrity");
        onlyCalledBy("(raise|stage)FeatureLevel", "MemberLevel");
        onlyCalledBy("(save|stage)TimelineId", "PeerTimelines");
        onlyCalledBy("begin.*|reset.*|stage.*Incarnation", "OwnIncarnation");
        onlyCalledBy("recordPeer", "PeerIncarnations");
        onlyCalledBy("publishStaged", "IncarnationHandshake");
        onlyCalledBy("saveStaged", "(Space|Sync)Agent");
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
        String startUp = "Node|NodeContext|StorageRecovery.*|snapshot\\.ClusterBootstrap"
                + "|recovery\\.(DirectoryVersions|ForceNewCluster|LogReplay)";
        noClasses()
                .that()
                .resideInAPackage("io.stele.node..")
                .and()
                .haveNameNotMatching("io\\.stele\\.node\\.(" + startUp + "|" + owners + ")")
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(resource)
                .check(CLASSES);
    }
}
