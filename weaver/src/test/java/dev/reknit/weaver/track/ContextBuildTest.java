package dev.reknit.weaver.track;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The declarations of a tenant, and the scoped values that a workflow may read. */
class ContextBuildTest {
    private static final Build BUILD = Build.of("""
            package app;
            import dev.reknit.*;
            import java.util.*;

            class Scoped { @Tenant static final ScopedValue<String> ID = ScopedValue.newInstance(); }
            class Local { @Tenant static final ThreadLocal<String> ID = new ThreadLocal<>(); }
            class Initial { @Tenant static final ThreadLocal<String> ID = ThreadLocal.withInitial(() -> null); }
            class Main { @Tenant static final ScopedValue<String> ID = Values.USER; static void main() {} }
            class Alias { @Tenant static final ScopedValue<String> ID = Values.USER; }
            class Numeric { @Tenant static final ScopedValue<Long> ID = ScopedValue.newInstance(); }
            class Variable { @Tenant static ScopedValue<String> id = ScopedValue.newInstance(); }
            class OfObject { @Tenant final ThreadLocal<String> id = new ThreadLocal<>(); }

            class Values {
                static final ScopedValue<String> USER = ScopedValue.newInstance();
                @Ephemeral static final ScopedValue<String> REQUEST = ScopedValue.newInstance();
                static String user() { return USER.orElse("nobody"); }
            }
            class InBody { @Workflow String run() { return Values.USER.get(); } }
            class InStep { @Workflow void run() { bill(); } @Step void bill() { Values.user(); } }
            class InInnerStep { @Workflow void run() { outer(); } @Step void outer() { new InStep().bill(); } }
            class InUndo {
                @Workflow(failOn = {}) void run() { bill(); }
                @Step(undo = "refund") void bill() {}
                void refund(boolean returned) { Values.user(); }
            }
            class OfTenant { @Workflow String run() { return Scoped.ID.get(); } }
            class OfEphemeral { @Workflow String run() { return Values.REQUEST.orElse(""); } }
            class Binds {
                @Workflow void run(String user) { ScopedValue.where(Scoped.ID, user).where(Values.USER, user).run(this::bill); }
                @Step void bill() { Values.user(); }
            }
            """).weave();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Alias | declare the field in the class with the main method
            Numeric | declare it as a static final ScopedValue<String>
            Variable | declare it as a static final ScopedValue<String>
            OfObject | declare it as a static final ScopedValue<String>
            InBody | reads the scoped value USER, which a resumed run lacks
            InStep | reads the scoped value USER
            InInnerStep | reads the scoped value USER
            InUndo | reads the scoped value USER
            """)
    void valueThatWouldBeLost_failsTheBuild(String type, String text) {
        assertThat(problems(type))
                .singleElement()
                .asString()
                .startsWith("ERROR")
                .contains(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Scoped", "Local", "Initial", "Main", "OfTenant", "OfEphemeral", "Binds"})
    void correctProgram_raisesNoQuestion(String type) {
        assertThat(problems(type)).isEmpty();
    }

    private static List<String> problems(String type) {
        return BUILD.report("app/" + type).problems().stream()
                .map(each -> each.severity() + " " + each.line())
                .toList();
    }
}
