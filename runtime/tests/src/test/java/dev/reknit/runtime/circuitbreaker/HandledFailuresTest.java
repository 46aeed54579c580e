package dev.reknit.runtime.circuitbreaker;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.CircuitBreaker;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.PolicySettings;
import dev.reknit.testkit.ReknitTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.NoSuchElementException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A loop that handles rare failures does not open its breaker, also if it began with a window of successes. */
@ReknitTest
class HandledFailuresTest {
    private static final int PAGES = 20;
    private static final int PICTURES = 5;

    private int requests;

    /** No two failures are within four requests. A page returns, or throws an exception that counts as a success. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everySeventhInnerCallFails_breakerStaysClosed(boolean pageThrows) {
        PolicySettings<CircuitBreaker> breaker = policy(CircuitBreaker.class)
                .with(CircuitBreaker::name, "gallery")
                .with(CircuitBreaker::requestVolumeThreshold, 4)
                .with(CircuitBreaker::skipOn, NoSuchElementException.class);
        Guard page = Guard.of("page", breaker);
        Guard fetch = Guard.of("fetch", breaker);

        for (int i = 0; i < PAGES; i++) {
            Throwable unused = catchThrowable(() -> page.call(() -> {
                for (int picture = 0; picture < PICTURES; picture++) {
                    Throwable unusedFailure = catchThrowable(() -> fetch.call(this::request));
                }
                if (pageThrows) {
                    throw new NoSuchElementException();
                }
                return "page";
            }));
        }

        assertThat(requests).isEqualTo(PAGES * PICTURES);
    }

    private String request() {
        if (++requests % 7 == 0) {
            throw new UncheckedIOException(new IOException("down"));
        }
        return "picture";
    }
}
