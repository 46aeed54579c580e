package dev.reknit.house;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Surefire ignores a pattern without a match, so a renamed class would leave the gate unnoticed. */
class GateListTest {
    private static final int MAX_CLASSES = 45;

    @Test
    void listedClasses_exist_andAreFew() throws IOException {
        List<String> sources = Files.readAllLines(House.root().resolve(".ci/gate.txt")).stream()
                .filter(each -> !each.isEmpty() && !each.startsWith("#"))
                .map(each -> each.replaceFirst(" +", "/src/test/java/") + ".java")
                .toList();

        assertThat(sources)
                .hasSizeBetween(1, MAX_CLASSES)
                .doesNotHaveDuplicates()
                .allSatisfy(each -> assertThat(House.root().resolve(each)).isRegularFile());
    }
}
