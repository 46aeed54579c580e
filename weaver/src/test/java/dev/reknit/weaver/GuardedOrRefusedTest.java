package dev.reknit.weaver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.Doubtful;
import dev.reknit.RateLimitException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.internal.SetupException;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.select.Configured;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An annotated method runs with its policies, or throws before its body. */
class GuardedOrRefusedTest {
    private static final ClassIndex INDEX = ClassIndex.of(GuardedOrRefusedTest.class.getClassLoader());
    private static final Weaver AGENT = Weaver.standard().withoutHints().with(Configured.UNKNOWN);

    @ParameterizedTest
    @ValueSource(strings = {"locked", "retried", "later", "restored", "answered"})
    void anotherMethodNamesAnAbsentType_callThrowsBeforeItsBody(String method) throws Throwable {
        Doubtful.Counting target = make(AGENT, Doubtful.NamesAbsent.class);

        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> call(target, method))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContainingAll(method, "cannot be set up", "Doubtful$Absent", "class path");
        }
        assertThat(target.calls).isZero();

        call(target, "plain");
        assertThat(target.calls).isEqualTo(1);
    }

    @Test
    void absentTypeInARunningProgram_isReportedAndTheMethodKeepsWorking() throws Throwable {
        SetupException.tolerateIn(Doubtful.NamesAbsentWhileRunning.class.getName());
        Doubtful.Counting target = make(AGENT.inRunningProgram(), Doubtful.NamesAbsentWhileRunning.class);
        List<Event> events = new ArrayList<>();
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        environment.add(events::add);

        Environment.Binding binding = environment.bind();
        try (binding) {
            call(target, "limited");
            call(target, "limited");
        }

        assertThat(target.calls).isEqualTo(2);
        assertThat(events).as("of the limit and the rollback").hasSize(2).hasOnlyElementsOfType(Event.PlanFailed.class);
    }

    @Test
    void invalidAnnotation_methodThrowsAndTheOthersWork() throws Throwable {
        Doubtful.Counting target = make(AGENT, Doubtful.Renamed.class);

        assertThatThrownBy(() -> call(target, "locked")).hasMessageContainingAll("was not called", "former");
        assertThat(target.calls).isZero();

        call(target, "other");
        assertThat(target.calls).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"direct", "retried"})
    void invalidPool_itsUsersThrowAndTheOthersWork(String method) throws Throwable {
        Doubtful.Counting target = make(AGENT, Doubtful.FaultyPool.class);

        assertThatThrownBy(() -> call(target, method)).hasMessageContainingAll("was not called", "former");
        assertThat(target.calls).isZero();

        call(target, "other");
        assertThat(target.calls).isEqualTo(1);
    }

    @Test
    void invalidAnnotationInARunningProgram_methodKeepsWorking() throws Throwable {
        Doubtful.Counting target = make(AGENT.inRunningProgram(), Doubtful.Renamed.class);

        call(target, "locked");

        assertThat(target.calls).isEqualTo(1);
    }

    @Test
    void loadedClassCannotHaveItsPolicy_isRewrittenToThrowOnlyBeforeTheProgramRuns() throws IOException {
        byte[] classFile = RefusalsTest.classFile(Doubtful.Exclusive.class);

        assertThat(AGENT.weaveLoadedEarly(classFile, INDEX).classFile())
                .asString()
                .contains("was not called");
        assertThat(AGENT.weaveLoaded(classFile, INDEX).classFile()).isNull();
    }

    @Test
    void invalidComposedAnnotation_isAnError() throws Throwable {
        assertThat(problems(Doubtful.Composed.class)).singleElement().asString().startsWith("ERROR");
        assertThatThrownBy(() -> call(make(AGENT, Doubtful.Composed.class), "limited"))
                .hasMessageContaining("was not called");
    }

    @Test
    void keyWithoutEquals_isAnError() throws IOException {
        assertThat(problems(Doubtful.Keys.class))
                .singleElement()
                .asString()
                .startsWith("ERROR")
                .contains("byIdentity", "has no equals method");
    }

    @Test
    void keyWithoutScopeUnderTheAgent_throwsUnlessASettingHasTheScope() throws Throwable {
        Doubtful.Counting target = make(AGENT, Doubtful.Unscoped.class);
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);

        Environment.Binding binding = environment.bind();
        try (binding) {
            assertThatThrownBy(() -> find(target, "ann")).hasMessageContaining("set scope = KEY");
            assertThat(target.calls).isZero();

            environment.configuration().set("RateLimit/scope", "KEY");
            find(target, "ann");
            find(target, "bob");
            assertThatThrownBy(() -> find(target, "ann")).isInstanceOf(RateLimitException.class);
        }
    }

    @Test
    void unitThatRescalesADefault_isAnError() throws IOException {
        assertThat(problems(Doubtful.Units.class))
                .satisfiesExactly(
                        first -> assertThat(first).startsWith("ERROR").contains("rescaled"),
                        second -> assertThat(second).startsWith("ERROR").contains("retried"));
    }

    @Test
    void classAnnotation_reportsTheInheritedMethods() throws IOException {
        assertThat(problems(Doubtful.Stock.class))
                .singleElement()
                .asString()
                .startsWith("ERROR")
                .contains("does not cover the inherited", "Client.fetch()");
        assertThat(problems(Doubtful.Prices.class))
                .singleElement()
                .asString()
                .startsWith("ERROR")
                .contains("does not cover the inherited", "Client.fetch()");
    }

    @ParameterizedTest
    @ValueSource(classes = {Doubtful.Orders.class, Doubtful.Remote.class, Doubtful.Empty.class, Doubtful.Names.class})
    void classAnnotationWithoutUncoveredMethods_isAccepted(Class<?> type) throws IOException {
        assertThat(problems(type)).isEmpty();
    }

    private static List<String> problems(Class<?> type) throws IOException {
        return AGENT.weave(RefusalsTest.classFile(type), INDEX).report().problems().stream()
                .map(each -> each.severity() + " " + each.line())
                .toList();
    }

    /** Creates an object of the woven class, whose loader lacks {@link Doubtful.Absent}. */
    private static Doubtful.Counting make(Weaver weaver, Class<?> type) throws Throwable {
        ClassLoader loader = new WovenLoader(weaver, type) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.equals(Doubtful.Absent.class.getName())) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }
        };
        return (Doubtful.Counting)
                loader.loadClass(type.getName()).getConstructor().newInstance();
    }

    private static void call(Object target, String name) throws Throwable {
        try {
            target.getClass().getMethod(name).invoke(target);
        } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
        }
    }

    private static void find(Object target, String user) throws Throwable {
        MethodHandles.publicLookup()
                .findVirtual(target.getClass(), "find", MethodType.methodType(void.class, String.class))
                .invoke(target, user);
    }
}
