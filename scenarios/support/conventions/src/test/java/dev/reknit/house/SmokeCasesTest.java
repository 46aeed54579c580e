package dev.reknit.house;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.house.House.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The integration tests of {@code mvn verify} are the listed ones, and the build runs them. */
class SmokeCasesTest {
    private static final Pattern TAG = Pattern.compile("(?m)^ *@Tag\\(\"smoke\"\\)");
    private static final Pattern TEST_CLASS = Pattern.compile("`(\\w+Test)`");
    private static final String SCENARIOS = "scenarios/weaving/suite";

    private static final List<Source> TAGGED = House.sources("Test.java").stream()
            .filter(each -> TAG.matcher(each.text()).find())
            .toList();

    @Test
    void taggedClasses_areThoseOfTheList() throws IOException {
        Stream<String> listed = Files.readString(House.root().resolve("docs/contribute/modules-and-tests.md"))
                .replaceAll("(?s)^.*### Smoke cases|\n### .*", "")
                .lines()
                .filter(each -> each.startsWith("| "))
                .map(each -> each.split("\\|", -1))
                .flatMap(cells -> TEST_CLASS
                        .matcher(cells[3])
                        .results()
                        .map(each -> cells[2].replace("`", "").strip() + " " + each.group(1) + ".java"));

        assertThat(listed)
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(TAGGED.stream()
                        .map(each -> module(each) + " " + each.name())
                        .toList());
    }

    /** Otherwise a tagged case would run in no tier. The Maven plugin runs the scenarios with its other tests. */
    @Test
    void modulesWithSmokeCases_runThem() {
        List<String> modules = TAGGED.stream().map(SmokeCasesTest::module).toList();

        assertThat(House.sources("pom.xml"))
                .filteredOn(pom -> pom.path().matches("scenarios/weaving/by-(?!maven-plugin).*")
                        || modules.stream()
                                .anyMatch(each ->
                                        !each.equals(SCENARIOS) && pom.path().equals(each + "/pom.xml")))
                .isNotEmpty()
                .filteredOn(pom -> !pom.text().contains("<smoke.phase>${verify.phase}</smoke.phase>"))
                .extracting(Source::path)
                .isEmpty();
    }

    private static String module(Source test) {
        return test.path().substring(0, test.path().indexOf("/src/"));
    }
}
