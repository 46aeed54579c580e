package com.acme.publishers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Locale;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The cases that {@link PublisherMatrixTest} skips for classes that were loaded before the agent. */
@EnabledIfSystemProperty(named = "reknit.scenarios.way", matches = ".*-attach")
class LoadedPublishersTest {
    @ParameterizedTest
    @EnumSource
    void publishers_areRejectedByName(Guarded by) {
        String refusal =
                "not woven  " + Offers.class.getName() + "." + by.name().toLowerCase(Locale.ROOT);

        assertThat(System.getProperty("reknit.agent.attached")).contains(refusal + "Mono(", refusal + "Flux(");
    }
}
