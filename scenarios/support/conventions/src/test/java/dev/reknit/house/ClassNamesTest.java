package dev.reknit.house;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.house.House.Source;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every class of Reknit that main code or a resource names in a string exists. The compiler does not check these. */
class ClassNamesTest {
    /** A binary or internal name, also within a descriptor or the name of a service file. */
    private static final Pattern NAME =
            Pattern.compile("dev[./]reknit[./](?:[a-z][a-z0-9]*[./])*[A-Z][A-Za-z0-9]*(?:\\$[A-Z][A-Za-z0-9]*)*");

    private static final Pattern STRING = Pattern.compile("(?s)\"\"\".*?\"\"\"|'\\\\?.'|\"(?:[^\"\\\\\n]++|\\\\.)*+\"");
    private static final Pattern PREFIX = Pattern.compile("String (\\w+) =\\s+(\"L?dev[./]reknit[a-z./]*\");");
    private static final Pattern CONCATENATION = Pattern.compile("\"\\s*\\+\\s*\"");

    private static final List<Source> MAIN = House.sources(path -> path.contains("/src/main/")
            && !path.contains("/src/it/")
            && (path.contains("/META-INF/") || path.matches(".*\\.(java|xml|properties)")));

    /** The source of each top-level class, by internal name. */
    private static final Map<String, String> CLASSES = MAIN.stream()
            .filter(each -> each.path().matches(".*/dev/reknit/.*\\.java"))
            .collect(Collectors.toMap(
                    each -> each.path().replaceFirst(".*/(dev/reknit/.*)\\.java", "$1"), Source::text, String::concat));

    private static final String RECIPES = "/META-INF/rewrite/";

    /** The names of OpenRewrite recipes, and the type that one of them uses between two steps. */
    private static final List<String> NO_CLASSES = Stream.concat(
                    Stream.of("dev.reknit.Retryable"),
                    MAIN.stream()
                            .filter(each -> each.path().contains(RECIPES))
                            .flatMap(each -> matches(Pattern.compile("(?m)(?<=^name: ).*"), each.text())))
            .toList();

    /** A name in stored data, from which no class is loaded. */
    private static final String STORED_NAME = "dev.reknit.runtime.encoding.ConstructorValues";

    @Test
    void namedClasses_exist() {
        assertThat(MAIN.stream().flatMap(ClassNamesTest::missingIn)).isEmpty();
    }

    @Test
    void missingClasses_areFoundInEachNotation() {
        Source source = new Source(
                "Example.java",
                List.of(
                        "String a = \"dev/reknit/spring/Gone\", b = \"(Ldev/reknit/Retry;Ldev/reknit/Lost;)V\";",
                        "String c = \"dev.reknit.runtime.\"",
                        "        + \"Split\", d = \"dev.reknit.Retry$Nested\";",
                        "String STATE = \"dev/reknit/state/\"; String e = STATE + \"Prefixed\";"));

        assertThat(missingIn(source))
                .containsExactly(
                        "Example.java: dev/reknit/spring/Gone",
                        "Example.java: dev/reknit/Lost",
                        "Example.java: dev.reknit.runtime.Split",
                        "Example.java: dev.reknit.Retry$Nested",
                        "Example.java: dev/reknit/state/Prefixed");
    }

    private static Stream<String> missingIn(Source source) {
        Stream<String> strings = source.name().endsWith(".java")
                ? matches(STRING, withConstantsFolded(source.text()))
                : Stream.of(source.name(), source.text());
        return strings.flatMap(each -> matches(NAME, each))
                .filter(name -> !name.equals(STORED_NAME))
                .filter(name -> !exists(name) && !(source.path().contains(RECIPES) && NO_CLASSES.contains(name)))
                .map(name -> source.path() + ": " + name);
    }

    private static String withConstantsFolded(String code) {
        String folded = code;
        for (MatchResult prefix : PREFIX.matcher(code).results().toList()) {
            folded = folded.replaceAll("\\b" + prefix.group(1) + "(?=\\s*\\+)", prefix.group(2));
        }
        return CONCATENATION.matcher(folded).replaceAll("");
    }

    private static boolean exists(String name) {
        String[] outerAndNested = name.replace('.', '/').split("\\$", -1);
        String text = CLASSES.get(outerAndNested[0]);
        return text != null
                && Stream.of(outerAndNested)
                        .skip(1)
                        .allMatch(each -> Pattern.compile("\\b(class|interface|enum|record) " + each + "\\b")
                                .matcher(text)
                                .find());
    }

    private static Stream<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(MatchResult::group);
    }
}
