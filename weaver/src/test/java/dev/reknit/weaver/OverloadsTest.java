package dev.reknit.weaver;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Overloads;
import dev.reknit.weaver.model.ClassIndex;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The weaver and the runtime resolve the method that an annotation names, among overloads and through type variables.
 */
class OverloadsTest {
    static List<Arguments> calls() {
        return List.of(
                Arguments.of("tested", "tested"),
                Arguments.of("testedLater", "testedLater"),
                Arguments.of("accepted", "accepted"),
                Arguments.of("find", null),
                Arguments.of("search", Optional.empty()),
                Arguments.of("numbered", null),
                Arguments.of("generic", List.of()));
    }

    @Test
    void validReferences_areAccepted() throws IOException {
        assertThat(Weaver.standard()
                        .weave(
                                RefusalsTest.classFile(Overloads.class),
                                ClassIndex.of(getClass().getClassLoader()))
                        .report()
                        .problems())
                .filteredOn(each -> !each.message().startsWith("writes "))
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("calls")
    void namedMethod_resolvesToTheMatchingOverload(String name, Object expected) throws ReflectiveOperationException {
        Class<?> type = new WovenLoader(Weaver.standard(), Overloads.class).loadClass(Overloads.class.getName());
        Method method = Arrays.stream(type.getMethods())
                .filter(each -> each.getName().equals(name))
                .findFirst()
                .orElseThrow();

        Object result = method.invoke(type.getConstructor().newInstance(), new Object[method.getParameterCount()]);

        assertThat(
                        result instanceof CompletionStage<?> stage
                                ? stage.toCompletableFuture().join()
                                : result)
                .isEqualTo(expected);
    }
}
