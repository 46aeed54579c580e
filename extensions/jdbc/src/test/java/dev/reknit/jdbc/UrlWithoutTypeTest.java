package dev.reknit.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.testkit.RecordedEvents;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UrlWithoutTypeTest {
    @Test
    void urlWithoutType_reportsThatTheStoreIsInAFolder(@TempDir Path folder) {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        RecordedEvents events = new RecordedEvents();
        environment.add(events);
        environment.configuration().set("reknit.store.default.folder", folder.toString());
        environment.configuration().set("reknit.store.default.url", "jdbc:h2:mem:");
        try (Stores stores = Stores.of(environment)) {
            stores.named("default");
        }
        assertThat(events.valuesOf(StoreCode.STORE_URL_IGNORED)).containsEntry("setting", "reknit.store.default.type");
    }
}
