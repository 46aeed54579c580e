package dev.reknit.runtime.config;

import dev.reknit.runtime.event.ConfigurationEvent;
import dev.reknit.runtime.event.Event;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The file in the working directory, with the settings from its last successful reading. Not thread-safe.
 *
 * <p>Changes are detected by modification time, size and file identity. The file may be half written, so a change
 * counts only once two polls in a row have found the same attributes.
 */
final class WorkingFile {
    private final Path path;
    private final Queue<Event> events;

    /** The attributes at the last reading. */
    private Stamp read = Stamp.ABSENT;

    /** The attributes at the last poll or reading. */
    private Stamp seen = Stamp.ABSENT;

    private Source settings = Source.of(List.of());
    private boolean wasParsed;
    private @Nullable UnreadFile unread;

    /** Why the last reading has failed, whether or not earlier values stay in effect; null if it has not. */
    private @Nullable UnreadFile failed;

    /** The attributes of the file; {@link #ABSENT} if there is none. */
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
     * Creates an instance without reading the file.
     *
     * @param events receives an event if the file is unreadable, so that its previous settings remain, or if its
     *     encoding was guessed
     */
    WorkingFile(Path path, Queue<Event> events) {
        this.path = path;
        this.events = events;
    }

    Source settings() {
        return settings;
    }

    /** Returns why the file could not be read; null if it is absent, or if settings from it are in effect. */
    @Nullable
    UnreadFile unread() {
        return unread;
    }

    /**
     * Returns whether the file has changed since it was last read, and has stayed unchanged since the previous poll.
     */
    boolean isToBeRead() {
        Stamp now = Stamp.of(path);
        boolean isStable = now.equals(seen);
        seen = now;
        return isStable && !now.equals(read);
    }

    /** Reads the file by a stream if possible, since a first file channel costs a new JVM 30 classes. */
    private byte[] content() throws IOException {
        if (Files.notExists(path)) {
            throw new NoSuchFileException(path.toString());
        }
        try (InputStream in = new FileInputStream(path.toFile())) {
            return in.readAllBytes();
        } catch (FileNotFoundException | UnsupportedOperationException withoutAReason) {
            return Files.readAllBytes(path);
        }
    }

    @Nullable
    UnreadFile failed() {
        return failed != null ? failed : unread;
    }

    void read() {
        Stamp before = Stamp.of(path);
        failed = null;
        try {
            PropertiesFile file = PropertiesFile.read(path.toString(), content());
            settings = Source.of(hasEffectiveDeclarations(file) ? file.withoutDeclarations() : file.settings());
            wasParsed = true;
            unread = null;
            if (!file.doubt().isEmpty()) {
                ConfigurationEvent.Doubtful.tell(path.toString(), file.doubt(), events::add);
            }
        } catch (NoSuchFileException absent) {
            settings = Source.of(List.of());
            wasParsed = false;
            unread = Files.isSymbolicLink(path) ? UnreadFile.of(path.toString(), absent) : null;
        } catch (IOException | RuntimeException failure) {
            // Check that the file exists: if the user has no access to the working directory, reading fails this way
            // even if there is no file.
            boolean exists = !(failure instanceof SecurityException) && Files.exists(path, LinkOption.NOFOLLOW_LINKS);
            failed = exists ? UnreadFile.of(path.toString(), failure) : null;
            unread = wasParsed ? null : failed;
            events.add(new ConfigurationEvent.Unreadable(path.toString(), String.valueOf(failure.getMessage())));
        }
        // Keep the attributes from before the read, so that a write during the read makes a later poll read the file
        // again.
        read = before;
        seen = before;
    }

    /** Returns whether the file declares what is not state, and the working directory is on the class path. */
    private boolean hasEffectiveDeclarations(PropertiesFile file) throws IOException {
        return file.withoutDeclarations().size() < file.settings().size()
                && Collections.list(ClassLoader.getSystemResources(ClassPathFiles.NAME)).stream()
                        .anyMatch(path.toUri().toURL()::sameFile);
    }
}
