package dev.reknit.runtime.durable.pack;

import dev.reknit.runtime.store.StoreCorruptException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The first key and the offset of each block of a {@link Pack}, and a {@link KeyFilter}. Thread-safe once it is built.
 *
 * <p>The index takes at most a fixed share of the heap, whatever the size of the pack. It keeps the {@link Line} of
 * every block while those fit, and otherwise that of every second block, every fourth, and so on. A <i>page</i> is a
 * kept line with those up to the next. A lookup reads one page from the stored index. If that is damaged, or an
 * earlier release has written it in long records, the page is derived from its blocks.
 */
final class PackIndex {
    private static final int HEAP_DIVISOR = 64;

    /** The heap space of a line, without the characters of its key. */
    private static final int LINE_BYTES = 112;

    /** Reading this many blocks takes about as long as reading one long record of the stored index. */
    private static final int BLOCKS_PER_LONG_RECORD = 256;

    /** The trailer begins within this many bytes of the end, even if it is encrypted. */
    private static final int TRAILER_BYTES = 96;

    /**
     * The description of one block.
     *
     * @param record with {@code position}, the {@linkplain IndexInput place} of this line in the stored index
     */
    record Line(Identity first, long offset, boolean mayHaveMessages, long record, int position) {
        static Line of(ByteBuffer block, long offset) {
            PackBlock entries = new PackBlock(block);
            PackEntry first = Objects.requireNonNull(entries.next());
            Identity identity = first.identity();
            boolean mayHaveMessages = first.mayHaveMessages() || entries.restMayHaveMessages();
            return new Line(identity.named(identity.name().intern()), offset, mayHaveMessages, 0, 0);
        }

        static Line read(IndexInput from) {
            boolean _ = from.hasRemaining(); // Advances to the record in which the line begins.
            long record = from.record();
            int position = from.position();
            return new Line(from.identity(), from.number(), from.number() != 0, record, position);
        }

        void write(PackBytes to) {
            to.identity(first).number(offset).number(mayHaveMessages ? 1 : 0);
        }

        long heapBytes() {
            return LINE_BYTES + Objects.requireNonNullElse(first.key(), "").length();
        }
    }

    private record Page(int number, List<Line> lines) {}

    private final PackFile file;
    private final KeyFilter filter;
    private final long entries;
    private final long maxKeptBytes;

    /** The first line of each page. */
    private List<Line> kept = new ArrayList<>();

    private long keptBytes;
    private int linesPerPage = 1;
    private int blocks;

    // The place of the names, which follow the lines.
    private long namesRecord;
    private int namesPosition;

    private boolean hasLongRecords;
    private volatile @Nullable StoreCorruptException damage;

    /** The page that was read last. */
    private volatile Page recent = new Page(-1, List.of());

    private PackIndex(PackFile file, KeyFilter filter, long entries, long heapBytes) {
        this.file = file;
        this.filter = filter;
        this.entries = entries;
        this.maxKeptBytes = heapBytes / HEAP_DIVISOR;
    }

    // ---- building

    /**
     * Reads the index, or rebuilds it from the blocks if it is damaged.
     *
     * @throws StoreCorruptException if both the index and a block are damaged
     */
    static PackIndex of(PackFile file, long heapBytes) {
        try {
            return read(file, heapBytes);
        } catch (StoreCorruptException damaged) {
            // The first scan only counts the entries, which determines the size of the filter.
            long entries = scan(file, new PackIndex(file, KeyFilter.forAtMost(0, heapBytes), 0, heapBytes));
            PackIndex index = new PackIndex(file, KeyFilter.forAtMost(entries, heapBytes), entries, heapBytes);
            long _ = scan(file, index);
            index.damage = damaged;
            return index;
        }
    }

    private static PackIndex read(PackFile file, long heapBytes) {
        IndexInput from = new IndexInput(file, findOffset(file), 0);
        PackIndex index = new PackIndex(file, KeyFilter.read(from, heapBytes), from.number(), heapBytes);
        for (long i = from.number(); i > 0; i--) {
            index.add(Line.read(from));
        }
        index.namesRecord = from.record();
        index.namesPosition = from.position();
        while (from.hasRemaining()) { // Verifies the records of the names.
            long unusedNumber = from.number();
            Identity _ = from.identity();
        }
        index.hasLongRecords = from.hasLongRecord();
        return index;
    }

    private static long findOffset(PackFile file) {
        // Find a record boundary near the end, and read on to the trailer.
        long end = file.snapshot().bytes();
        long at = file.findRecord(end - TRAILER_BYTES);
        while (at >= 0 && at < end) {
            PackFile.Item item = file.read(at);
            if (item.type() == Pack.TRAILER) {
                return PackBytes.number(item.data());
            }
            at = item.next();
        }
        throw file.damaged(end, "the offset of its index is missing");
    }

    /** Adds all blocks and their keys to an index, and returns the number of entries. */
    private static long scan(PackFile file, PackIndex into) {
        long start = file.findRecord(0);
        if (start < 0 || file.read(start).type() != Pack.HEAD) {
            throw file.damaged(0, "its first record is damaged");
        }
        if (Pack.isPlaceholder(file.snapshot())) {
            throw file.damaged(0, "its index is damaged, and the blocks that it stands for are lost");
        }
        long entries = 0;
        long at = file.read(start).next();
        for (PackFile.Item item = file.read(at); item.type() == Pack.BLOCK; item = file.read(at)) {
            into.add(Line.of(item.data().duplicate(), at));
            PackBlock block = new PackBlock(item.data());
            for (PackEntry each = block.next(); each != null; each = block.next()) {
                into.filter.add(each.identity());
                entries++;
            }
            at = item.next();
        }
        return entries;
    }

    private void add(Line line) {
        if (blocks++ % linesPerPage == 0) {
            kept.add(line);
            keptBytes += line.heapBytes();
        }
        if (keptBytes > maxKeptBytes && kept.size() > 1) {
            List<Line> half = new ArrayList<>();
            for (int i = 0; i < kept.size(); i += 2) {
                half.add(kept.get(i));
            }
            kept = half;
            keptBytes = half.stream().mapToLong(Line::heapBytes).sum();
            linesPerPage *= 2;
        }
    }

    // ---- lookups

    boolean mayHave(Identity identity) {
        return filter.mayHave(identity);
    }

    /** Returns the only block that can contain an object; -1 if the object sorts before all blocks. */
    int blockOf(Identity identity) {
        int page = floor(kept, identity);
        return page < 0 || linesPerPage == 1 ? page : page * linesPerPage + floor(page(page), identity);
    }

    /** Returns the index of the last line whose block does not begin after an identity; -1 if there is none. */
    private static int floor(List<Line> lines, Identity identity) {
        int low = -1;
        int high = lines.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (Identity.ORDER.compare(lines.get(middle).first, identity) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    Line line(int block) {
        int inPage = block % linesPerPage;
        return inPage == 0
                ? kept.get(block / linesPerPage)
                : page(block / linesPerPage).get(inPage);
    }

    Identity first(int block) {
        return line(block).first;
    }

    private List<Line> page(int number) {
        Page page = recent;
        if (page.number != number) {
            page = new Page(number, readPage(kept.get(number), Math.min(linesPerPage, blocks - number * linesPerPage)));
            recent = page;
        }
        return page.lines;
    }

    private List<Line> readPage(Line start, int count) {
        if (start.record == 0) { // The index was rebuilt.
            return derive(start, count);
        }
        if (hasLongRecords && count <= BLOCKS_PER_LONG_RECORD) {
            try {
                return derive(start, count);
            } catch (StoreCorruptException damagedBlock) {
                // The stored index still leads to the intact blocks.
            }
        }
        try {
            IndexInput from = new IndexInput(file, start.record, start.position);
            List<Line> lines = new ArrayList<>(count);
            while (lines.size() < count) {
                lines.add(Line.read(from));
            }
            return lines;
        } catch (StoreCorruptException damaged) {
            damage = damaged;
            return derive(start, count);
        }
    }

    private List<Line> derive(Line start, int count) {
        List<Line> lines = new ArrayList<>(count);
        for (long at = start.offset; lines.size() < count; ) {
            PackFile.Item block = file.read(at);
            if (block.type() != Pack.BLOCK) {
                throw file.damaged(at, "a block is missing");
            }
            lines.add(Line.of(block.data(), at));
            at = block.next();
        }
        return lines;
    }

    /** Reads the identities of objects by their ids in the journal. The stored index has to be intact. */
    Map<Long, Identity> names() {
        IndexInput from = new IndexInput(file, namesRecord, namesPosition);
        Map<Long, Identity> names = new HashMap<>();
        while (from.hasRemaining()) {
            names.put(from.number(), from.identity());
        }
        return names;
    }

    int blocks() {
        return blocks;
    }

    long entries() {
        return entries;
    }

    /** Returns whether lookups read the stored index, and an earlier release has written that in long records. */
    boolean isSlow() {
        return hasLongRecords && linesPerPage > 1;
    }

    @Nullable
    StoreCorruptException damage() {
        return damage;
    }
}
