package dev.reknit.cluster.internal.raft;

import dev.reknit.cluster.internal.config.ClusterSettings;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.jspecify.annotations.Nullable;

/**
 * The log segments and snapshots that Ratis keeps in a folder.
 *
 * @param segments by the index of their first entry
 * @param snapshots the index of each snapshot file, including checksums and partial downloads
 */
public record LogFiles(NavigableMap<Long, Path> segments, Map<Path, Long> snapshots) {
    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-\\d+)?");
    private static final Pattern SNAPSHOT = Pattern.compile("snapshot\\.\\d+_(\\d+).*");

    public static LogFiles of(ClusterSettings settings) {
        return in(settings.logFolder());
    }

    public static LogFiles in(Path folder) {
        LogFiles files = new LogFiles(new TreeMap<>(), new HashMap<>());
        files.add(folder.toFile());
        return files;
    }

    /**
     * Adds a segment or snapshot file, or the files in a directory. Unlike {@code Files.walk}, this method tolerates
     * files that Ratis renames or deletes meanwhile.
     */
    private void add(File file) {
        Matcher segment = SEGMENT.matcher(file.getName());
        Matcher snapshot = SNAPSHOT.matcher(file.getName());
        if (segment.matches()) {
            segments.put(Long.parseLong(segment.group(1)), file.toPath());
        } else if (snapshot.matches()) {
            snapshots.put(file.toPath(), Long.parseLong(snapshot.group(1)));
        } else {
            Stream.ofNullable(file.listFiles()).flatMap(Stream::of).forEach(this::add);
        }
    }

    /**
     * Returns the last entry to purge, so that at most {@code bytes} remain before the segment that contains the given
     * entry. Returns -1 if nothing needs to be purged.
     */
    public long excessBefore(long index, long bytes) {
        long left = bytes;
        long next = -1;
        for (Map.Entry<Long, Path> each :
                segments.headMap(index, true).descendingMap().entrySet()) {
            left -= next < 0 ? 0 : each.getValue().toFile().length();
            if (left < 0) {
                return next - 1;
            }
            next = each.getKey();
        }
        return -1;
    }

    /** Returns whether any file may still hold data that was removed by the log entry with the given index. */
    public boolean predate(long index) {
        return segments.floorKey(index) != null || snapshots.values().stream().anyMatch(each -> each < index);
    }

    /**
     * Returns the last segment if its header is zeroed although entries follow, otherwise null. Ratis would delete it
     * as empty, and the member would vote without entries that it has acknowledged. No crash leaves such a file, since
     * the header is fsynced before the first entry.
     */
    @Nullable
    Path headless() throws IOException {
        if (segments.isEmpty()) {
            return null;
        }
        Path last = segments.lastEntry().getValue();
        int length = SegmentedRaftLogFormat.getHeaderLength();
        try (InputStream from = Files.newInputStream(last)) {
            byte[] header = from.readNBytes(length);
            return header.length == length && header[length - 1] == 0 && hasDataFrom(last, length) ? last : null;
        }
    }

    /**
     * Fsyncs the last segment and the directory that contains the segments. After a process crash, the last entries may
     * exist only in the page cache. Ratis 3.3.0 treats every entry that it reads at start-up as flushed, so the member
     * would acknowledge entries that are not durable.
     */
    void syncLastSegment() throws IOException {
        if (!segments.isEmpty()) {
            Path last = segments.lastEntry().getValue();
            try (FileChannel file = FileChannel.open(last, StandardOpenOption.WRITE)) {
                file.force(true);
            }
            MemberFolder.fsyncFolderOf(last);
        }
    }

    /** Returns whether a segment has anything but preallocated zeros from an offset on. */
    static boolean hasDataFrom(Path segment, long offset) throws IOException {
        byte[] bytes = Files.readAllBytes(segment);
        return IntStream.range(Math.toIntExact(offset), bytes.length).anyMatch(at -> bytes[at] != 0);
    }
}
