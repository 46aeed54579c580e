package dev.reknit.releases;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Compares {@code api/releases.txt} with every other place that lists or counts the releases. */
class MilestonesTest {
    private final List<Milestone> milestones = Milestone.all();

    MilestonesTest() throws IOException {}

    @Test
    void numbers_countFromOneWithoutAGap() {
        assertThat(milestones)
                .map(Milestone::number)
                .isEqualTo(IntStream.rangeClosed(1, milestones.size()).boxed().toList());
    }

    /** A release that adds no kind of data has no folder. */
    @Test
    void fixtures_belongToTheseReleases() throws Exception {
        assertThat(Release.frozen())
                .map(Release::toString)
                .isSubsetOf(milestones.stream().map(Milestone::commit).toList());
    }

    /** The first release predates the application of this module; {@code scenarios/faults/recovery} has its stores. */
    @Test
    void firstReleaseOfEachStoreFormat_hasAStore() {
        // The copy in the build folder would still have a deleted fixture.
        Path fixtures = Milestone.CHECKOUT.resolve("scenarios/foreign/stored-data/src/test/resources/releases");
        for (int i = 1; i < milestones.size(); i++) {
            if (milestones.get(i).storeFormat() != milestones.get(i - 1).storeFormat()) {
                assertThat(fixtures.resolve(milestones.get(i).commit()).resolve("store.zip"))
                        .exists();
            }
        }
    }

    @Test
    void tableOfTheManual_listsExactlyTheseReleases() throws IOException {
        String section =
                read("docs/reference/compatibility.md").replaceFirst("(?s).*\n## Releases\n(.*?)(\n## .*|$)", "$1");
        List<String> rowsWithoutDates = section.lines()
                .filter(each -> each.startsWith("|"))
                .skip(2)
                .map(each -> each.replaceFirst(" \\d{4}-\\d\\d-\\d\\d \\|", ""))
                .toList();

        assertThat(rowsWithoutDates)
                .as("the table under \"Releases\" in docs/reference/compatibility.md")
                .containsExactlyElementsOf(milestones.stream()
                        .map(each -> "| " + each.version() + " | " + each.commit() + " | " + each.storeFormat() + " |")
                        .toList());
    }

    @Test
    void defaultVersion_staysTheOneThatExistingBuildsName() throws IOException {
        assertThat(read("pom.xml").lines().map(String::strip)).contains("<revision>0.1.0-SNAPSHOT</revision>");
    }

    private static String read(String path) throws IOException {
        return Files.readString(Milestone.CHECKOUT.resolve(path));
    }
}
