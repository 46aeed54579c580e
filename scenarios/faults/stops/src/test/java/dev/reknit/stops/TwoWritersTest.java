package dev.reknit.stops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The stores that 0.1.0-M9 has damaged with a second writer during a shutdown. {@code removed} and {@code pruned} are
 * the results of the first two cases of {@link CloseTest}. In {@code forked}, both writers have changed the account
 * "a", and in {@code created} both have created it.
 */
@Tag("integration")
class TwoWritersTest {
    @TempDir
    Path folder;

    @BeforeEach
    void unpack() throws IOException {
        try (ZipInputStream zip = new ZipInputStream(getClass().getResourceAsStream("/two-writers.zip"))) {
            for (ZipEntry each = zip.getNextEntry(); each != null; each = zip.getNextEntry()) {
                Path file = folder.resolve(each.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"removed,GAP", "pruned,GAP", "forked,FORK", "created,FORK"})
    void verify_namesTheObject(String store, String finding) {
        assertThat(Application.command(1, "verify", folder.resolve(store).toString()))
                .containsPattern(finding + " +account \"a\": the commit at position");
    }

    @Test
    void stateThatRecoveryRejects_isNotShown() {
        Path store = folder.resolve("pruned");

        assertThat(Application.command(3, "show", store.toString(), "account", "a"))
                .doesNotContain("\"one\"");
        try (Application application = new Application("folder=" + store)) {
            assertThatThrownBy(() -> Account.get("a")).hasMessageContaining("the commit at position 311");
            assertThat(Account.get("b").lines()).containsExactly("one");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"forked", "created"})
    void forkedStore_opensAndVerifiesAfterACompaction(String name) {
        Path store = folder.resolve(name);
        Application.command(0, "copy", store.toString(), folder.resolve("copy").toString());
        try (Application application = new Application("folder=" + store)) {
            assertThat(Account.get("a").lines()).isNotEmpty();
            Account.get("a").add("correction");
            Checkpoints.compact(Stores.DEFAULT);
        }

        Application.verify(store);
    }
}
