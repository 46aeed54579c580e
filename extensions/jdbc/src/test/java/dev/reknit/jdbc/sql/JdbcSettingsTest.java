package dev.reknit.jdbc.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.time.SystemTime;
import org.junit.jupiter.api.Test;

class JdbcSettingsTest {
    @Test
    void propertyOfTheStarter_isAccepted_unlikeAMisspelledOne() {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        environment.configuration().set("reknit.jdbc.atomic", "true");
        assertThat(JdbcSettings.of(environment, null).createsTables()).isTrue();

        environment.configuration().set("reknit.jdbc.createTable", "off");

        assertThatThrownBy(() -> JdbcSettings.of(environment, null))
                .hasMessageContaining("Write reknit.jdbc.createTables");
    }
}
