package dev.reknit.weaver.track;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The build rejects the effects that a replay or a crash would repeat, and accepts each printed remedy. */
class ReplayedEffectsBuildTest {
    private static final Build BUILD = Build.of("""
            package dev.reknit.workflow;
            import java.util.*;
            public class Workflows {
                public interface ItemFunction<T, R> { R apply(T item); }
                public static <T, R> List<R> map(List<T> items, int concurrency, ItemFunction<T, R> function) {
                    return null;
                }
                public static void sleep(java.time.Duration time) {}
                public static Optional<WorkflowRun> find(String name, Object key) { return null; }
                public static RunSelection runs() { return null; }
                public static String stepKey() { return null; }
            }
            """, """
            package dev.reknit.workflow;
            public interface WorkflowRun { String key(); void cancel(); }
            """, """
            package dev.reknit.workflow;
            public interface RunSelection { long cancel(); }
            """, """
            package app;
            import dev.reknit.*;
            import dev.reknit.workflow.*;
            import java.time.*;
            import java.time.format.DateTimeFormatter;
            import java.util.*;

            class Finds { @Workflow void run() { Workflows.find("reminder", "k"); } }
            class Selects { @Workflow void run() { all(); } void all() { Workflows.runs(); } }
            class Cancels { WorkflowRun other; @Workflow void run() { Optional.of(other).ifPresent(WorkflowRun::cancel); } }
            class CancelsAll { RunSelection all; @Workflow void run() { all.cancel(); } }
            class ReadsKey { WorkflowRun other; @Workflow String run() { return other.key(); } }
            class CancelsInStep {
                @Workflow void run() { cancel(); }
                @Step void cancel() { Workflows.find("reminder", "k").ifPresent(WorkflowRun::cancel); }
                void watch() { Workflows.find("order", "k"); }
            }
            class Maps {
                @Workflow void run(List<String> all) { Workflows.map(all, 4, this::one); Workflows.map(all, 4, each -> one(each)); }
                @Step String one(String item) { return Workflows.stepKey(); }
            }
            class KeyInMap { @Workflow void run(List<String> all) { Workflows.map(all, 4, each -> Workflows.stepKey()); } }
            class SleepInMap {
                @Workflow void run(List<String> all) { Workflows.map(all, 4, this::one); }
                String one(String item) { Workflows.sleep(Duration.ZERO); return item; }
            }

            @Checkpointed class Stock {
                int left;
                @Journaled void take() { left--; }
                @Atomic void give() { left++; }
                @Checkpointed int left() { return left; }
            }
            class Takes { @Step static void reserve(Stock stock) { stock.take(); } }
            class GivesByHelper { @Step static void reserve(Stock stock) { give(stock); } static void give(Stock stock) { stock.give(); } }
            class UndoGives {
                @Step(undo = "release") @Atomic static void reserve(Stock stock) { stock.take(); }
                static void release(Stock stock) { stock.give(); }
            }
            class TakesAtomically { @Step @Atomic static void reserve(Stock stock) { stock.take(); } }
            class TakesIdempotently { @Step @Idempotent static void reserve(Stock stock) { stock.take(); } }
            class StoresLambda { static Runnable later; @Step static void keep(Stock stock) { later = () -> stock.left(); } }
            class Reads { @Step static int count(Stock stock) { return stock.left(); } }

            class Mails { final List<String> queue = new ArrayList<>(); }
            @Ephemeral class Outbox { final List<String> queue = new ArrayList<>(); }
            class Services { static final Mails MAILS = new Mails(); Mails mails = MAILS; Mails mails() { return mails; } }
            class Greeter { @Step static void greet(Object service) {} }
            class FromField { Mails mails; @Workflow void run() { Greeter.greet(mails); } }
            class FromConstant { @Workflow void run() { Greeter.greet(Services.MAILS); } }
            class FromGetter { final Services services = new Services(); @Workflow void run() { Greeter.greet(services.mails()); } }
            class ThroughHelper { Mails mails; @Workflow void run() { pass(mails); } void pass(Mails to) { Greeter.greet(to); } }
            class FromFinalField { final Mails mails = new Mails(); @Workflow void run() { Greeter.greet(mails); } }
            class OfEphemeralClass { Outbox outbox; @Workflow void run() { Greeter.greet(outbox); } }
            @interface Autowired {}
            class Bean { @Autowired Mails mails; @Workflow void run() { Greeter.greet(mails); } }
            class OwnData { @Workflow void run(List<String> given) { Greeter.greet(new Mails().queue); Greeter.greet(given); } }
            class Constants {
                Clock clock;
                System.Logger log;
                String name;
                @Workflow void run() {
                    Greeter.greet(DateTimeFormatter.ISO_DATE);
                    Greeter.greet(clock);
                    Greeter.greet(log);
                    Greeter.greet(name);
                    Greeter.greet(Locale.ROOT);
                    Greeter.greet(Duration.ZERO);
                    Greeter.greet(java.math.BigDecimal.ONE);
                    Greeter.greet(java.nio.charset.StandardCharsets.UTF_8);
                    Greeter.greet(DayOfWeek.MONDAY);
                }
            }
            """).weave();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Finds | calls Workflows.find in its body, which each replay would repeat; call it in a step
            Selects | calls Workflows.runs in its body
            Cancels | calls WorkflowRun.cancel in its body
            CancelsAll | calls RunSelection.cancel in its body
            KeyInMap | calls Workflows.stepKey in its body
            SleepInMap | calls Workflows.sleep in the function of a map
            Takes | calls take, which a crash would repeat; annotate reserve with @Atomic
            GivesByHelper | calls give, which a crash would repeat
            UndoGives | calls give, which a crash would repeat; annotate release with @Atomic
            FromField | passes the field mails of FromField to the step greet
            FromConstant | passes the field MAILS of Services to the step greet
            FromGetter | passes the field mails of Services to the step greet
            ThroughHelper | passes the field mails of ThroughHelper to the step greet
            """)
    void repeatedEffect_failsTheBuild(String type, String text) {
        assertThat(problems(type))
                .singleElement()
                .asString()
                .startsWith("ERROR")
                .contains(text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ReadsKey",
                "CancelsInStep",
                "Maps",
                "TakesAtomically",
                "TakesIdempotently",
                "Reads",
                "StoresLambda",
                "FromFinalField",
                "OfEphemeralClass",
                "Bean",
                "OwnData",
                "Constants"
            })
    void correctProgram_raisesNoQuestion(String type) {
        assertThat(problems(type)).isEmpty();
    }

    private static List<String> problems(String type) {
        return BUILD.report("app/" + type).problems().stream()
                .map(each -> each.severity() + " " + each.line())
                .toList();
    }
}
