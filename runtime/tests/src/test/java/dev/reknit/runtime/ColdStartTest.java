package dev.reknit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.CircuitBreaker;
import dev.reknit.Idempotent;
import dev.reknit.Journaled;
import dev.reknit.Retry;
import dev.reknit.preset.Resilient;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * The classes that a first use loads in a new JVM. They determine its time, and do not vary with the machine's load.
 */
@Tag("integration")
class ColdStartTest {
    // The classes that a first call may load. Each costs about 0.3 ms, so add one only if every such call needs it.
    // Names are relative to this package, or after "~" to that of the annotations.

    /** For a method that only has {@code @Retry}, and succeeds. */
    private static final String WITHOUT_PLAN = """
            Admission Admission$1 Admission$2 Admission$3 Classification AnnotationLookup SlowPathSignal Environment EventDelivery
            Environment$Callbacks FastPaths Gate GuardTarget GuardTarget$Named Guarded LazyConfiguration PerClass Plan
            PolicyFactories PolicyFactory States States$1 States$Table PolicyChain WeavingFormat event.Event event.Listener
            event.Site internal.SourceProbe internal.StackReserve metrics.Metrics repeat.AttemptMark
            repeat.FirstAttempts$Effect time.Clock time.Scheduler time.SystemTime ~Classifier ~Key ~Verdict$Repeat
            """;

    /** In addition, for a plan with a retry and a breaker. */
    private static final String PLAN = """
            DeferredResult DeferredResults FailureMatcher GeneratedClasses GuardedMethod Layer MetaAnnotations
            MethodStatus MethodStatus$NanoTime Observers Services PlanBuilder PlanContext Policy States$Key Supertypes
            Violation ChainCache ChainCache$1 budget.BudgetNumbers circuitbreaker.BitWindow circuitbreaker.Breaker
            circuitbreaker.BreakerCounters circuitbreaker.BreakerListener circuitbreaker.BreakerMonitoring
            circuitbreaker.BreakerNumbers circuitbreaker.BreakerPolicy circuitbreaker.BreakerSelector
            circuitbreaker.BreakerSelector$One circuitbreaker.BreakerSettings circuitbreaker.CircuitBreakerFactory
            circuitbreaker.CircuitState circuitbreaker.CircuitState$Closed circuitbreaker.CircuitState$Forced
            circuitbreaker.CircuitState$HalfOpen circuitbreaker.CircuitState$Open circuitbreaker.SingleBreakerAdmission
            circuitbreaker.PackedCounts circuitbreaker.StateChangePublisher
            circuitbreaker.Ticket circuitbreaker.Window config.SettingException
            circuitbreaker.BreakerFailures internal.AdmissionStack
            internal.IncompleteRuntimeException internal.SetupException internal.LazyBean internal.Unloading
            metrics.BreakerMeters metrics.Counter
            metrics.Instrument metrics.InvocationMeters metrics.MeterSet metrics.RetryMeters metrics.RetryMeters$End
            retry.BackoffDelays retry.RetryFactory retry.RetryNumbers retry.RetryPolicy
            retry.RetryPolicy$RulesOutRetry retry.RetrySettings
            time.Daemons time.Daemons$Creation time.Nanos view.ViewContributor ~Backoff ~BreakerScope ~BreakerState
            ~BreakerWindow ~CircuitBreaker ~CircuitBreakerOpenException ~FaultToleranceException
            ~ResultRejectedException ~Retry WovenPolicies config.SyntheticAnnotation config.PlainAnnotations
            config.PlainAnnotations$OfRetry config.PlainAnnotations$OfCircuitBreaker
            """;

    /** In addition, for a guard with the same policies. Barriers in this nest load the classes of {@code state}. */
    private static final String GUARD = """
            Attempt Guard Guard$Body GuardedLambda Guarded$ResultTest IdlePolicies Invoker UnfinishedResults
            OutcomePredicate$Overload PolicySettings PolicySettings$Answer SharedPath config.GuardNames config.Target
            state.UseLog state.TouchLog state.TouchLog$1
            """;

    /** In addition, for settings that do not concern the method. */
    private static final String SOURCES = """
            ConfigurablePolicies PlanBuilder$Explicit config.ClassPathFiles config.ClassPathFiles$Copies
            config.Configuration config.FormerSettings config.Inputs config.Inputs$SystemProperties config.Overrides
            config.Overrides$Applied config.Policies config.Policies$Holding config.Settings config.Source
            config.Source$Keys config.Source$Variables config.Sources config.Target config.Values$Classes
            config.WorkingFile config.WorkingFile$Stamp internal.MaxAttempts ~Classify ~Idempotent
            """;

    /** In addition, for a file with a setting of the method. */
    private static final String SETTINGS = SOURCES + """
            IdlePolicies config.DurationValue config.Durations config.Key config.Overrides$Attributes config.PropertiesFile
            config.Setting config.Texts config.Texts$Text config.Values
            internal.PolicyOptions internal.PolicyOptions$Kind internal.PolicyOptions$Option
            """;

    /** In addition, for a failed attempt and its log lines. */
    private static final String RETRY = """
            CallDriver CallDriver$1 CallMemory Causes Deadline Invoker LayerChain LayerChain$Step ListenerFrame Pause
            Repeats Run AttemptRunner AttemptRunner$MarkedAttempt AttemptRunner$MarkedAttempt$1
            circuitbreaker.BreakerLayer circuitbreaker.InnerTally circuitbreaker.NestedCounting
            circuitbreaker.NestedCounting$Ending
            client.HttpTypes event.Event$AtSite event.Event$AttemptFailed event.Event$CallRecovered event.EventCode
            event.Events event.ExtensionEvent event.Fields event.JfrListener event.Kind event.LogBudget
            event.LogFormat event.LogbackLayouts event.OccurrenceListener event.Severity event.Slf4jListener
            event.Slf4jListener$1 event.Slf4jListener$2 event.Slf4jListener$3 event.StructuredLine
            internal.AdmittedAttempt internal.AdmittedAttempt$Source internal.CallTimeLimit internal.UnfinishedWork
            internal.ContainerTransactions internal.Host internal.LoggedFailure internal.UnguardedFailure
            internal.UrlSecrets
            repeat.AttemptMark$Binding repeat.CallMarks repeat.DoubtfulFailures repeat.MarkStack repeat.MarkStack$1
            retry.RetryDeadline retry.RetryLayer time.Frame time.Frame$Padded time.FrameTable
            time.Scheduler$Cancellable time.TimeoutWatchdog time.Watch ~RefusedCallException ~RetryAfter ~Verdict
            """;

    /** The resource with the top-level classes that opening a store and one commit may load. */
    private static final String STORE_CLASSES = "/store-classes.txt";

    private static final int MAX_STORE_LAMBDAS = 220;

    /** The most classes of the runtime that the first call of {@code @Resilient} may load, with a setting. */
    private static final int MAX_RESILIENT_CLASSES = 235;

    @TempDir
    Path directory;

    private Map<String, String> variables = Map.of();

    /** With {@link End}, marks the measured section in the log of loaded classes. */
    static final class Begin {}

    static final class End {}

    static final class FirstCall {
        private static int failures;

        @Retry
        void retried() {}

        @Retry(jitter = 0)
        @CircuitBreaker
        void call() throws IOException {
            if (failures-- > 0) {
                throw new IOException("unavailable");
            }
        }
    }

    /** The tags stand for the annotations of other libraries, such as the one that Kotlin puts on each class. */
    @Tag("foreign")
    @Retry(jitter = 0)
    @CircuitBreaker
    static final class OnClass {
        @Tag("foreign")
        void call() {}
    }

    static final class Preset {
        @Resilient
        @Idempotent
        Object call(String article) throws IOException {
            if (FirstCall.failures-- > 0) {
                throw new IOException("unavailable");
            }
            return article;
        }
    }

    /** Has no annotations, which a guard would search for {@code @Configured}. */
    static final class Guarding {
        static void call(boolean resilient, ToLongFunction<Retry> jitter, Guard.Body<String, IOException> body)
                throws IOException {
            new Begin();
            Guard guard = resilient
                    ? Guard.of("work", Guard.policy(Resilient.class), Guard.idempotent(true))
                    : Guard.of("work", Guard.policy(Retry.class).with(jitter, 0), Guard.policy(CircuitBreaker.class));
            guard.call(body);
            new End();
        }
    }

    @Checkpointed
    static final class Counters {
        private final Map<String, Long> totals = new HashMap<>();

        @Journaled
        void add(String name) {
            totals.put(name, totals.getOrDefault(name, 0L) + 1);
        }
    }

    public static void main(String[] arguments) throws IOException {
        LoggerFactory.getLogger(ColdStartTest.class).info("started");
        if (arguments[0].endsWith("guard")) {
            // The application's own lambdas are linked before the measured section.
            Guarding.call(arguments[0].startsWith("resilient"), Retry::jitter, () -> "done");
            return;
        }
        new Begin();
        switch (arguments[0]) {
            case "retried" -> new FirstCall().retried();
            case "succeeds" -> new FirstCall().call();
            case "fails" -> {
                FirstCall.failures = 1;
                new FirstCall().call();
            }
            case "class" -> new OnClass().call();
            case "resilient" -> new Preset().call("article");
            case "resilient fails" -> {
                FirstCall.failures = 1;
                new Preset().call("article");
            }
            default -> new Counters().add("visits");
        }
        new End();
    }

    @Test
    void firstCallWithRetryAlone_buildsNoPlan() throws Exception {
        assertLoads("retried", "Gate", WITHOUT_PLAN);
    }

    @Test
    void firstCall_loadsOnlyTheListedClasses() throws Exception {
        assertLoads("succeeds", "circuitbreaker.Breaker", WITHOUT_PLAN + PLAN);
    }

    @Test
    void firstCallWithASettingsFile_loadsOnlyTheListedClasses() throws Exception {
        Files.writeString(directory.resolve("reknit.properties"), "Retry/delay = 0\n");

        assertLoads("succeeds", "config.Durations", WITHOUT_PLAN + PLAN + SETTINGS);
    }

    @Test
    void firstCallWithAnUnrelatedVariable_parsesNothing() throws Exception {
        variables = Map.of("FEATURE_ENABLED", "true");

        assertLoads("succeeds", "config.Source$Variables", WITHOUT_PLAN + PLAN + SOURCES);
    }

    @Test
    void firstRetry_loadsOnlyTheListedClasses() throws Exception {
        Files.writeString(directory.resolve("reknit.properties"), "Retry/delay = 0ms\n");

        assertLoads("fails", "retry.RetryLayer", WITHOUT_PLAN + PLAN + SETTINGS + RETRY);
    }

    @Test
    void firstCallWithPoliciesOfTheClass_parsesNoAnnotation() throws Exception {
        assertLoads("class", "WovenPolicies", WITHOUT_PLAN + PLAN);
    }

    @Test
    void firstCallOfAGuard_loadsOnlyTheListedClasses() throws Exception {
        assertLoads("guard", "SharedPath", WITHOUT_PLAN + PLAN + GUARD);
    }

    @ParameterizedTest
    @ValueSource(strings = {"resilient", "resilient guard"})
    void firstResilientCallWithASetting_generatesNoClass(String use) throws Exception {
        Files.writeString(directory.resolve("reknit.properties"), "Timeout/value = 20s\n");
        List<String> loaded = loadedBy(use);

        assertThat(ownClasses(loaded))
                .contains("config.Durations", "bulkhead.Permits")
                .hasSizeLessThanOrEqualTo(MAX_RESILIENT_CLASSES);
        assertNothingGenerated(loaded);
    }

    @Test
    void resilientCallWithoutHttp_loadsNoReaderOfAClient() throws Exception {
        assertThat(ownClasses(loadedBy("resilient fails")))
                .contains("HttpOutcomes", "retry.RetryLayer")
                .doesNotContain("classify.HttpFailures", "client.HttpMessages", "client.Getter");
    }

    /** Checks that a scenario of {@link #main} loads the expected class, and of our classes only the allowed ones. */
    private void assertLoads(String use, String expected, String allowed) throws Exception {
        List<String> loaded = loadedBy(use);
        Set<String> own = ownClasses(loaded);

        assertThat(own).contains(expected);
        own.removeAll(List.of(allowed.split("\\s+")));
        assertThat(own).as("classes that are not listed").isEmpty();
        assertThat(matching(loaded, "javax.management|com.github.benmanes")).isEmpty();
        assertNothingGenerated(loaded);
    }

    private static void assertNothingGenerated(List<String> loaded) {
        assertThat(matching(loaded, "java.lang.runtime.ObjectMethods"))
                .as("a record's generated equals, hashCode or toString")
                .isEmpty();
        assertThat(matching(loaded, "sun.reflect.annotation|.*\\$Proxy\\d"))
                .as("the parser of annotations, and proxies")
                .isEmpty();
        assertThat(matching(loaded, "dev.reknit.*\\$\\$Lambda")).as("lambdas").isEmpty();
        assertThat(matching(loaded, "java.lang.runtime.SwitchBootstraps"))
                .as("pattern switches")
                .isEmpty();
    }

    @Test
    void listedClasses_belongToNoUnusedFeature() {
        List<String> listed = List.of((WITHOUT_PLAN + PLAN + RETRY).split("\\s+"));

        assertThat(matching(
                        listed, "(?i)~?(bulkhead|fallback|hedge|leader|lock|ratelimit|redundan|timeout|backedup|pool)"))
                .as("other policies")
                .isEmpty();
        assertThat(matching(listed, "(?i)~?(atomic|backup|checkpoint|durable|journal|state\\.|store|workflow|step)"))
                .as("durable state")
                .isEmpty();
        assertThat(matching(listed, "jmx|metrics.(Catalogue|Gauge|Histogram|Meter$|Meter\\$|MeterType)|.*MXBean"))
                .as("views of the counters")
                .isEmpty();
        assertThat(matching(listed, "config.(?!SettingException|SyntheticAnnotation|PlainAnnotations)"))
                .as("configuration")
                .isEmpty();
    }

    @Test
    void firstCommit_loadsOnlyTheListedClasses() throws Exception {
        for (String run : List.of("created", "recovered")) {
            List<String> loaded = loadedBy("store");
            Set<String> own = ownClasses(loaded).stream()
                    .map(each -> each.replaceFirst("\\$.*", ""))
                    .collect(Collectors.toCollection(TreeSet::new));

            assertThat(own).as(run).contains("durable.commit.RedoJournal", "encoding.jdk.MutableCollections");
            own.removeAll(storeClasses());
            assertThat(own)
                    .as("%s: classes that are not in %s", run, STORE_CLASSES)
                    .isEmpty();
            assertThat(matching(loaded, "dev.reknit.*\\$\\$Lambda").size())
                    .as("%s: lambdas", run)
                    .isLessThanOrEqualTo(MAX_STORE_LAMBDAS);
            assertThat(
                            matching(
                                    loaded,
                                    "javax.management.MBeanServerFactory|com.github.benmanes|java.lang.runtime.(ObjectMethods|SwitchBootstraps)"))
                    .as(run)
                    .isEmpty();
        }
    }

    @Test
    void listedStoreClasses_belongToNoUnusedFeature() throws IOException {
        assertThat(
                        matching(
                                storeClasses(),
                                "journal.commands.(Arguments|CallDigest|RecordedInputs|Replay)|durable.commands.CommandJournal"))
                .as("command logging")
                .isEmpty();
        assertThat(matching(
                        storeClasses(), "state.codecs.JdkValues|encoding.jdk.(Time|Holder|Comparators|Views|Linked).*"))
                .as("codecs of other classes")
                .isEmpty();
    }

    private static List<String> storeClasses() throws IOException {
        try (InputStream in = Objects.requireNonNull(ColdStartTest.class.getResourceAsStream(STORE_CLASSES))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
    }

    private static Set<String> ownClasses(List<String> loaded) {
        return matching(loaded, "dev.reknit").stream()
                .filter(each -> !each.startsWith(ColdStartTest.class.getName()))
                .map(each -> each.replace("dev.reknit.runtime.", "").replace("dev.reknit.", "~"))
                .collect(Collectors.toSet());
    }

    @Test
    void builtInPolicies_agreeWithTheirFactories() {
        List<PolicyFactory<?>> factories = PolicyFactories.BUILT_IN.values().stream()
                .<PolicyFactory<?>>map(each -> Services.own(PolicyFactory.class, each))
                .toList();

        assertThat(factories)
                .isSortedAccordingTo(Comparator.comparing(PolicyFactory::position))
                .map(each -> each.annotation().getSimpleName())
                .containsExactlyElementsOf(PolicyFactories.BUILT_IN.keySet());
    }

    private static List<String> matching(List<String> classes, String beginning) {
        return classes.stream()
                .filter(each -> each.matches("(" + beginning + ").*"))
                .toList();
    }

    /** Returns the classes that the calling thread loads between the markers. */
    private List<String> loadedBy(String use) throws Exception {
        NewJvm.run(directory, variables, List.of("-Xlog:class+load:file=classes.log:tid"), ColdStartTest.class, use);
        List<String[]> threadAndClass = Files.readAllLines(directory.resolve("classes.log")).stream()
                .map(line -> line.split("[] ]+"))
                .dropWhile(each -> !each[1].equals(Begin.class.getName()))
                .takeWhile(each -> !each[1].equals(End.class.getName()))
                .toList();
        return threadAndClass.stream()
                .filter(each -> each[0].equals(threadAndClass.get(0)[0]))
                .map(each -> each[1])
                .toList();
    }
}
