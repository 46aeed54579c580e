package dev.reknit.scenarios.aspectj;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.scenarios.Script;
import dev.reknit.scenarios.durable.Account;
import dev.reknit.scenarios.methods.Kinds;
import dev.reknit.scenarios.methods.Monitors;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** The methods that the aspect cannot guard throw before their bodies. */
class RefusalsTest {
    private static final String MONITOR = " not possible by AspectJ: the monitor of a synchronized method would be held"
            + " while waiting for the next attempt, and not be held by attempts on other threads; use a synchronized"
            + " block in it, or Reknit's weaver";

    private static final String OUTLIVE =
            " not possible by AspectJ: durable objects need generated members, which aspects cannot"
                    + " add; use Reknit's weaver for their classes";

    @Test
    void classes_areWovenByAspectJ() {
        assertThat(Arrays.stream(Kinds.class.getDeclaredFields()))
                .anyMatch(each -> each.getName().startsWith("ajc$"));
    }

    @Test
    void unsupportedMethod_throwsWithTheReason() {
        Monitors monitors = new Monitors(Script.failing(0));
        assertThatThrownBy(monitors::attempts).hasMessageEndingWith("@Retry" + MONITOR);
        assertThatThrownBy(monitors::fallsBack).hasMessageEndingWith("@Fallback" + MONITOR);
        assertThatThrownBy(monitors::restored).hasMessageEndingWith("@Retry, @Checkpointed" + MONITOR);
        assertThatThrownBy(() -> Monitors.shared(Script.failing(0))).hasMessageEndingWith("@Retry" + MONITOR);

        Account account = new Account(1);
        assertThatThrownBy(account::reset).hasMessageEndingWith("@Checkpointed" + OUTLIVE);
        assertThatThrownBy(() -> account.deposit(1)).hasMessageEndingWith("@Checkpointed, @Journaled" + OUTLIVE);
    }
}
