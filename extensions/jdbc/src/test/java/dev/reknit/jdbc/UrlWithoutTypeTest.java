package dev.reknit.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UrlWithoutTypeTest {
    @Test
    void urlWithoutType_opensNoFolder_unlessThatTypeIsSet(@TempDir Path folder) {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        environment.configuration().set("reknit.store.default.folder", folder.toString());
        environment.configuration().set("reknit.store.default.url", "jdbc:h2:mem:");
        try (Stores stores = Stores.of(environment)) {
            assertThatThrownBy(() -> stores.named("default"))
                    .hasMessageContainingAll("reknit.store.default.url", "reknit.store.default.type", "jdbc")
                    .hasMessageNotContaining("h2");
            assertThat(folder).isEmptyDirectory();

            environment.configuration().set("reknit.store.default.type", "folder");
            stores.named("default");
            assertThat(folder).isNotEmptyDirectory();
        }
    }
}
