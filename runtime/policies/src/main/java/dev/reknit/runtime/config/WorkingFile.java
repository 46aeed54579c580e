package dev.reknit.runtime.config;

import dev.reknit.runtime.event.ConfigurationEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The file in the working folder, and what it said when it could last be read. For one thread at a time.
 *
 * <p>Whether it changed is told from its time of change, size and identity. A file may be seen while somebody writes
 * it; so a change counts once it has looked the same twice in a row.
 */
final class WorkingFile {
    private final Path path;
    private final Consumer<? super ConfigurationEvent> events;
    private Stamp read = Stamp.ABSENT;
    private Stamp seen = Stamp.ABSENT;
    private Source settings = Source.of(List.of());
    private boolean wasParsed;
    private @Nullable UnreadFile unread;

    /** How a file looks from outside; {@link #ABSENT} if there is none. */
    private record Stamp(
            @Nullable FileTime modified,
            long size,
            @Nullable Object identity) {
        static final Stamp ABSENT = new Stamp(null, -1, null);

        static Stamp of(Path file) {
            try {
                BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
                return new Stamp(attributes.lastModifiedTime(), attributes.size(), attributes.fileKey());
            } catch (IOException | SecurityException absent) {
                return ABSENT;
            }
        }
    }

    /**
     * Names the file; it is not looked at.
     *
     * @param events takes that the file cannot be read, in which case what it said before still holds, or was read by a guess
     */
    WorkingFile(Path path, Consumer<? super ConfigurationEvent> events) {
        this.path = path;
        this.events = events;
    }

    /** What it says. */
    Source settings() {
        return settings;
    }

    /** Returns null if the file is absent, or if settings from it are in effect. */
    @Nullable
    UnreadFile unread() {
        return unread;
    }

    /** Looks whether it has changed since it was read, and has come to rest. */
    boolean isToBeRead() {
        Stamp now = Stamp.of(path);
        boolean rests = now.equals(seen);
        seen = now;
        return rests && !now.equals(read);
    }

    /** Reads it. */
    void read() {
        Stamp before = Stamp.of(path);
        try {
            PropertiesFile file = PropertiesFile.read(path.toString(), Files.readAllBytes(path));
            settings = Source.of(file.settings());
            wasParsed = true;
            unread = null;
            ConfigurationEvent.Doubtful.tell(path.toString(), file.doubt(), events);
        } catch (NoSuchFileException absent) {
            settings = Source.of(List.of());
            wasParsed = false;
            unread = Files.isSymbolicLink(path) ? UnreadFile.of(path.toString(), absent) : null;
        } catch (IOException | RuntimeException failure) {
            // Reading also fails without a file, if the user has no access to the working directory.
            boolean exists = !(failure instanceof SecurityException) && Files.exists(path, LinkOption.NOFOLLOW_LINKS);
            unread = exists && !wasParsed ? UnreadFile.of(path.toString(), failure) : null;
            events.accept(new ConfigurationEvent.Unreadable(path.toString(), String.valueOf(failure.getMessage())));
        }
        // What was written while it was read is read the next time.
        read = before;
        seen = before;
    }
}
