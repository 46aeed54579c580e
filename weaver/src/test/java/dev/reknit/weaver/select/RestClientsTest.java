package dev.reknit.weaver.select;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import java.util.List;
import java.util.Objects;
import org.eclipse.microprofile.rest.client.inject.RegisterRestClient;
import org.junit.jupiter.api.Test;

/** The container generates the class of a MicroProfile REST client, so the policies of its interface are not woven. */
class RestClientsTest {
    @RegisterRestClient
    interface OnMethods {
        @Retry
        String price();

        @Retry
        String stock();
    }

    @RegisterRestClient
    @Timeout(100)
    interface OnType {
        String price();
    }

    @RegisterRestClient
    interface OnDefaultMethod {
        String price();

        @Retry
        default String retriedPrice() {
            return price();
        }
    }

    interface NoClient {
        @Retry
        String price();
    }

    @Test
    void policiesOnAbstractMethods_areReportedOnceWithTheRemedy() {
        for (Class<?> each : List.of(OnMethods.class, OnType.class)) {
            assertThat(problems(each)).singleElement().satisfies(warning -> {
                assertThat(warning.code()).isEqualTo(WeaveCode.REST_CLIENT_UNGUARDED);
                assertThat(warning.line()).contains(each.getSimpleName(), "Guard.client");
            });
        }
    }

    @Test
    void wovenDefaultMethodOrOtherInterface_isNotReported() {
        assertThat(problems(OnDefaultMethod.class)).isEmpty();
        assertThat(problems(NoClient.class)).isEmpty();
    }

    private static List<Problem> problems(Class<?> type) {
        ClassIndex index = ClassIndex.of(type.getClassLoader());
        byte[] classFile = Objects.requireNonNull(index.read(type.getName().replace('.', '/')));
        return Weaver.standard().weave(classFile, index).report().problems();
    }
}
