package dev.reknit.weaver.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.weaver.select.PolicyAnnotation;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * By default, a policy's list of handled failures covers every runtime exception, and its list of exclusions is empty.
 */
class FailureListsTest {
    private static final Map<PolicyAnnotation, List<String>> LISTS = Map.of(
            PolicyAnnotation.FALLBACK, List.of("applyOn", "skipOn"),
            PolicyAnnotation.RETRY, List.of("retryOn", "abortOn"),
            PolicyAnnotation.CIRCUIT_BREAKER, List.of("failOn", "skipOn"),
            PolicyAnnotation.REDUNDANT, List.of("failOn", "skipOn"),
            PolicyAnnotation.CHECKPOINTED, List.of("restoreOn", "skipOn"));

    /** The rules consider only explicitly written attributes. */
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {
                "LEADER_ONLY",
                "LOCKED",
                "BACKED_UP",
                "ATOMIC",
                "RATE_LIMIT",
                "TIMEOUT",
                "BULKHEAD",
                "HEDGE",
                "CLASSIFY",
                "IDEMPOTENT",
                "JOURNALED",
                "STEP",
                "WORKFLOW"
            })
    void defaults_causeNoProblem(PolicyAnnotation guard) throws NoSuchMethodException {
        List<String> lists = LISTS.get(guard);
        for (Class<?> each : failures(guard, lists.get(0))) {
            assertThat(each).isAssignableFrom(RuntimeException.class);
        }
        assertThat(failures(guard, lists.get(0))).isNotEmpty();
        assertThat(failures(guard, lists.get(1))).isEmpty();
    }

    private static Class<?>[] failures(PolicyAnnotation guard, String list) throws NoSuchMethodException {
        return (Class<?>[]) guard.annotation().getMethod(list).getDefaultValue();
    }
}
