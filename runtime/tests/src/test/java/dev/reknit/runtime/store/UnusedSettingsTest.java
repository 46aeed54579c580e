package dev.reknit.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.testkit.RecordedEvents;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Settings for a store that the application does not open are reported, because its name may be misspelled. */
class UnusedSettingsTest {
    private final Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
    private final RecordedEvents events = new RecordedEvents();
    private final Stores stores = Stores.of(environment);

    @TempDir
    Path folder;

    @BeforeEach
    void configure() {
        environment.add(events);
        set("shop.folder", folder.resolve("shop"));
        set("shop.backup.to", folder.resolve("backups"));
    }

    private void set(String key, Path value) {
        environment.configuration().set("reknit.store." + key, value.toString());
    }

    @Test
    void storeWithoutSettings_reportsThoseOfAnotherAtOnce() {
        assertThat(stores.shared("default", null)).isNull(); // The first step of opening, which creates no folder.

        assertThat(events.valuesOf(StoreCode.STORE_SETTINGS_UNUSED))
                .containsEntry("settings", "reknit.store.shop.backup.to, reknit.store.shop.folder")
                .containsEntry("stores", "default");
        stores.close();
        assertThat(events.withCode(StoreCode.STORE_SETTINGS_UNUSED)).hasSize(1);
    }

    @Test
    void misspeltName_isReportedAtTheEnd() {
        set("shops.folder", folder.resolve("shops"));

        stores.named("shop");
        assertThat(events.withCode(StoreCode.STORE_SETTINGS_UNUSED)).isEmpty();
        stores.close();

        assertThat(events.valuesOf(StoreCode.STORE_SETTINGS_UNUSED))
                .containsEntry("settings", "reknit.store.shops.folder");
    }

    @Test
    void storesThatOpenOneAfterTheOther_areNotReported() {
        set("default.folder", folder.resolve("default"));

        stores.named("default");
        stores.named("shop");
        stores.close();

        assertThat(events.withCode(StoreCode.STORE_SETTINGS_UNUSED)).isEmpty();
    }
}
