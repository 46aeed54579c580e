package dev.reknit.weaver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.acme.Chains;
import java.lang.reflect.InvocationTargetException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * One annotation on a class guards one call, however many methods of the object take part in it. Each case names a
 * method of {@code Chains} and the number of attempts that one call makes.
 */
class OneFailureTest {
    private static Throwable failure(Object on, String method) {
        return catchThrowable(() -> {
            try {
                Object result = on.getClass().getMethod(method).invoke(on);
                if (result instanceof CompletionStage<?> stage) {
                    stage.toCompletableFuture().get(10, TimeUnit.SECONDS);
                }
            } catch (InvocationTargetException thrown) {
                throw thrown.getCause();
            }
        });
    }

    @ParameterizedTest
    @CsvSource({
        "load, 4",
        "place, 4",
        "wrapping, 4",
        "shared, 4",
        "recursive, 4",
        "other, 16",
        "loadLater, 4",
        "placeLater, 4",
        "loadElsewhere, 4",
        "elsewhere, 4",
        "overtaken, 4",
        "overtakenAndMapped, 4",
        "sharedLater, 4",
        "joined, 4"
    })
    void failureThatAnInnerCallGaveUpOn_isNotRetriedByTheOuter(String method, int expected) throws Exception {
        Object chains = new WovenLoader(Weaver.standard(), Chains.class)
                .loadClass(Chains.class.getName())
                .getConstructor()
                .newInstance();
        for (int call = 1; call <= 3; call++) {
            assertThat(failure(chains, method)).isNotNull();

            assertThat(chains.getClass().getField("runs").getInt(chains))
                    .as("after %s calls", call)
                    .isEqualTo(call * expected);
        }
    }
}
