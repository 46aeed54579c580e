package dev.reknit.house;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.house.House.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The targets of all references in the documents exist. */
class DocumentsTest {
    private static final Pattern LINK = Pattern.compile("\\[[^]]*]\\(([^)#\\s]*)(?:#([^)]*))?\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");

    private static final Pattern CLASS = Pattern.compile("`((?:[a-z]+\\.)*[A-Z]\\w+)`");

    private final List<Source> pages = House.sources(".md");

    @Test
    void links_leadToFilesAndHeadings() {
        Map<Path, Set<String>> headings = new HashMap<>();
        pages.forEach(each -> headings.put(path(each), headings(each)));
        List<String> broken = new ArrayList<>();
        for (Source page : pages) {
            Matcher links = LINK.matcher(page.text());
            while (links.find()) {
                Path target = links.group(1).isEmpty()
                        ? path(page)
                        : path(page).resolveSibling(links.group(1)).normalize();
                String heading = links.group(2);
                boolean leads = links.group(1).contains(":")
                        || Files.exists(target)
                                && (heading == null
                                        || headings.getOrDefault(target, Set.of())
                                                .contains(heading));
                if (!leads) {
                    broken.add(page.path() + ": " + links.group());
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    /** The navigation of the site is generated from the index. */
    @Test
    void everyPage_isInTheIndex() throws IOException {
        String index = Files.readString(House.root().resolve("docs/README.md"));
        assertThat(pages)
                .map(Source::path)
                .filteredOn(each -> each.startsWith("docs/") && !each.equals("docs/README.md"))
                .filteredOn(each -> !index.contains("](" + each.substring("docs/".length()) + ")"))
                .isEmpty();
    }

    @Test
    void classesInTheArchitecture_exist() {
        String page = pages.stream()
                .filter(each -> each.path().matches("docs/(architecture\\.md|contribute/internals/.*)"))
                .map(Source::text)
                .collect(Collectors.joining("\n"));
        List<String> files = House.sources(".java").stream().map(Source::path).toList();
        List<String> named =
                CLASS.matcher(page).results().map(each -> each.group(1)).toList();
        assertThat(named)
                .hasSizeGreaterThan(30)
                .allSatisfy(each ->
                        assertThat(files).anyMatch(file -> file.endsWith("/" + each.replace('.', '/') + ".java")));
    }

    private static Path path(Source page) {
        return House.root().resolve(page.path());
    }

    /** Returns the headings in the form that links use. */
    private static Set<String> headings(Source page) {
        return HEADING.matcher(page.text())
                .results()
                .map(each -> each.group(1)
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1")
                        .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                        .replace(' ', '-'))
                .collect(Collectors.toSet());
    }
}
