package dev.reknit.house;

import dev.reknit.api.SupportedTypes;
import dev.reknit.house.House.Source;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the types of Reknit that code uses, and their tiers in {@code api/types.txt}. */
final class ApiBoundary {
    private static final Pattern LIBRARY = Pattern.compile(
            "(annotations|testkit|(runtime|extensions)/[^/]+)/src/main/java\\d*/.*|weaver/.*/ReknitPlugin.java");

    static final SupportedTypes TYPES = read();
    static final List<Source> JAVA = House.sources(".java");

    /** The public types that javadoc would show without a tag, by qualified name. */
    static final Map<String, Source> EXPORTED = exportedTypes();

    private static final Pattern TYPE =
            Pattern.compile("dev/reknit/(?!samples/|scenarios/)(?:[a-z][a-z0-9]*/)*[A-Z][A-Za-z0-9]*");

    private ApiBoundary() {}

    private static SupportedTypes read() {
        try {
            return SupportedTypes.read(House.root().resolve("api/types.txt"));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static Map<String, Source> exportedTypes() {
        Map<String, String> descriptors = JAVA.stream()
                .filter(each -> each.name().equals("module-info.java"))
                .collect(Collectors.toMap(Source::directory, Source::text));
        return JAVA.stream()
                .filter(each ->
                        LIBRARY.matcher(each.path()).matches() && each.text().contains("\npublic "))
                .filter(each -> isInExportedPackage(each, descriptors))
                .collect(Collectors.toMap(ApiBoundary::nameOf, each -> each));
    }

    /** A jar without a module descriptor exports all packages but those named {@code internal}. */
    private static boolean isInExportedPackage(Source type, Map<String, String> descriptors) {
        String descriptor = descriptors.get(type.path().replaceFirst("src/main/.*", "src/main/java/"));
        return descriptor == null
                ? !type.path().contains("/internal/")
                : descriptor.contains("exports " + nameOf(type).replaceFirst("\\.\\w+$", ";"));
    }

    private static String nameOf(Source type) {
        return type.path().replaceFirst(".*/(dev/reknit/.*)\\.java", "$1").replace('/', '.');
    }

    /** Returns whether source code outside Reknit may name the type. */
    static boolean isDocumented(String type) {
        return TYPES.lists(type);
    }

    /** Returns the types that a source file names in full, as in imports. */
    static Stream<String> usedBySource(String text) {
        return namedIn(text.replace('.', '/'));
    }

    /** Returns the types in the constant pools of the class files below a folder. */
    static Set<String> usedByClasses(Path folder) throws IOException {
        Set<String> used = new TreeSet<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path each :
                    files.filter(file -> file.toString().endsWith(".class")).toList()) {
                namedIn(Files.readString(each, StandardCharsets.ISO_8859_1)).forEach(used::add);
            }
        }
        return used;
    }

    private static Stream<String> namedIn(String text) {
        return TYPE.matcher(text).results().map(MatchResult::group);
    }
}
