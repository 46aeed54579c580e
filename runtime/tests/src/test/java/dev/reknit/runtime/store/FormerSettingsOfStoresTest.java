package dev.reknit.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.time.SystemTime;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A store does not open while one of its settings has a former name. */
class FormerSettingsOfStoresTest {
    private final Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({"giveUp=5, skipEntries", "backup.atEnd=on, backup.onShutdown", "encryption=variable:KEYS, env:"})
    void formerName_isRejectedBeforeAnythingIsCreated(String setting, String present) throws IOException {
        Path data = folder.resolve("data");
        environment.configuration().set("reknit.store.shop.folder", data.toString());
        Files.writeString(folder.resolve("reknit.properties"), "reknit.store.shop." + setting);

        try (Stores stores = Stores.of(environment);
                URLClassLoader loader =
                        new URLClassLoader(new URL[] {folder.toUri().toURL()})) {
            assertThatThrownBy(() -> stores.named("shop", loader)).hasMessageEndingWith(" by " + present);
            assertThatThrownBy(() -> stores.shared("shop", loader)).hasMessageEndingWith(" by " + present);
            assertThatThrownBy(() -> stores.replicated("shop", loader)).hasMessageEndingWith(" by " + present);
        }
        assertThat(data).doesNotExist();
    }
}
