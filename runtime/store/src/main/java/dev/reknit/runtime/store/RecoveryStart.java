package dev.reknit.runtime.store;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * An empty file whose name states the oldest segment that recovery needs, such as {@code journal-4711.start}. It exists
 * once a store has retained older segments for its backups or its site. Those segments can be deleted without opening
 * the store, which would need disk space.
 *
 * <p>The name may be behind, but is never ahead. So the file is deleted before a restore or a repair changes the
 * snapshots on which it relies.
 */
final class RecoveryStart {
    private static final String PREFIX = "journal-";
    private static final String SUFFIX = ".start";
    private static final Pattern NAME = Pattern.compile("journal-\\d{1,18}\\.start");

    private RecoveryStart() {}

    static boolean isName(String name) {
        return name.endsWith(SUFFIX) && NAME.matcher(name).matches();
    }

    private static List<String> in(Folder folder) throws IOException {
        return folder.list().stream().filter(RecoveryStart::isName).toList();
    }

    /** Returns the first position that recovery needs; 0 if that is not recorded. */
    private static long of(Folder folder) throws IOException {
        return in(folder).stream()
                .mapToLong(each -> Long.parseLong(each.substring(PREFIX.length(), each.length() - SUFFIX.length())))
                .min()
                .orElse(0);
    }

    /** Returns whether the start of recovery is recorded, and the journal reaches back to it. */
    static boolean isInJournal(Folder folder) throws IOException {
        List<Long> firsts = Segments.in(folder);
        return !firsts.isEmpty() && firsts.get(0) <= of(folder);
    }

    static void record(Folder folder, long segment) throws IOException {
        folder.sync(); // A crash must not bring back a deleted snapshot that needs older segments.
        String name = PREFIX + segment + SUFFIX;
        List<String> names = in(folder);
        if (!names.contains(name)) {
            folder.create(name).close();
        }
        for (String each : names) {
            if (!each.equals(name)) {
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
        JournalBounds.reset(folder).shrinkTo(Segments.in(folder).get(segments.size()));
        folder.sync();
        for (String each : segments) {
            folder.delete(each);
            folder.sync();
        }
    }
}
