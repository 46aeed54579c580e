package com.acme.kt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import kotlin.Unit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The forms in which Kotlin compiles suspend functions. */
class SuspendPlacesTest extends CoroutineFixture {
    private final Functions functions = new Functions();

    @ParameterizedTest
    @EnumSource
    void eachPlace_isGuardedOnce(SuspendPlace place) {
        Server server = new Server("fail");
        assertThat(after(0, start(next -> place.getCall().invoke(server, next))))
                .isSameAs(server.getBusy());
        assertThat(server.getAttempts()).isEqualTo(3);
        for (String last : List.of("tea", "tea at once")) {
            assertThat(after(0, start(next -> place.getCall().invoke(new Server("fail", last), next))))
                    .isEqualTo("tea");
        }
    }

    @Test
    void recursiveCall_isNotMistakenForAResumption() {
        Server server = new Server("fail");
        start(next -> functions.recursive(server, 1, next));
        assertThat(server.getAttempts()).isEqualTo(9);
    }

    @Test
    void valueClasses_arriveIntact() {
        assertThat(after(0, start(functions::valueClasses)))
                .hasToString("[Success(null), Success(Success(1)), Success(null), null, null,"
                        + " Failure(com.acme.kt.Busy: busy), 7]");
    }

    @Test
    void plainFallbacks_answerWithUnitAndPrimitives() {
        assertThat(after(0, start(next -> functions.unit(new Server("fail"), next))))
                .isEqualTo(Unit.INSTANCE);
        assertThat(after(0, start(next -> functions.length(new Server("fail"), next))))
                .isEqualTo(0);
    }

    @Test
    void nullableUnit_keepsItsNull() {
        assertThat(after(0, start(next -> functions.optional(null, next)))).isNull();
        assertThat(after(0, start(next -> functions.optional(() -> {}, next)))).isEqualTo(Unit.INSTANCE);
    }
}
