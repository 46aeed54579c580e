package dev.reknit.weaver.track;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.encoding.types.Saveable;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.model.ClassIndex;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Workflows and steps whose supertypes come from another module, which is already woven. */
class WorkflowBuildTest {
    private static final Build BUILD =
            Build.of("""
            package dev.reknit.workflow;
            public class Workflows {
                public static void sleep(java.time.Duration time) {}
                public static void start(Runnable call) {}
            }
            """, """
            package dev.reknit.workflow;
            public class StepFailedException extends RuntimeException {}
            """, """
            package lib;
            import dev.reknit.*;
            public class Base<T> {
                public interface Bank { @Step void charge(); }
                public interface Flow { @Workflow void place(@Key String key); }
                @Step(undo = "refund") public T pay(T payee) { return payee; }
                public void refund(T payee, boolean returned) {}
                @Step @Atomic public void book() {}
                @Step void local() {}
                @Workflow public void run() {}
                @Workflow @Step public void send() {}
            }
            """).weave().compile("""
            package app;
            import dev.reknit.*;
            import dev.reknit.workflow.*;
            import java.time.Duration;
            import lib.Base;
            public class Card implements Runnable { public void run() {} }
            class Generic extends Base<Card> { public Card pay(Card card) { return card; } }
            class Leaf extends Generic { public Card pay(Card card) { return card; } }
            class Undo extends Generic { @Retry(delay = 3_600_000) public void refund(Card card, boolean returned) {} }
            class Restated extends Generic { @Step(undo = "refund") public Card pay(Card card) { return card; } }
            class NoUndo extends Generic { @Step(undo = "") public Card pay(Card card) { return card; } }
            class Sender extends Generic { @Workflow @Retry public void send() {} }
            class Unrelated extends Generic { void local() {} public void pay(String overload) {} }
            class Till { public void charge() {} }
            class Adapted extends Till implements Base.Bank { public void charge() { super.charge(); } }

            class LostUndo extends Generic { @Step public Card pay(Card card) { return card; } }
            class LostCommit extends Generic { public void book() {} }
            class LostKey implements Base.Flow { @Workflow public void place(String key) {} }
            class PlainFlow implements Base.Flow { public void place(String key) {} }
            class Borrowed extends Till implements Base.Bank {}
            class Lambda { Base.Bank bank = () -> {}; }
            class Reference { Base.Bank bank = new Till()::charge; }
            class Unsaveable extends Base<Thread> { public Thread pay(Thread payee) { return payee; } }

            class Sleeps {
                @Workflow void run() { try { Workflows.sleep(Duration.ZERO); } catch (Exception e) {} }
            }
            class InFinally { @Workflow void run() { try { Workflows.sleep(Duration.ZERO); } finally { toString(); } } }
            class InMonitor { @Workflow void run() { synchronized (this) { Workflows.sleep(Duration.ZERO); } } }
            class InHelper {
                @Workflow void run() { Workflows.sleep(Duration.ZERO); nap(); }
                void nap() { Workflows.sleep(Duration.ZERO); }
            }
            class HelperInFinally {
                @Workflow void run() { try { nap(); } finally { toString(); } }
                void nap() { Workflows.sleep(Duration.ZERO); }
            }
            class FinallyInHelper {
                @Workflow void run() { nap(); }
                void nap() { try { Workflows.sleep(Duration.ZERO); } finally { toString(); } }
            }
            class Starts { @Workflow void run() { Workflows.start(null); } }
            class Opaque extends Exception { Opaque(Thread thread) { super(thread.getName()); } }
            class Thrower { @Step static void fail() throws Opaque {} }
            class Misses { @Workflow void run() throws Opaque { try { Thrower.fail(); } catch (StepFailedException e) {} } }
            class Catches { @Workflow void run() { try { Thrower.fail(); } catch (Opaque | StepFailedException e) {} } }
            """, """
            package app;
            public class PlainRun extends lib.Base<String> implements Runnable { public void run() {} }
            """).weave();

    @ParameterizedTest
    @CsvSource({
        "Generic, pay(Card)",
        "Leaf, pay(Card)",
        "Undo, 'refund(Card,boolean)'",
        "Restated, pay(Card)",
        "NoUndo, pay(Card)",
        "Sender, send()",
        "Adapted, charge()",
        "Sleeps, run()",
        "Catches, run()",
        "InHelper, run()"
    })
    void correctMethod_isWovenWithoutProblems(String type, String member) {
        assertThat(problems(type)).isEmpty();
        assertThat(BUILD.report("app/" + type).guards())
                .extracting(each -> each.member())
                .containsOnly(member);
    }

    @Test
    void overloadOrNamesakeOfAnotherPackage_isNoStep() {
        assertThat(BUILD.report("app/Unrelated").guards()).isEmpty();
    }

    @Test
    void resultOfAGenericOverride_isMadeSaveable() throws Exception {
        assertThat(BUILD.create("app.Card")).isInstanceOf(Saveable.class);
    }

    @ParameterizedTest
    @CsvSource({
        "LostUndo, ERROR, write undo = \"refund\"",
        "LostCommit, ERROR, annotate it with @Atomic",
        "LostKey, ERROR, repeat its @Key",
        "PlainFlow, ERROR, annotate it with @Workflow",
        "PlainRun, ERROR, annotate it with @Workflow",
        "Borrowed, ERROR, implements Bank.charge() by a method of Till",
        "Lambda, ERROR, write a class",
        "Reference, ERROR, write a class",
        "Unsaveable, ERROR, the result is a java.lang.Thread",
        "Misses, WARNING, catches only StepFailedException from the step fail",
        "Starts, ERROR, calls Workflows.start in its body",
        "InFinally, WARNING, keeps its thread during Workflows.sleep",
        "InMonitor, WARNING, keeps its thread during Workflows.sleep",
        "HelperInFinally, WARNING, keeps its thread during Workflows.sleep",
        "FinallyInHelper, WARNING, keeps its thread during Workflows.sleep"
    })
    void lostGuarantee_isReported(String type, String severity, String text) {
        assertThat(problems(type))
                .singleElement()
                .asString()
                .startsWith(severity)
                .contains(text);
    }

    /** The agent only logs errors. */
    @Test
    void refusedOverride_throwsInsteadOfRunning() throws Exception {
        assertThatThrownBy(BUILD.create("app.PlainRun")::run).hasMessageContaining("annotate it with @Workflow");
    }

    @Test
    void workflowLoadedBeforeTheAgentStarts_throwsInsteadOfRunning() throws Exception {
        Build build = Build.of(
                "package a; public class Early implements Runnable { @dev.reknit.Workflow public void run() {} }");
        ClassIndex index = ClassIndex.of(getClass().getClassLoader());
        build.replace(
                "a/Early",
                Weaver.standard()
                        .weaveLoadedEarly(build.classFile("a/Early"), index)
                        .classFile());
        assertThatThrownBy(build.create("a.Early")::run).hasMessageContaining("not possible in a loaded class");
    }

    @Test
    void entity_isRejectedUnlessItHasACodec() {
        Build build = Build.of("package jakarta.persistence; public @interface Entity {}", """
                package a;
                class Finder { @dev.reknit.Step java.util.Optional<Customer> find() { return null; } }
                @jakarta.persistence.Entity class Customer {}
                abstract class Codec implements dev.reknit.runtime.encoding.StateCodec<Customer> {
                    public Class<Customer> type() { return Customer.class; }
                }
                """);
        assertThat(problemsOfFinder(build, ""))
                .singleElement()
                .asString()
                .contains("a.Customer, which is a JPA entity");
        assertThat(problemsOfFinder(build, "a.Codec")).isEmpty();
    }

    private static List<?> problemsOfFinder(Build build, String codecs) {
        ClassIndex libraries = ClassIndex.of(Build.class.getClassLoader());
        ClassIndex index = new ClassIndex(new ClassIndex.ClassFiles() {
            @Override
            public byte[] read(String name) {
                return name.startsWith("a/") ? build.classFile(name) : libraries.read(name);
            }

            @Override
            public List<byte[]> resources(String path) {
                return path.endsWith("StateCodec")
                        ? List.of(codecs.getBytes(java.nio.charset.StandardCharsets.UTF_8))
                        : List.of();
            }
        });
        return Weaver.standard()
                .weave(build.classFile("a/Finder"), index)
                .report()
                .problems();
    }

    private static List<String> problems(String type) {
        return BUILD.report("app/" + type).problems().stream()
                .map(each -> each.severity() + " " + each.line())
                .toList();
    }
}
