package dev.reknit.runtime.internal;

import java.io.File;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Parses every path and URL that a user supplies: settings, annotation attributes, options and API arguments. The rules
 * are in {@code docs/reference/configuration.md}. Methods read the file system but never change it, and throw {@link
 * LocationException} for a value that they reject.
 */
public final class Locations {
    private static final Path WORKING_DIRECTORY = Path.of("");

    private Locations() {}

    /** Parses a value that may be a path or a URL. */
    public static Location parse(String value) {
        return parser(WORKING_DIRECTORY).parse(value);
    }

    /** Parses a value that must name a local file or folder. */
    public static Path path(String value) {
        return parser(WORKING_DIRECTORY).path(value);
    }

    /** Parses a path, and resolves it against a folder other than the working directory. */
    public static Path path(Path base, String value) {
        return base.resolve(parser(base).path(value));
    }

    /**
     * Validates a path that was passed to the API, because it may have been created from a URL or an unresolved
     * setting. A path that merely looks mistyped is returned unchanged, because programs also generate file names.
     */
    public static Path path(Path argument) {
        boolean isSuspect =
                argument.getFileSystem().equals(FileSystems.getDefault()) && LocationParser.isSuspectArgument(argument);
        return isSuspect ? path(argument.toString()) : argument;
    }

    /**
     * Parses {@code file:<path>} in a setting that also accepts other forms. Returns null if the value has another
     * form.
     */
    public static @Nullable Path fileReference(String value) {
        return parser(WORKING_DIRECTORY).fileReference(value);
    }

    /** Parses the URL of a database. The result may contain a password. */
    public static String jdbcUrl(String value) {
        if (!value.isBlank()
                && parse(value) instanceof Location.Remote url
                && url.scheme().equals("jdbc")) {
            return url.text();
        }
        throw new LocationException(
                value, "allowed: a url that begins with jdbc:, such as jdbc:postgresql://localhost/shop");
    }

    /** Splits a comma-separated list, which may be quoted or bracketed as a whole, into values to be parsed. */
    public static List<String> split(String list) {
        String plain = LocationParser.unquoted(list).replaceFirst("^\\[([^\\]]*)]$", "$1");
        return Stream.of(plain.split(",", -1)).map(String::strip).toList();
    }

    /** Returns whether a value is a remote address or a placeholder on any machine, so that a build can reject it. */
    public static boolean isNeverAPath(String value) {
        String text = LocationParser.unquoted(value);
        return text.isEmpty() || text.contains("${") || text.contains("{{") || LocationParser.isRemote(text);
    }

    private static LocationParser parser(Path base) {
        return new LocationParser(base, System.getProperty("user.home", ""), File.separatorChar == '\\');
    }
}
