package dev.reknit.house;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The bill of materials that applications import. */
class BomTest {
    private static final Pattern PARENT = Pattern.compile("<parent>.*?</parent>", Pattern.DOTALL);
    private static final Pattern ARTIFACT = Pattern.compile("<artifactId>(.*?)</artifactId>");
    private static final Pattern VERSION = Pattern.compile("<revision>(.*?)</revision>");
    private static final List<String> NOT_PUBLISHED =
            List.of("api/", "runtime/tests/", "scenarios/", "samples/", "benchmarks/");

    private static String pom(String path) {
        return House.sources("pom.xml").stream()
                .filter(each -> each.path().equals(path))
                .findFirst()
                .orElseThrow()
                .text();
    }

    private static String first(Pattern pattern, String text) {
        Matcher matcher = pattern.matcher(text);
        assertThat(matcher.find()).isTrue();
        return matcher.group(1);
    }

    @Test
    void allPublishedArtifacts_areListed() {
        List<String> published = House.sources("pom.xml").stream()
                .filter(each -> each.name().equals("pom.xml"))
                .filter(each -> NOT_PUBLISHED.stream().noneMatch(each.path()::startsWith))
                .filter(each -> !each.path().contains("/src/"))
                .filter(each -> !each.text().contains("<packaging>pom</packaging>")
                        || each.path().startsWith("distribution/"))
                .map(each -> first(ARTIFACT, PARENT.matcher(each.text()).replaceFirst("")))
                .toList();
        String managed = pom("bom/pom.xml").replaceAll("(?s)^.*<dependencyManagement>|<build>.*", "");
        Stream<String> inIt = ARTIFACT.matcher(managed).results().map(each -> each.group(1));

        assertThat(inIt.distinct()).containsExactlyInAnyOrderElementsOf(published);
    }

    @Test
    void version_matchesTheOtherModules() {
        assertThat(first(VERSION, pom("bom/pom.xml"))).isEqualTo(first(VERSION, pom("pom.xml")));
    }
}
