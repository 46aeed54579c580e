package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Names and creates segment files. */
final class Segments {
    /** The temporary name of a segment while it is prepared. */
    static final String TEMPORARY = "next.tmp";

    private static final String SUFFIX = ".log";
    private static final int DIGITS = 20;

    /** Sorts after every name whose number fits into a long, and before those with larger numbers. */
    private static final String LARGEST = "0" + Long.MAX_VALUE + "~";

    private static final int CHUNK = 1 << 20;

    private Segments() {}

    static String name(long first) {
        return name(first, SUFFIX);
    }

    static String name(long number, String suffix) {
        String digits = Long.toString(number);
        return "0".repeat(DIGITS - digits.length()) + digits + suffix;
    }

    /** Returns the first record numbers of all segments, in ascending order. */
    static List<Long> in(Folder folder) throws IOException {
        return numbers(folder, SUFFIX);
    }

    /** As {@link #in}, for the segments after a given one. */
    static List<Long> after(Folder folder, long first) throws IOException {
        return numbers(folder, SUFFIX, name(first));
    }

    /** Returns the numbers in the file names with a suffix, in ascending order. Other names are ignored. */
    static List<Long> numbers(Folder folder, String suffix) throws IOException {
        return numbers(folder, suffix, "");
    }

    private static List<Long> numbers(Folder folder, String suffix, String afterName) throws IOException {
        List<Long> numbers = new ArrayList<>();
        for (String each : folder.list()) {
            if (each.compareTo(afterName) > 0 && isNumbered(each, suffix)) {
                numbers.add(Long.parseLong(each.substring(0, DIGITS)));
            }
        }
        Collections.sort(numbers);
        return List.copyOf(numbers);
    }

    private static boolean isNumbered(String name, String suffix) {
        boolean is = name.length() == DIGITS + suffix.length() && name.endsWith(suffix) && name.compareTo(LARGEST) <= 0;
        for (int i = 0; is && i < DIGITS; i++) {
            is = name.charAt(i) >= '0' && name.charAt(i) <= '9';
        }
        return is;
    }

    /**
     * Preallocates a segment, so that appending changes no file metadata. On failure the file is deleted, since the
     * disk may be full.
     */
    static DataFile prepare(Folder folder, int bytes) throws IOException {
        DataFile file = folder.create(TEMPORARY);
        try {
            return orClose(file, () -> {
                zero(file, 0, bytes);
                file.force();
                return file;
            });
        } catch (IOException | RuntimeException | Error e) {
            try {
                folder.delete(TEMPORARY);
            } catch (IOException | RuntimeException alsoFailed) {
                e.addSuppressed(alsoFailed);
            }
            throw e;
        }
    }

    /** Runs a task, and closes a file only if the task fails. */
    static <T> T orClose(DataFile file, IoThread.Task<T> task) throws IOException {
        boolean done = false;
        try {
            T result = task.run();
            done = true;
            return result;
        } finally {
            if (!done) {
                file.close();
            }
        }
    }

    /** Deletes a prepared file that never became a segment. */
    static void deleteTemporary(Folder folder) throws IOException {
        if (folder.list().contains(TEMPORARY)) {
            folder.delete(TEMPORARY);
        }
    }

    /** Fills a range of a file with zeros. */
    static void zero(DataFile file, long from, long to) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocateDirect((int) Math.min(CHUNK, Math.max(0, to - from)));
        for (long at = from; at < to; at += zeros.capacity()) {
            file.write(at, zeros.clear().limit((int) Math.min(CHUNK, to - at)));
        }
    }

    /**
     * Turns the prepared file into a segment. The header is fsynced before the rename, so no crash leaves a segment
     * without one.
     */
    static Segment publish(Folder folder, DataFile prepared, FileHeader header, @Nullable FileCipher cipher)
            throws IOException {
        return orClose(prepared, () -> {
            Segment segment = begin(prepared, header, cipher);
            folder.rename(TEMPORARY, header.file());
            folder.sync();
            return segment;
        });
    }

    /** Durably writes the header of the prepared file, which still has its temporary name. */
    static Segment begin(DataFile prepared, FileHeader header, @Nullable FileCipher cipher) throws IOException {
        prepared.write(0, header.bytes());
        prepared.force();
        Segment segment = new Segment(header, prepared, FileHeader.BYTES, cipher, new SegmentOffsets(header.number()));
        segment.prepareDirectCommits(); // A file can reopen itself only under the name with which it was created.
        return segment;
    }
}
