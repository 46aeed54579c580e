package dev.reknit.runtime.config;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Retry;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The former name of a setting is rejected with the new one, whatever its source. */
class FormerSettingsTest {
    private static final List<String> PROPERTIES = List.of("folder", "encryption", "timeout");

    @TempDir
    Path folder;

    static class Mirror {
        @Retry
        void fetch() {}
    }

    @ParameterizedTest
    @CsvSource({
        "reknit.store.shop.patience, 5s, replace patience by timeout",
        "reknit.store.shop.leaderTimeout, 5s, replace leaderTimeout by electionTimeout",
        "reknit.store.shop.giveUp, 5, replace giveUp by skipEntries",
        "reknit.store.shop.ship.patience, 5s, replace ship.patience by ship.timeout",
        "reknit.store.shop.backup.atEnd, on, replace backup.atEnd by backup.onShutdown",
        "reknit.store.shop.encryption, variable:KEYS, replace variable: by env:",
        "reknit.store.shop.secret, variable:SECRET, replace variable: by env:",
        "reknit.store.shop.secondarySecret, variable:SECRET, replace variable: by env:",
        "reknit/threads/most, 5, -Dreknit/threads/max"
    })
    void formerName_isRejectedInEverySource(String key, String value, String remedy) throws IOException {
        assertRejected(() -> new World(folder).configuration.set(key, value), "set by the program", remedy);

        World withProperty = new World(folder);
        withProperty.properties.setProperty(key, value);
        assertRejected(
                () -> withProperty.configuration.checkKeys("store shop", "reknit.store.shop.", PROPERTIES, null),
                "system property",
                remedy);

        World withVariable = new World(folder);
        String variable = key.replaceAll("\\W", "_").toUpperCase(Locale.ROOT);
        withVariable.environment.put(variable, value);
        assertRejected(
                () -> withVariable.configuration.checkKeys("store shop", "reknit.store.shop.", PROPERTIES, null),
                variable,
                remedy);

        Path classes = Files.createDirectory(folder.resolve("classes"));
        Files.writeString(classes.resolve("reknit.properties"), key + "=" + value);
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {classes.toUri().toURL()}, null)) {
            assertRejected(
                    () -> new World(folder)
                            .configuration.checkKeys("store shop", "reknit.store.shop.", PROPERTIES, loader),
                    ":1",
                    remedy);
        }

        World withFile = new World(folder);
        withFile.write(key + "=" + value);
        assertRejected(
                () -> withFile.configuration.checkKeys("store shop", "reknit.store.shop.", PROPERTIES, null),
                withFile.file + ":1",
                remedy);
    }

    @Test
    void formerLimitOfThreads_isRejectedWithoutAStore() {
        World world = new World(folder);
        world.properties.setProperty("reknit/threads/most", "5");

        assertRejected(() -> world.retry(Mirror.class, "fetch"), "system property", "-Dreknit/threads/max");
    }

    @Test
    void presentNames_andAStoreWithAFormerName_areAccepted() {
        World world = new World(folder);
        world.configuration.set("reknit.store.patience.timeout", "5s");
        world.configuration.set("reknit.store.patience.encryption", "env:KEYS");
        world.configuration.set("reknit.store.patience.folder", "variable:data");

        assertThatNoException()
                .isThrownBy(() ->
                        world.configuration.checkKeys("store patience", "reknit.store.patience.", PROPERTIES, null));
    }

    private static void assertRejected(ThrowingCallable use, String origin, String remedy) {
        assertThatThrownBy(use).isInstanceOf(SettingException.class).hasMessageContainingAll(origin, remedy);
    }
}
