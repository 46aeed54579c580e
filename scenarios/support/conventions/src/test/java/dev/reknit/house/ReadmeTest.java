package dev.reknit.house;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The README's Maven project is the one that the plugin's tests build and run. The agent's tests run its first example. */
class ReadmeTest {
    private static final Pattern BLOCK = Pattern.compile("```(?:xml|java)\\n(.*?)```", Pattern.DOTALL);
    private static final String PROJECT = "scenarios/weaving/maven/src/it/readme/";

    @Test
    void examples_areBuiltAndRun() throws IOException {
        List<String> examples = BLOCK.matcher(read("README.md"))
                .results()
                .map(each -> each.group(1))
                .toList();
        assertThat(examples).hasSize(3);
        assertThat(examples.get(1)).isEqualTo(read(PROJECT + "src/main/java/Visits.java"));
        assertThat(examples.get(2).replace("0.1.0-SNAPSHOT", "@project.version@"))
                .isEqualTo(read(PROJECT + "pom.xml"));
    }

    @Test
    void projectWithSpringBoot_isBuiltAndRun() throws IOException {
        List<String> examples = Pattern.compile("```(?:xml|yaml)\\n(.*?)```", Pattern.DOTALL)
                .matcher(read("docs/setup/spring-boot.md"))
                .results()
                .map(each -> each.group(1))
                .toList();
        for (String version : List.of("4.2.1", "3.5.16")) {
            String project = "scenarios/frameworks/starter/src/it/boot-" + version.substring(0, 3) + "/";
            assertThat(examples.get(0)
                            .replace("0.1.0-SNAPSHOT", "@project.version@")
                            .replace("4.2.1", version)
                            .replace("-webmvc", version.startsWith("3") ? "-web" : "-webmvc"))
                    .isEqualTo(read(project + "pom.xml"));
            assertThat(examples.get(1)).isEqualTo(read(project + "src/main/resources/application.yml"));
        }
    }

    private static String read(String file) throws IOException {
        return Files.readString(House.root().resolve(file));
    }
}
