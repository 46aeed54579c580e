package dev.reknit.runtime.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HttpTypesTest {
    @Test
    void packages_coverEveryReadableType() {
        assertThat(HttpMessages.typesWithStatus())
                .isNotEmpty()
                .allMatch(type -> HttpTypes.PACKAGES.stream().anyMatch(type::startsWith));
    }
}
