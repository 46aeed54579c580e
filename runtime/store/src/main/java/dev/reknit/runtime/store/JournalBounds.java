package dev.reknit.runtime.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An empty file whose name states the oldest and the newest segment of a journal, such as
 * {@code journal-1-4711.bounds}. The segments themselves reveal a gap between them, but not the loss of either end.
 *
 * <p>Invariant, also after a crash: the journal covers at least the stated range. So a new segment is made durable
 * before the name includes it, and the name durably excludes a segment before that segment is pruned. A rename is
 * atomic, and a name cannot be truncated. A folder without the file is not checked: earlier releases did not write the
 * file, and losing it loses no data. A {@link RemoteFolder} has no such file, since a database does not lose single
 * files.
 *
 * <p>An instance maintains the file for an open journal. Thread-safe.
 */
final class JournalBounds {
    private static final Pattern NAME = Pattern.compile("journal-(\\d{1,18})-(\\d{1,18})\\.bounds");

    private final Folder folder;

    /** The range that the file's name states; null if the folder has no such file. */
    @GuardedBy("this")
    private @Nullable Range stated;

    /** The first positions of the oldest and of the newest segment. */
    private record Range(long oldest, long newest) {
        static Range of(String name) {
            Matcher parts = NAME.matcher(name);
            if (!parts.matches()) {
                throw new IllegalArgumentException(name);
            }
            return new Range(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)));
        }

        String file() {
            return "journal-" + oldest + "-" + newest + ".bounds";
        }
    }

    private JournalBounds(Folder folder, @Nullable Range stated) {
        this.folder = folder;
        this.stated = stated;
    }

    static boolean isName(String name) {
        return name.endsWith(".bounds") && NAME.matcher(name).matches();
    }

    /** Returns a flaw for each end of the journal that is missing. The store may be in use. */
    static List<Flaw> check(Folder folder) throws IOException {
        List<String> names = in(folder);
        while (!names.isEmpty()) {
            List<Flaw> flaws = flaws(names, Segments.in(folder));
            // A listing is not atomic, so the flaws are valid only if the store's owner has not changed the bounds
            // meanwhile.
            List<String> later = flaws.isEmpty() ? names : in(folder);
            if (later.equals(names)) {
                return flaws;
            }
            names = later;
        }
        return List.of();
    }

    /** Throws {@link StoreCorruptException} if an end of the journal is missing. */
    static void require(Folder folder) throws IOException {
        List<Flaw> flaws = check(folder);
        if (!flaws.isEmpty()) {
            // Segment 0 marks an operation that is replacing the segments, so none is lost.
            Flaw reported = Segments.in(folder).contains(0L)
                    ? Flaw.damaged(Segments.name(0), 0, FileHeader.INTERRUPTED)
                    : flaws.get(0);
            throw new StoreCorruptException(folder.toString(), reported);
        }
    }

    /**
     * Returns a flaw for each missing end. A file-by-file copy of a running store may have several bounds files; only
     * the range that all of them include is required.
     */
    private static List<Flaw> flaws(List<String> names, List<Long> segments) {
        long oldest = 0;
        long newest = Long.MAX_VALUE;
        for (String each : names) {
            oldest = Math.max(oldest, Range.of(each).oldest);
            newest = Math.min(newest, Range.of(each).newest);
        }
        List<Flaw> flaws = new ArrayList<>();
        if (segments.isEmpty() ? oldest < newest : segments.get(0) > oldest) {
            flaws.add(missing(oldest, "oldest", names));
        }
        if (segments.isEmpty() || segments.getLast() < newest) {
            flaws.add(missing(newest, "newest", names));
        }
        return flaws;
    }

    private static Flaw missing(long segment, String end, List<String> names) {
        return Flaw.damaged(
                Segments.name(segment),
                0,
                "the file is missing; it is the journal's " + end + " segment, according to " + names.get(0));
    }

    /** Durably records the folder's current range of segments, and returns the object that maintains the file. */
    static JournalBounds reset(Folder folder) throws IOException {
        List<Long> segments = folder instanceof RemoteFolder ? List.of() : Segments.in(folder);
        if (segments.isEmpty()) {
            delete(folder);
            return new JournalBounds(folder, null);
        }
        Range actual = new Range(segments.get(0), segments.getLast());
        List<String> names = in(folder);
        if (!names.equals(List.of(actual.file()))) {
            if (!names.contains(actual.file())) {
                folder.create(actual.file()).close();
            }
            for (String each : names) {
                if (!each.equals(actual.file())) {
                    folder.delete(each);
                }
            }
            folder.sync();
        }
        return new JournalBounds(folder, actual);
    }

    /** Durably deletes the file, before the segments of a closed store are replaced. */
    static void delete(Folder folder) throws IOException {
        for (String each : in(folder)) {
            folder.delete(each);
            folder.sync();
        }
    }

    private static List<String> in(Folder folder) throws IOException {
        return folder.list().stream().filter(JournalBounds::isName).sorted().toList();
    }

    /**
     * Durably extends the range to a new segment. The segment's directory entry must be durable, and it must have no
     * records yet.
     */
    void extendTo(long newest) throws IOException {
        if (move(0, newest)) {
            folder.sync();
        }
    }

    /**
     * Removes the segments before {@code oldest} from the range. The caller fsyncs the folder before it deletes them.
     */
    void shrinkTo(long oldest) throws IOException {
        move(oldest, 0);
    }

    /** Raises the bounds to the given positions, and returns whether the name changed. 0 leaves a bound as it is. */
    private synchronized boolean move(long oldest, long newest) throws IOException {
        Range before = stated;
        if (before == null) {
            return false;
        }
        Range after = new Range(Math.max(oldest, before.oldest), Math.max(newest, before.newest));
        if (after.equals(before)) {
            return false;
        }
        try {
            folder.rename(before.file(), after.file());
        } catch (NoSuchFileException lost) {
            folder.create(after.file()).close();
        }
        stated = after;
        return true;
    }
}
