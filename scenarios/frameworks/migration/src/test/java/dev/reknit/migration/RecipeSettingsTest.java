package dev.reknit.migration;

import static dev.reknit.migration.Project.RESILIENCE4J;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Spring reads only the first resource of a name, so a new settings file would hide that of a dependency. */
@Tag("integration")
class RecipeSettingsTest {
    @Test
    void webApplicationWithCloudBulkheads_getsNoSettingsFileOfSpring() {
        Project project = new Project()
                .text("", "build.gradle", "")
                .classPath(
                        "org.springframework.web.servlet.DispatcherServlet",
                        "org.springframework.cloud.circuitbreaker.resilience4j.Resilience4JConfigBuilder",
                        "io.github.resilience4j.bulkhead.Bulkhead")
                .java("", "main", Example.header(RESILIENCE4J) + """
                        @org.springframework.boot.autoconfigure.SpringBootApplication
                        class Shop { @CircuitBreaker(name = "a") void m() {} }
                        """);

        assertThat(project.migrate(RESILIENCE4J).keySet())
                .isNotEmpty()
                .noneMatch(each -> each.endsWith("application.properties"));
    }
}
