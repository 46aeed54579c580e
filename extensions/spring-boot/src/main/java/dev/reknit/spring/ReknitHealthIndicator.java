package dev.reknit.spring;

import java.util.List;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/** Presents the {@link HealthReport} to Spring Boot 4. */
record ReknitHealthIndicator(List<String> breakers) implements HealthIndicator {
    @Override
    public Health health() {
        HealthReport report = HealthReport.of(breakers);
        return (report.down() ? Health.down() : Health.up())
                .withDetails(report.details())
                .build();
    }
}
