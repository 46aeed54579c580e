package dev.reknit.migration;

import static dev.reknit.migration.Project.RESILIENCE4J;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The settings that a recipe adds leave those of the application in force. */
@Tag("integration")
class RecipeSettingsTest {
    private static final String SETTINGS = "src/main/resources/application.properties";

    private final Project project = new Project()
            .text("", "build.gradle", "")
            .classPath(
                    "org.springframework.cloud.circuitbreaker.resilience4j.Resilience4JConfigBuilder",
                    "io.github.resilience4j.bulkhead.Bulkhead")
            .java("", "main", "@org.springframework.boot.autoconfigure.SpringBootApplication class Shop {}");

    @Test
    void bulkheadsThatYamlTurnsOff_stayOff() {
        project.text("", "src/main/resources/application.yml", """
                spring.cloud:
                  circuit-breaker.bulkhead.resilience4j:
                    enabled: false
                """);

        assertThat(project.migrate(RESILIENCE4J)).doesNotContainKey(SETTINGS);
    }

    @Test
    void newFile_doesNotHideThatOfALibrary() {
        Map<String, String> changed = project.java("client", "main", "class Client {}")
                .text("client", SETTINGS, "client.name = shop")
                .migrate(RESILIENCE4J);

        assertThat(changed).doesNotContainKey(SETTINGS);
        assertThat(changed.get("src/main/resources/config/application.properties"))
                .contains("spring.cloud.circuitbreaker.bulkhead.resilience4j.enabled = true");
    }
}
