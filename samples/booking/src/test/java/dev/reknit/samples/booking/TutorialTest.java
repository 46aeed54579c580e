package dev.reknit.samples.booking;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.samples.postgres.PostgresDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The tutorial shows the files of this sample, and its commands print what it says. */
@Tag("integration")
class TutorialTest {
    private static final Path DOCS = Path.of("..", "..", "docs");
    private static final String PACKAGE = "java/dev/reknit/samples/booking/";

    private final String page = read(DOCS.resolve("tutorial.md"));

    @Test
    void code_isThatOfTheSample() {
        assertThat(blocks(page, "java spring"))
                .containsExactly(
                        classOf("main", "Seat"),
                        classOf("main", "Payments"),
                        classOf("main", "Bookings"),
                        classOf("main", "BoxOffice"),
                        classOf("test", "BookingsTest"));
        assertThat(blocks(page, "yaml")).containsExactly(read(Path.of("src/main/resources/application.yml")));
    }

    @Test
    void dependencies_areThoseOfTheSample() {
        String guide = blocks(read(DOCS.resolve("setup/spring-boot.md")), "xml").get(0);
        String sample = read(Path.of("pom.xml"));

        assertThat(dependencies(guide + blocks(page, "xml").get(0)))
                .containsExactlyInAnyOrderElementsOf(dependencies(sample));
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void everyCommand_printsWhatThePageShows(@TempDir Path folder) throws Exception {
        try (PostgresDatabase database = new PostgresDatabase();
                Terminal terminal = new Terminal(folder)) {
            String text = page.replace("jdbc:postgresql://localhost/booking?user=booking", database.url());
            assertThat(terminal.follow(text)).isGreaterThan(40);
        }
    }

    private static List<String> blocks(String text, String language) {
        return Pattern.compile("(?ms)^```" + language + "\\n(.*?)^```$")
                .matcher(text)
                .results()
                .map(each -> each.group(1))
                .toList();
    }

    /** Returns a source file without its package and imports. */
    private static String classOf(String sources, String name) {
        return read(Path.of("src", sources, PACKAGE + name + ".java")).replaceFirst("(?s).*\nimport [^\n]*\n\n", "");
    }

    /** Returns the artifacts that the service needs at run time. */
    private static List<String> dependencies(String pom) {
        return Stream.of(pom.split("<dependency>"))
                .skip(1)
                .map(each -> each.substring(0, each.indexOf("</dependency>")))
                .filter(each -> !each.contains("<scope>"))
                .map(each -> each.replaceFirst("(?s).*?<groupId>(.*?)<.*?<artifactId>(.*?)<.*", "$1:$2"))
                .toList();
    }

    private static String read(Path file) {
        try {
            return String.join("\n", Files.readAllLines(file)) + "\n";
        } catch (IOException failure) {
            throw new AssertionError(failure);
        }
    }
}
