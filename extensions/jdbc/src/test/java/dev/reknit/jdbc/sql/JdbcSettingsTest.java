package dev.reknit.jdbc.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.ConfigurationEvent;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.testkit.RecordedEvents;
import org.junit.jupiter.api.Test;

class JdbcSettingsTest {
    @Test
    void propertyOfTheStarter_isNotReportedAsUnknown_unlikeAMisspelledOne() {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        RecordedEvents events = new RecordedEvents();
        environment.add(events);
        environment.configuration().set("reknit.jdbc.atomic", "true");
        environment.configuration().set("reknit.jdbc.createTable", "off");

        JdbcSettings.of(environment, null);

        assertThat(events.only(ConfigurationEvent.Unmatched.class).reason()).startsWith("reknit.jdbc.createTable ");
    }
}
