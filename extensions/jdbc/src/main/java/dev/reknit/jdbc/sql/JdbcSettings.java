package dev.reknit.jdbc.sql;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.Values;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The properties {@code reknit.jdbc.*}. */
public record JdbcSettings(boolean createsTables, int commitTimeoutMillis) {
    static final String PREFIX = "reknit.jdbc.";
    static final String CREATE = "createTables";
    private static final String TIMEOUT = "commitTimeout";

    /** Only the Spring Boot starter reads this property. */
    private static final String ATOMIC = "atomic";

    public static JdbcSettings of(Environment environment, @Nullable ClassLoader loader) {
        List<String> properties = List.of(CREATE, TIMEOUT, ATOMIC);
        environment.configuration().checkKeys("a database", PREFIX, properties, loader);
        Map<String, Setting> all = environment.configuration().named(PREFIX, properties, loader);
        Setting create = all.get(CREATE);
        Setting timeout = all.get(TIMEOUT);
        return new JdbcSettings(create == null || Values.flag(create), (int)
                Durations.millis(PREFIX + TIMEOUT, timeout == null ? Durations.MAX_WAIT : Values.duration(timeout)));
    }
}
