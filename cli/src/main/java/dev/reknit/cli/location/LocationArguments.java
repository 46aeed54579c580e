package dev.reknit.cli.location;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.runtime.durable.backup.BackupTarget;
import dev.reknit.runtime.internal.Locations;
import java.nio.file.Path;
import java.util.function.Supplier;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses paths and URLs together with the other arguments, so that a command with an invalid location fails before it
 * does anything.
 */
public final class LocationArguments {
    private LocationArguments() {}

    /** Converts every argument of type {@link Path}. */
    public static Path path(String value) {
        return converted(() -> Locations.path(value));
    }

    /** Converts the place of a backup repository. */
    public static BackupTarget target(String value) {
        return converted(() -> new BackupTarget(value, LocationArguments.class.getClassLoader()));
    }

    /**
     * Parses a value, and converts a failure to picocli's conversion exception. For any other exception, picocli would
     * print the value including its password.
     */
    private static <T> T converted(Supplier<T> parse) {
        try {
            return parse.get();
        } catch (IllegalArgumentException | CannotException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }

    /** A folder, or the URL of a database that can hold a store. */
    public static final class Store implements ITypeConverter<String> {
        @Override
        public String convert(String value) {
            return converted(() -> new StoreLocation(value).supported().text());
        }
    }

    /** A store, or a site for the commands that also accept a backup repository. */
    public static final class StoreOrSite implements ITypeConverter<String> {
        @Override
        public String convert(String value) {
            return converted(() -> new StoreLocation(value).isSite()) ? value : new Store().convert(value);
        }
    }

    /** A folder or any URL. */
    public static final class Address implements ITypeConverter<String> {
        @Override
        public String convert(String value) {
            return converted(() -> Locations.parse(value).text());
        }
    }

    /** Folders and URLs, separated by commas. */
    public static final class Members implements ITypeConverter<String> {
        @Override
        public String convert(String value) {
            return String.join(
                    ",",
                    Locations.split(value).stream().map(new Address()::convert).toList());
        }
    }
}
