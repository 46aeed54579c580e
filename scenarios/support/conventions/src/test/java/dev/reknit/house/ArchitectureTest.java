package dev.reknit.house;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.properties.HasName;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The dependencies between modules and between packages that {@code docs/architecture.md} draws. */
@Tag("integration")
class ArchitectureTest {
    private static final List<String> MODULES = List.of(
            "annotations",
            "runtime/policies",
            "runtime/state",
            "runtime/store",
            "runtime/backup",
            "runtime/shipping",
            "runtime/durable",
            "testkit",
            "weaver",
            "agent",
            "maven-plugin",
            "gradle-plugin",
            "extensions/kotlin",
            "cli",
            "console",
            "extensions/aspectj",
            "extensions/cluster",
            "extensions/jdbc",
            "extensions/workflow",
            "extensions/reactor",
            "extensions/async",
            "extensions/opentelemetry",
            "extensions/microprofile",
            "extensions/spring-boot",
            "extensions/micrometer");

    /** The call policies. Each has one package, and none depends on another. */
    private static final List<String> POLICIES = List.of(
            "bulkhead", "circuitbreaker", "fallback", "hedge", "lock", "ratelimit", "redundancy", "retry", "timeout");

    private static final String RUNTIME = "dev.reknit.runtime.";
    /** Matches the packages of the runtime that count as one with their subpackages. */
    private static final String WITH_SUBPACKAGES = "durable|encoding|journal|state";

    private static final String STATE = RUNTIME + "state";

    private static final String DURABLE = RUNTIME + "durable";

    /** From the bottom to the top. The optional features share a layer. */
    private static final List<String> DURABLE_LAYERS = List.of(
            "pack",
            "format",
            "history",
            "context",
            "changes",
            "commit",
            "checkpoint",
            "lifecycle",
            "backup commands compaction monitor outbox replica restore shared",
            "registry",
            "check");

    private static final String ENCODING = RUNTIME + "encoding";

    /** From the bottom to the top. */
    private static final List<String> ENCODING_LAYERS =
            List.of("stored", "serializer jdk types", "write", "read", "compare", "bytebuddy");

    private static final String WORKFLOW = "dev.reknit.workflow.internal";

    /** From the bottom to the top. */
    private static final List<String> WORKFLOW_LAYERS =
            List.of("store", "values", "history", "operator", "execution", "engine", "testing");

    /** The only packages that may use each other, by the name of their component. */
    private static final Map<String, String> COMPONENTS = Map.of(
            "rollback", STATE + "([.](codecs|copy|threads|verify))?",
            "serializers", ENCODING + "[.](jdk|serializer|types)");

    /** Classes that all layers of workflows use, and that cannot move below them, since their names are stored. */
    private static final DescribedPredicate<JavaClass> STORED_NAMES = HasName.Predicates.nameMatching(
                    WORKFLOW + "[.](FencedException|Misuse|SerializedFailure|StoredRecord|StoredRun)([$].*)?")
            .forSubtype();

    private static final String ERROR_PRONE = "com.google.errorprone.annotations.concurrent";
    private static final String[] JDK_AND_NULLNESS = {"java..", "org.jspecify.annotations", ERROR_PRONE};

    /** The compiled classes of all {@link #MODULES}. */
    private static final JavaClasses HOUSE = new ClassFileImporter()
            .importPaths(MODULES.stream()
                    .map(each -> House.root().resolve(Path.of(each, "target", "classes")))
                    .toList());

    @Test
    void classes_areFoundInEachModule() {
        assertThat(HOUSE)
                .extracting(JavaClass::getName)
                .contains(
                        "dev.reknit.Retry",
                        "dev.reknit.runtime.Gate",
                        "dev.reknit.testkit.ReknitTest",
                        "dev.reknit.weaver.Weaver",
                        "dev.reknit.agent.ReknitAgent",
                        "dev.reknit.maven.WeaveMojo",
                        "dev.reknit.cli.Reknit",
                        "dev.reknit.aspectj.ReknitAspect",
                        "dev.reknit.cluster.ClusterStoreProvider",
                        "dev.reknit.jdbc.JdbcStore");
    }

    @Test
    void annotations_dependOnNothing() {
        classes()
                .that()
                .resideInAnyPackage("dev.reknit", "dev.reknit.preset")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(with(JDK_AND_NULLNESS, "dev.reknit"))
                .check(HOUSE);
    }

    @Test
    void runtime_dependsOnAnnotationsAndTwoLibraries() {
        classes()
                .that()
                .resideInAPackage("dev.reknit.runtime..")
                .and()
                .doNotHaveSimpleName("TestRunListener") // Only JUnit loads it.
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(with(
                        JDK_AND_NULLNESS,
                        "dev.reknit",
                        "dev.reknit.preset",
                        "dev.reknit.runtime..",
                        "javax.crypto..",
                        "javax.management..",
                        "jdk.jfr..",
                        "jdk.management",
                        "com.sun.management",
                        "org.slf4j..",
                        "com.github.luben.zstd..",
                        "com.github.benmanes.caffeine.."))
                .check(HOUSE);
    }

    /** With the agent, the runtime cannot see the application's classes, so it reports everything as events. */
    @Test
    void slf4j_isUsedOnlyByTheLoggingClasses() {
        noClasses()
                .that()
                .resideInAPackage("dev.reknit.runtime..")
                .and()
                .doNotHaveSimpleName("Slf4jListener")
                .and()
                .doNotHaveSimpleName("StructuredLine")
                .and()
                .doNotHaveSimpleName("LogbackLayouts")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.slf4j..")
                .check(HOUSE);
    }

    @Test
    void weaver_dependsOnRuntimeAndByteBuddyAndInRulesOnAspectJ() {
        classes()
                .that()
                .resideInAPackage("dev.reknit.weaver.rules..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(with(
                        JDK_AND_NULLNESS,
                        "dev.reknit",
                        "dev.reknit.runtime..",
                        "dev.reknit.weaver..",
                        "net.bytebuddy..",
                        "org.aspectj.."))
                .check(HOUSE);
        classes()
                .that()
                .resideInAPackage("dev.reknit.weaver..")
                .and()
                .resideOutsideOfPackage("dev.reknit.weaver.rules..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(with(
                        JDK_AND_NULLNESS,
                        "dev.reknit",
                        "dev.reknit.preset",
                        "dev.reknit.runtime..",
                        "dev.reknit.weaver..",
                        "net.bytebuddy.."))
                .check(HOUSE);
    }

    @Test
    void testkit_dependsOnRuntimeAndJUnit() {
        classes()
                .that()
                .resideInAPackage("dev.reknit.testkit..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(with(
                        JDK_AND_NULLNESS, "dev.reknit", "dev.reknit.runtime..", "dev.reknit.testkit..", "org.junit.."))
                .check(HOUSE);
    }

    @Test
    void commandLine_dependsOnRuntimeAndPicocli() {
        classes()
                .that()
                .resideInAPackage("dev.reknit.cli..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(with(
                        JDK_AND_NULLNESS,
                        "dev.reknit",
                        "dev.reknit.runtime..",
                        "dev.reknit.cli..",
                        "dev.reknit.console..",
                        "dev.reknit.workflow..",
                        "com.sun.tools.attach..",
                        "javax.crypto..",
                        "javax.management..",
                        "picocli.."))
                .check(HOUSE);
    }

    @Test
    void consoleServer_readsNoStoreAndNoProcess() {
        classes()
                .that()
                .resideInAPackage("dev.reknit.console..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(with(
                        JDK_AND_NULLNESS,
                        "dev.reknit.console",
                        runtime("view"),
                        runtime("internal"),
                        "com.sun.net.httpserver"))
                .check(HOUSE);
    }

    @Test
    void aspect_dependsOnRuntimeAndAspectJsRuntime() {
        classes()
                .that()
                .resideInAPackage("dev.reknit.aspectj..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(with(
                        JDK_AND_NULLNESS,
                        "dev.reknit",
                        "dev.reknit.preset",
                        "dev.reknit.runtime..",
                        "dev.reknit.aspectj..",
                        "org.aspectj.lang.."))
                .check(HOUSE);
    }

    @Test
    void databases_areReachedByStandardInterfacesAlone() {
        classes()
                .that()
                .resideInAPackage("dev.reknit.jdbc..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(with(
                        JDK_AND_NULLNESS,
                        "dev.reknit",
                        "dev.reknit.runtime..",
                        "dev.reknit.jdbc..",
                        "dev.reknit.workflow..",
                        "javax.crypto..",
                        "javax.sql..",
                        "jakarta.transaction"))
                .check(HOUSE);
    }

    @Test
    void microProfile_dependsOnNoParticularContainer() {
        classes()
                .that()
                .resideInAPackage("dev.reknit.microprofile..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(with(
                        JDK_AND_NULLNESS,
                        "dev.reknit",
                        "dev.reknit.runtime..",
                        "dev.reknit.microprofile..",
                        "jakarta..",
                        "org.eclipse.microprofile.."))
                .check(HOUSE);
    }

    @Test
    void byteBuddy_isSeenByTheWeaverAlone() {
        noClasses()
                .that()
                .resideOutsideOfPackage("dev.reknit.weaver..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("net.bytebuddy..")
                .check(HOUSE);
    }

    @Test
    void integrations_doNotDependOnEachOther() {
        slices().matching("dev.reknit.(agent|maven|gradle|kotlin|testkit|cli|aspectj|cluster|jdbc)..")
                .should()
                .notDependOnEachOther()
                .check(HOUSE);
    }

    /** For each package of the runtime, the packages that it uses; the root is "". */
    private static Map<String, Set<String>> arrowsOfTheRuntime() {
        Map<String, Set<String>> arrows = new TreeMap<>();
        for (String each : List.of("client", "event", "internal", "metrics", "repeat", "time")) {
            arrows.put(each, Set.of());
        }
        arrows.put("input", Set.of("client"));
        arrows.put("context", Set.of("event"));
        arrows.put("view", Set.of("time"));
        arrows.put("config", Set.of("event", "time", "view"));
        arrows.put("", Set.of("client", "config", "context", "event", "input", "metrics", "repeat", "time", "view"));
        arrows.put("classify", Set.of("", "client", "time"));
        arrows.put("budget", Set.of("", "event", "metrics", "time"));
        arrows.put("scope", Set.of("", "config", "context", "event"));
        arrows.put("threads", Set.of("", "event", "time"));
        for (String each : POLICIES) {
            arrows.put(
                    each,
                    Set.of("", "budget", "context", "event", "input", "metrics", "scope", "threads", "time", "view"));
        }
        arrows.put("reliability", Set.of("", "metrics", "time", "view"));
        arrows.put(
                "redundancy",
                Set.of(
                        "",
                        "budget",
                        "classify",
                        "config",
                        "context",
                        "event",
                        "input",
                        "metrics",
                        "reliability",
                        "repeat",
                        "threads",
                        "time",
                        "view"));
        arrows.put("lock", Set.of("", "config", "event", "metrics", "scope", "time"));
        arrows.put("jmx", Set.of("", "config", "event", "metrics", "reliability", "time", "view"));
        arrows.put("state", Set.of("", "config", "event", "time"));
        arrows.put("store.lifecycle", Set.of(""));
        arrows.put("store", Set.of("", "config", "event", "lock", "store.lifecycle", "time"));
        arrows.put("store.internal", Set.of("", "event", "store"));
        arrows.put("backup", Set.of("", "event", "store", "store.internal", "time"));
        arrows.put("encoding", Set.of("", "event", "state"));
        arrows.put("quorum", Set.of("", "config", "event", "lock", "metrics", "store", "time"));
        arrows.put("shipping", Set.of("", "event", "lock", "metrics", "quorum", "store", "store.internal", "time"));
        arrows.put("journal", Set.of("", "encoding", "event", "repeat", "state", "store"));
        arrows.put("atomic", Set.of("", "event", "metrics", "state", "store", "time", "view"));
        arrows.put(
                "durable",
                Set.of(
                        "",
                        "atomic",
                        "backup",
                        "context",
                        "encoding",
                        "event",
                        "jmx",
                        "journal",
                        "lock",
                        "metrics",
                        "redundancy",
                        "reliability",
                        "shipping",
                        "state",
                        "store",
                        "store.internal",
                        "store.lifecycle",
                        "time",
                        "view"));
        return arrows;
    }

    @Test
    void packagesOfTheRuntime_useThoseBelowThemOnly() {
        Map<String, Set<String>> arrows = arrowsOfTheRuntime();
        assertThat(HOUSE.stream()
                        .map(JavaClass::getPackageName)
                        .filter(each -> (each + ".").startsWith(RUNTIME))
                        .map(ArchitectureTest::inRuntime))
                .as("packages whose arrows this test knows")
                .isSubsetOf(arrows.keySet());
        arrows.forEach((from, to) -> noClasses()
                .that()
                .resideInAPackage(runtime(from) + (from.matches(WITH_SUBPACKAGES) ? ".." : ""))
                .and()
                .doNotHaveFullyQualifiedName(RUNTIME + "Reknit")
                .should()
                .dependOnClassesThat(DescribedPredicate.describe(
                        "are in packages of the runtime other than " + to,
                        each -> (each.getPackageName() + ".").startsWith(RUNTIME)
                                && !inRuntime(each.getPackageName()).equals(from)
                                && !each.getPackageName().equals(runtime("internal"))
                                && !to.contains(inRuntime(each.getPackageName()))))
                .check(HOUSE));
    }

    /** A package with API types has both entry points and the values that the packages below them return. */
    @Test
    void packagesWithoutApiTypes_haveNoCycle() {
        Set<String> withApi = ApiBoundary.TYPES.tiers().keySet().stream()
                .map(each -> each.substring(0, each.lastIndexOf('.')))
                .collect(Collectors.toSet());
        slices().assignedFrom(new SliceAssignment() {
                    @Override
                    public SliceIdentifier getIdentifierOf(JavaClass type) {
                        String name = type.getPackageName();
                        return name.startsWith("dev.reknit.") && !withApi.contains(name)
                                ? SliceIdentifier.of(componentOf(name))
                                : SliceIdentifier.ignore();
                    }

                    @Override
                    public String getDescription() {
                        return "packages without API types";
                    }
                })
                .should()
                .beFreeOfCycles()
                .ignoreDependency(DescribedPredicate.alwaysTrue(), STORED_NAMES)
                .check(HOUSE);
    }

    private static String componentOf(String packageName) {
        return COMPONENTS.keySet().stream()
                .filter(each -> packageName.matches(COMPONENTS.get(each)))
                .findAny()
                .orElse(packageName);
    }

    @Test
    void subpackagesOfRollback_haveNoCycles() {
        slices().matching(STATE + ".(*)..").should().beFreeOfCycles().check(HOUSE);
    }

    /** The two classes with barriers belong to the separation, and the lock of an object holds its history. */
    @Test
    void separationOfThreads_isUsedOnlyThroughItsInterface() {
        String separation = STATE + "[.](threads[.].*|(UseLog|FieldWriters)([$].*)?)";
        assertThat(HOUSE.stream()
                        .filter(each -> each.getName().matches(separation))
                        .filter(each -> !each.getName().startsWith(STATE + ".threads.ThreadWrites"))
                        .flatMap(each -> each.getDirectDependenciesToSelf().stream())
                        .filter(each -> each.getOriginClass().getName().startsWith(STATE)
                                && !each.getOriginClass().getName().matches(separation))
                        .map(each -> each.getOriginClass()
                                        .getName()
                                        .substring(STATE.length() + 1)
                                        .replaceFirst("[.$].*", "")
                                + " -> " + each.getTargetClass().getSimpleName()))
                .containsOnly("collections -> UseLog", "InstanceLock -> WriteHistory");
    }

    @Test
    void durableCore_usesLowerLayersOnly() {
        assertLayers(DURABLE, DURABLE_LAYERS);
    }

    @Test
    void encoding_usesLowerLayersOnly() {
        assertLayers(ENCODING, ENCODING_LAYERS);
    }

    @Test
    void workflowEngine_usesLowerLayersOnly() {
        assertLayers(WORKFLOW, WORKFLOW_LAYERS);
    }

    @Test
    void commitAndCheckpoint_useTheirViewOfTheUnsavedState() {
        noClasses()
                .that()
                .resideInAnyPackage(DURABLE + ".commit", DURABLE + ".checkpoint")
                .and()
                .haveNameNotMatching(".*[.](CallJournal|RedoJournal)")
                .should()
                .dependOnClassesThat()
                .haveSimpleName("UnsavedState")
                .check(HOUSE);
    }

    /** The annotation is not on an application's class path, so {@code -Xlint} would warn of each class that has it. */
    @Test
    void guardedBy_isNotInTypesThatApplicationsCompileAgainst() {
        assertThat(HOUSE.stream()
                        .filter(each -> ApiBoundary.isDocumented(each.getName().replace('.', '/')))
                        .flatMap(each -> each.getAllMembers().stream())
                        .filter(each -> each.isAnnotatedWith(ERROR_PRONE + ".GuardedBy")))
                .isEmpty();
    }

    private static void assertLayers(String root, List<String> bottomFirst) {
        Map<String, Integer> layers = new TreeMap<>();
        for (int i = 0; i < bottomFirst.size(); i++) {
            for (String each : bottomFirst.get(i).split(" ", -1)) {
                layers.put(root + "." + each, i);
            }
        }
        List<JavaClass> core = HOUSE.stream()
                .filter(each -> each.getPackageName().startsWith(root + "."))
                .toList();
        assertThat(core.stream().map(JavaClass::getPackageName).distinct())
                .containsExactlyInAnyOrderElementsOf(layers.keySet());
        assertThat(core.stream()
                        .flatMap(each -> each.getDirectDependenciesFromSelf().stream())
                        .filter(each ->
                                layers.getOrDefault(each.getTargetClass().getPackageName(), -1)
                                        > layers.get(each.getOriginClass().getPackageName()))
                        .map(Dependency::getDescription))
                .as("references to a higher layer")
                .isEmpty();
    }

    /** Both kinds of logging use three types of {@code journal.commands}. */
    @Test
    void redoPath_doesNotUseCommandLogging() {
        noClasses()
                .that()
                .resideInAnyPackage(DURABLE + ".commit", DURABLE + ".changes", DURABLE + ".checkpoint")
                .should()
                .dependOnClassesThat()
                .haveNameMatching(RUNTIME
                        + "(?!.*[.](EffectLogging|JournalGate|JournalOwner)\\b)(.*[.]commands[.].*|journal[.]Replay.*)")
                .check(HOUSE);
    }

    /** The entry class uses packages above its own, so using it within the runtime would close a cycle. */
    @Test
    void entryClass_isNotUsedByTheRuntime() {
        noClasses()
                .that()
                .resideInAPackage("dev.reknit.runtime..")
                .and()
                .doNotHaveFullyQualifiedName(RUNTIME + "Reknit")
                .should()
                .accessClassesThat()
                .haveFullyQualifiedName(RUNTIME + "Reknit")
                .check(HOUSE);
    }

    private static String inRuntime(String name) {
        return name.length() < RUNTIME.length()
                ? ""
                : name.substring(RUNTIME.length()).replaceFirst("^(" + WITH_SUBPACKAGES + ")\\..*", "$1");
    }

    private static String runtime(String name) {
        return name.isEmpty() ? "dev.reknit.runtime" : RUNTIME + name;
    }

    @Test
    void packagesOfTheWeaver_areLayers() {
        String[] innermostFirst = {
            "model",
            "check",
            "check.state",
            "check.replay",
            "check.workflow",
            "check.policy",
            "check.registry",
            "select|report",
            "rewrite|loaded"
        };
        for (int inner = 0; inner < innermostFirst.length; inner++) {
            for (int outer = inner + 1; outer < innermostFirst.length; outer++) {
                noClasses()
                        .that()
                        .resideInAnyPackage(weaver(innermostFirst[inner]))
                        .should()
                        .dependOnClassesThat()
                        .resideInAnyPackage(weaver(innermostFirst[outer]))
                        .check(HOUSE);
            }
        }
    }

    private static String[] weaver(String names) {
        return Stream.of(names.split("\\|"))
                .map(each -> "dev.reknit.weaver." + each)
                .toArray(String[]::new);
    }

    private static String[] with(String[] some, String... more) {
        return Stream.of(some, more).flatMap(Stream::of).toArray(String[]::new);
    }
}
