package dev.reknit.runtime.circuitbreaker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.CircuitBreaker;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.config.Configuration;
import dev.reknit.runtime.event.Event.SettingsDiffer;
import dev.reknit.runtime.scenario.Mode;
import dev.reknit.runtime.scenario.Series;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A change of settings is reported if it leaves the methods of a named breaker in conflict, and only then. */
class SharedNameChangesTest {
    private final Series series = new Series(Mode.values()[0]);
    private final Configuration configuration = series.environment().configuration();
    private final List<Guard> guards = List.of(guard("one"), guard("two"), guard("three"));

    private static Guard guard(String id) {
        return Guard.of(id, Guard.policy(CircuitBreaker.class).with(CircuitBreaker::name, "backend"));
    }

    private static String key(String id, String attribute) {
        return SharedNameChangesTest.class.getName() + "/" + id + "/CircuitBreaker/" + attribute;
    }

    private List<SettingsDiffer> warnings() {
        return series.events().of(SettingsDiffer.class);
    }

    @BeforeEach
    void callAll() {
        guards.forEach(each -> each.call(() -> "done"));
    }

    @AfterEach
    void close() {
        series.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"one", "two", "three"})
    void changeForOneMethod_isReportedOnce(String id) {
        configuration.set(key(id, "delay"), "7");

        assertThat(warnings()).singleElement().satisfies(each -> {
            assertThat(each.name()).isEqualTo("backend");
            assertThat(each.site().member()).isEqualTo(id);
            assertThat(each.other().member()).isNotEqualTo(id);
        });
    }

    @Test
    void changeForAllButOne_isReportedOnce_andItsRepairIsNot() {
        configuration.set(Map.of("CircuitBreaker/delay", "7", key("two", "delay"), "8"));
        assertThat(warnings()).hasSize(1);

        configuration.set(key("two", "delay"), "7");
        assertThat(warnings()).hasSize(1);
    }

    @Test
    void sameChangeByTheKeyOfEachMethod_isNoConflict() {
        configuration.set(Map.of(key("one", "delay"), "7", key("two", "delay"), "7", key("three", "delay"), "7"));

        assertThat(warnings()).isEmpty();
    }

    @Test
    void methodsWhoseChangeWasRejected_areStillCompared() {
        configuration.set(
                Map.of(key("one", "failureRatio"), "50", key("two", "failureRatio"), "50", key("three", "delay"), "7"));

        assertThat(warnings()).hasSize(1);
    }

    @Test
    void methodsThatHaveLeftTheBreaker_areNotCompared() {
        configuration.set(key("one", "enabled"), "false");
        configuration.set(key("two", "name"), "other");
        configuration.set(key("three", "delay"), "7");

        assertThat(warnings()).isEmpty();
    }
}
