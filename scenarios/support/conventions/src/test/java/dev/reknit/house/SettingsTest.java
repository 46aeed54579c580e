package dev.reknit.house;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The tables of settings list the actual settings, and the troubleshooting page quotes actual messages. */
class SettingsTest {
    private static final Pattern NAME = Pattern.compile("`([^`]+)`");
    private static final Pattern PARAMETER = Pattern.compile(
            "@Parameter(?:\\(([^)]*)\\))?(?:\\s*@SuppressWarnings[^\\n]*)?\\s*private (?:@Nullable )?[\\w<>]+ (\\w+)");
    private static final Pattern VALUE = Pattern.compile("(?:property|defaultValue) = \"(reknit\\.\\w+|true|false)\"");
    private static final Pattern JOINED = Pattern.compile("\"\\s*\\+\\s*\"");
    private static final Pattern OPTIONS = Pattern.compile("ALLOWED = \"([^\"]+)\"");

    @Test
    void pluginParameters_matchTheirTable() throws IOException {
        Map<String, Set<String>> parameters = new TreeMap<>();
        for (String mojo : List.of("AbstractWeaveMojo", "WeaveMojo", "WeaveTestsMojo")) {
            PARAMETER
                    .matcher(text("maven-plugin/src/main/java/dev/reknit/maven/" + mojo + ".java"))
                    .results()
                    .filter(each -> each.group(1) == null || !each.group(1).contains("readonly"))
                    .forEach(each -> parameters
                            .computeIfAbsent(each.group(2), unknown -> new HashSet<>())
                            .addAll(values(each.group(1))));
        }
        Map<String, Set<String>> told = new TreeMap<>();
        for (String row : rows("docs/reference/maven-plugin.md", "| parameter | property | default |")) {
            String[] cells = row.split("\\|");
            names(cells[0]).forEach(each -> told.put(each, new HashSet<>(names(cells[1] + cells[2]))));
        }
        told.get("reportDirectory").remove("target/reknit");
        assertThat(told).isEqualTo(parameters);
    }

    private static List<String> values(String attributes) {
        return attributes == null
                ? List.of()
                : VALUE.matcher(attributes).results().map(each -> each.group(1)).toList();
    }

    @Test
    void agentOptions_matchTheirTable() throws IOException {
        MatchResult options = OPTIONS.matcher(text("agent/src/main/java/dev/reknit/agent/Options.java"))
                .results()
                .findFirst()
                .orElseThrow();
        assertThat(firstCells("docs/setup/agent.md", "| key | value |"))
                .containsExactlyInAnyOrder(options.group(1).split(", "));
    }

    @Test
    void troubleshootingMessages_existInTheCode() throws IOException {
        String texts = House.sources(".java").stream()
                .filter(each -> each.path().contains("/src/main/"))
                .map(each -> JOINED.matcher(each.text()).replaceAll(""))
                .collect(Collectors.joining());
        List<String> cells = firstCells("docs/operate/troubleshooting.md", "| message | cause and fix |");
        cells.addAll(firstCells("docs/operate/troubleshooting.md", "| error | cause and fix |"));
        List<String> messages = cells.stream()
                .filter(each -> each.contains(" ") && !each.startsWith("Sharing is only")) // the JVM's
                .toList();
        assertThat(messages).hasSizeGreaterThan(5).allSatisfy(message -> {
            String longest = Stream.of(message.split("\"?…\"?"))
                    .max((one, other) -> one.length() - other.length())
                    .orElseThrow();
            assertThat(texts.contains(longest)).as(message).isTrue();
        });
    }

    private static List<String> firstCells(String page, String header) throws IOException {
        List<String> names = new ArrayList<>();
        for (String each : rows(page, header)) {
            names.addAll(names(each.split("\\|")[0]));
        }
        return names;
    }

    private static List<String> names(String cell) {
        return NAME.matcher(cell).results().map(each -> each.group(1)).toList();
    }

    /** The rows of the table that begins with a header. */
    private static List<String> rows(String page, String header) throws IOException {
        List<String> lines = text(page).lines().toList();
        int begin = 0;
        while (!lines.get(begin).startsWith(header)) {
            begin++;
        }
        return lines.subList(begin + 2, lines.size()).stream()
                .takeWhile(each -> each.startsWith("|"))
                .map(each -> each.substring(1))
                .toList();
    }

    private static String text(String path) throws IOException {
        return Files.readString(House.root().resolve(path));
    }
}
