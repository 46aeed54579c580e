package dev.reknit.workflow.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.workflow.internal.history.BlockedStep;
import dev.reknit.workflow.internal.values.Fingerprint;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BlockNoticeTest {
    @ParameterizedTest
    @ValueSource(strings = {"a';date;'", "a\"b", "a\\b", "a\nb"})
    void keyThatALogEscapes_isNotPartOfTheCommand(String key) {
        assertThat(BlockNotice.command("retry", "Shop.place", key)).isEqualTo("reknit runs PLACE retry Shop.place KEY");
    }

    @Test
    void valueOfACompletion_precedesTheEndOfTheOptions() {
        BlockedStep call = new BlockedStep(1, "charge", Fingerprint.of(new Object[0]), "java.lang.String");
        assertThat(BlockNotice.completion(call, BlockNotice.command("complete", "pay", "A", "charge")))
                .endsWith("PLACE complete pay A charge VALUE");
        assertThat(BlockNotice.completion(call, BlockNotice.command("complete", "pay", "-1", "charge")))
                .endsWith("PLACE complete VALUE -- pay -1 charge");
    }
}
