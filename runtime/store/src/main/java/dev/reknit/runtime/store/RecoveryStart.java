package dev.reknit.runtime.store;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * An empty file whose name states the oldest segment that recovery needs, such as {@code journal-4711.start}. It exists
 * once a store has retained older segments for its backups or its site. Those segments can be deleted without opening
 * the store, which would need disk space.
 *
 * <p>The name may be behind, but is never ahead. So the file is deleted before a restore or a repair changes the
 * snapshots on which it relies.
 *
 * <p>A second empty file, such as {@code journal-4711.pruned}, states that the segments before this one were deleted in
 * that way. The site may still have them, and they must not be taken for lost.
 */
final class RecoveryStart {
    private static final String PREFIX = "journal-";
    private static final String START = ".start";
    private static final String PRUNED = ".pruned";
    private static final Pattern NAME = Pattern.compile("journal-\\d{1,18}\\.(start|pruned)");

    private RecoveryStart() {}

    static boolean isName(String name) {
        return name.startsWith(PREFIX) && NAME.matcher(name).matches();
    }

    private static List<String> in(Folder folder) throws IOException {
        return folder.list().stream().filter(RecoveryStart::isName).toList();
    }

    private static LongStream positions(Folder folder, String suffix) throws IOException {
        return in(folder).stream()
                .filter(each -> each.endsWith(suffix))
                .mapToLong(each -> Long.parseLong(each.substring(PREFIX.length(), each.length() - suffix.length())));
    }

    /** Returns the first position that recovery needs; 0 if that is not recorded. */
    private static long of(Folder folder) throws IOException {
        return positions(folder, START).min().orElse(0);
    }

    /** Returns the oldest segment that the last {@link #prune} has left; 0 if none is recorded. */
    static long prunedBefore(Folder folder) throws IOException {
        return positions(folder, PRUNED).max().orElse(0);
    }

    static void record(Folder folder, long segment) throws IOException {
        folder.sync(); // A crash must not bring back a deleted snapshot that needs older segments.
        write(folder, segment, START);
    }

    private static void write(Folder folder, long segment, String suffix) throws IOException {
        String name = PREFIX + segment + suffix;
        List<String> names = in(folder);
        if (!names.contains(name)) {
            folder.create(name).close();
        }
        for (String each : names) {
            if (each.endsWith(suffix) && !each.equals(name)) {
                folder.delete(each);
            }
        }
    }

    static void delete(Folder folder) throws IOException {
        for (String each : in(folder)) {
            folder.delete(each);
            folder.sync();
        }
    }

    /** Returns the segments that only have records before both a position and the start of recovery, oldest first. */
    static List<String> segmentsBefore(Folder folder, long position) throws IOException {
        long end = Math.min(position, of(folder));
        List<Long> firsts =
                Segments.in(folder).stream().filter(each -> each <= end).toList();
        return firsts.stream()
                .limit(Math.max(0, firsts.size() - 1))
                .map(Segments::name)
                .toList();
    }

    /** Deletes the {@link #segmentsBefore} a position from a closed store. Writes no data. */
    static void prune(Folder folder, long position) throws IOException {
        List<String> segments = segmentsBefore(folder, position);
        JournalBounds.require(folder);
        long oldest = Segments.in(folder).get(segments.size());
        write(folder, oldest, PRUNED);
        JournalBounds.reset(folder).shrinkTo(oldest);
        folder.sync();
        for (String each : segments) {
            folder.delete(each);
            folder.sync();
        }
    }
}
