package dev.reknit.house;

import dev.reknit.api.SupportedTypes;
import dev.reknit.api.SupportedTypes.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the types of Reknit that code uses, and their tiers in {@code api/types.txt}. */
final class ApiBoundary {
    static final SupportedTypes TYPES = read();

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

    /** Returns whether source code outside Reknit may name the type. */
    static boolean isDocumented(String type) {
        return TYPES.tierOf(type) == Tier.API || TYPES.tierOf(type) == Tier.SPI;
    }

    /** Returns whether woven code may name the type. */
    static boolean isListed(String type) {
        return TYPES.tierOf(type) != Tier.INTERNAL;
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
