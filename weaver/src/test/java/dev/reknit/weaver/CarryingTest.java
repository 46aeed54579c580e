package dev.reknit.weaver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.Carrying;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.report.ClassReport;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Policies on a composed annotation, or on an implemented interface. */
class CarryingTest {
    private static final ClassIndex INDEX = ClassIndex.of(CarryingTest.class.getClassLoader());

    private static Object make(Class<?> type) throws ReflectiveOperationException {
        WovenLoader loader = new WovenLoader(Weaver.standard(), Carrying.class);
        return loader.loadClass(type.getName()).getConstructor().newInstance();
    }

    private static Object call(Object on, String method) throws ReflectiveOperationException {
        return on.getClass().getMethod(method).invoke(on);
    }

    private static ClassReport report(Class<?> type) throws IOException {
        byte[] classFile = RefusalsTest.classFile(type);
        assertThat(Weaver.standard().mayConcern(classFile, INDEX::passesOnAnnotations))
                .as("may concern")
                .isTrue();
        return Weaver.standard().weave(classFile, INDEX).report();
    }

    private static List<Problem> errors(Class<?> type) throws IOException {
        return report(type).problems().stream()
                .filter(each -> each.severity() == Problem.Severity.ERROR)
                .toList();
    }

    private static List<String> values(String method) throws IOException {
        return report(Carrying.Bearing.class).guards().stream()
                .filter(each -> each.member().equals(method + "()"))
                .flatMap(each -> each.plan().stream())
                .flatMap(policy -> policy.attributes().stream()
                        .filter(each -> !each.isDefault() && !each.name().equals("jitter"))
                        .map(each -> policy.name() + "." + each.name() + "=" + each.value()))
                .toList();
    }

    @Test
    void annotationWithoutRuntimeRetention_takesEffect() throws ReflectiveOperationException {
        assertThat(call(make(Carrying.Bearing.class), "plain")).isEqualTo("plain");
    }

    @ParameterizedTest
    @CsvSource({
        "plain, Retry.maxRetries=1",
        "tuned, Retry.maxRetries=2 Timeout.value=250",
        "tunedHere, Retry.maxRetries=9 Timeout.value=1",
        "ambiguous, Retry.delay=5",
        "aliased, Retry.maxRetries=7",
        "first, Retry.maxRetries=4"
    })
    void attributesOfTheComposedAnnotation_overrideThoseOfThePolicy(String method, String expected) throws IOException {
        assertThat(String.join(" ", values(method))).isEqualTo(expected);
    }

    @Test
    void interfaceRequiresWhatTheClassLacks_isAnError() throws Exception {
        assertThat(errors(Carrying.WithoutFallback.class))
                .singleElement()
                .satisfies(each ->
                        assertThat(each.line()).contains("@Fallback.fallbackMethod = \"instead\": there is no"));
        assertThatThrownBy(() -> call(make(Carrying.WithoutFallback.class), "ask"))
                .cause()
                .hasMessageContaining("was not called");
    }

    @Test
    void lambdaOfAnAnnotatedInterface_isGuarded() throws ReflectiveOperationException {
        Object making = make(Carrying.Making.class);
        assertThat(call(making, "byLambdaOfThis")).isEqualTo("fetched 2");
        AtomicInteger attempts = new AtomicInteger();
        Callable<String> body = () -> {
            if (attempts.incrementAndGet() == 1) {
                throw new IllegalStateException("once");
            }
            return "value";
        };
        assertThat(making.getClass().getMethod("byLambda", Callable.class).invoke(making, body))
                .isEqualTo("value");
    }

    @Test
    void methodReference_isAnError() throws IOException {
        assertThat(errors(Carrying.Making.class))
                .extracting(Problem::line)
                .containsExactly(
                        "com.acme.Carrying$Making: @Retry: cannot be applied: com.acme.Carrying$Fetch asks for it, but is"
                                + " implemented by a reference to call, which others may call as well; write a lambda that calls it");
    }
}
