package dev.reknit.weaver.track;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The checks of a body that starts and awaits child runs. */
class ChildRunBuildTest {
    private static final Build BUILD = Build.of("""
            package dev.reknit.workflow;
            public interface ChildRun<T> { T await(); }
            """, """
            package dev.reknit.workflow;
            public class Workflows {
                public static <T> ChildRun<T> startChild(java.util.concurrent.Callable<T> call) { return null; }
                public static void awaitFirst() {}
            }
            """).compile("""
            package app;
            import dev.reknit.*;
            import dev.reknit.workflow.*;
            class Booking {
                @Workflow(failOn = IllegalStateException.class) static int book() { return hold(); }
                @Step(undo = "release") static int hold() { return 1; }
                static void release(boolean returned) {}
            }
            class Trip { @Workflow int run() { return Workflows.startChild(() -> Booking.book()).await(); } }
            class InFinally {
                @Workflow void run() {
                    var child = Workflows.startChild(Booking::book);
                    try { child.await(); } finally { toString(); }
                }
            }
            class Scaled { @Workflow void run() { Workflows.startChild(() -> Booking.book() * 100); } }
            class Tested { @Workflow void run() { Workflows.startChild(() -> Booking.book() > 5 ? 1 : 0); } }
            class Followed { @Workflow void run() { Workflows.startChild(() -> { Booking.book(); return toString(); }); } }
            class Chosen {
                @Workflow void run(boolean first) { Workflows.startChild(() -> first ? Booking.book() : Booking.book()); }
            }
            class InMonitor { @Workflow void run() { synchronized (this) { Workflows.awaitFirst(); } } }
            """).weave();

    @Test
    void stepsOfAChild_areNotThoseOfItsParent() {
        assertThat(problems("Trip")).isEmpty();
    }

    @Test
    void waitThatKeepsItsThread_isReported() {
        assertThat(problems("InFinally")).singleElement().asString().contains("keeps its thread during ChildRun.await");
        assertThat(problems("InMonitor"))
                .singleElement()
                .asString()
                .contains("keeps its thread during Workflows.awaitFirst");
    }

    @Test
    void lambdaThatOutlivesItsCall_isRejected() {
        for (String each : List.of("Scaled", "Tested", "Followed")) {
            assertThat(problems(each)).singleElement().asString().contains("goes on after its call");
        }
        assertThat(problems("Chosen")).isEmpty();
    }

    private static List<String> problems(String type) {
        return BUILD.report("app/" + type).problems().stream()
                .map(each -> each.line())
                .toList();
    }
}
