package dev.reknit.workflow.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BlockNoticeTest {
    @ParameterizedTest
    @ValueSource(strings = {"a';date;'", "a\"b", "a\\b", "a\nb"})
    void keyThatALogEscapes_isNotPartOfTheCommand(String key) {
        assertThat(BlockNotice.loggable(key)).isEqualTo("KEY");
    }
}
