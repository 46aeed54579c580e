package dev.reknit.runtime.durable.pack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.store.DirectAccess;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.RecordWriter;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.SnapshotOutput;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The index of a pack gives the same answers whether or not it fits into the heap. */
class PackIndexTest {
    private static final int ENTRIES = 1500;
    private static final long SMALL_HEAP = 512 << 10;
    private static final Map<Long, Identity> NAMES = Map.of(7L, identity(7));

    @TempDir
    Path folder;

    private FolderStore store;

    @BeforeEach
    void open() {
        store = FolderStore.open(folder.resolve("store"), FolderStoreSettings.DEFAULTS);
    }

    @AfterEach
    void close() {
        store.close();
    }

    /** With such long keys, a block has three entries, and the index is the last quarter of the file. */
    private static Identity identity(int number) {
        return new Identity("Cart", (2_000_000 + number) + "-".repeat(900));
    }

    /** Writes the entries with even numbers. */
    private static void fill(SnapshotOutput output, int entries) {
        PackWriter writer = new PackWriter(output, List.of(), entries);
        for (int i = 0; i < entries; i++) {
            ByteBuffer body =
                    PackedObject.withoutState(identity(2 * i), i, 1).encode().body();
            writer.add(new PackEntry(identity(2 * i), i % 101 == 0, PackEntry.EMPTY, body));
        }
        writer.finish(NAMES);
    }

    private Pack open(Snapshot snapshot, long heapBytes) {
        return new Pack(Objects.requireNonNull(store.directAccess()), snapshot, heapBytes);
    }

    private static void assertComplete(Pack pack, int entries) {
        Packs packs = new Packs(List.of(pack), 1);
        assertThat(pack.entries()).isEqualTo(entries);
        assertThat(packs.find(identity(-1))).isNull();
        for (int i = 0; i < entries; i++) {
            assertThat(Objects.requireNonNull(packs.find(identity(2 * i))).number())
                    .isEqualTo(i);
            assertThat(packs.find(identity(2 * i + 1))).isNull();
        }
        PackEntry next = new PackCursor(packs.all()).seek(identity(1001)).next();
        assertThat(Objects.requireNonNull(next).identity()).isEqualTo(identity(1002));
        assertThat(packs.withMessages(identity(-1), entries))
                .isEqualTo(IntStream.iterate(0, i -> i < entries, i -> i + 101)
                        .mapToObj(i -> identity(2 * i))
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(longs = {16 << 10, SMALL_HEAP, 1 << 30})
    void anyHeap_findsEachEntry(long heapBytes) {
        Pack pack = open(store.writeSnapshot(0, output -> fill(output, ENTRIES)), heapBytes);

        assertComplete(pack, ENTRIES);
        assertThat(pack.index().names()).isEqualTo(NAMES);
        assertThat(pack.needsNewIndex()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void damagedIndex_isDerivedFromTheBlocks(boolean isAlreadyOpen) throws IOException {
        long position = Packs.NONE.announce(store);
        Snapshot snapshot = store.writeSnapshot(position, output -> fill(output, ENTRIES));
        Pack earlier = open(snapshot, SMALL_HEAP);
        try (RandomAccessFile file = new RandomAccessFile(
                folder.resolve("store")
                        .resolve(Snapshot.file(snapshot.number()))
                        .toFile(),
                "rw")) {
            file.seek(snapshot.bytes() * 5 / 6);
            file.writeLong(-1);
        }
        Pack pack = isAlreadyOpen ? earlier : open(snapshot, SMALL_HEAP);

        assertComplete(pack, ENTRIES);
        assertThat(pack.needsNewIndex()).isTrue();
        assertThat(pack.blockDamage()).isNull();
    }

    @Test
    void indexInRecordsOfOneMebibyte_isRead_andRewrittenUnlessItFits() {
        int entries = 3 * ENTRIES;
        Snapshot snapshot =
                store.writeSnapshot(0, output -> fill(new LongIndexRecords((DirectAccess.Output) output), entries));

        assertComplete(open(snapshot, 8 * SMALL_HEAP), entries);
        assertThat(open(snapshot, 8 * SMALL_HEAP).needsNewIndex()).isTrue();
        assertThat(open(snapshot, 1 << 30).needsNewIndex()).isFalse();
    }

    /** Splits an index of between 1 and 2 MiB as 0.1.0-M11 did, in the middle of a value. */
    private static final class LongIndexRecords implements DirectAccess.Output {
        private final DirectAccess.Output output;
        private final ByteBuffer index = ByteBuffer.allocate(2 << 20);

        LongIndexRecords(DirectAccess.Output output) {
            this.output = output;
        }

        @Override
        public long add(int type, RecordWriter data) {
            if (type != Pack.PART && type != Pack.INDEX) {
                return output.add(type, data);
            }
            data.writeTo(index);
            if (type == Pack.PART) {
                return 0;
            }
            long unused = output.add(Pack.PART, to -> to.put(index.array(), 0, 1 << 20));
            return output.add(type, to -> to.put(index.array(), 1 << 20, index.position() - (1 << 20)));
        }

        @Override
        public long offset() {
            return output.offset();
        }

        @Override
        public DirectAccess.Records written() {
            return output.written();
        }
    }

    @Test
    @Tag("integration")
    void indexLargerThanTheHeap_isWrittenMergedAndSalvaged() throws Exception {
        Process child = ChildJvm.java()
                .options("-Xmx16m", "-XX:+ExitOnOutOfMemoryError")
                .main(LargePack.class, folder.resolve("large"))
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(child.inputReader().lines().toList()).contains("59999 entries, of which the last is 59999");
            assertThat(child.waitFor()).isZero();
        } finally {
            child.destroyForcibly();
        }
    }

    static final class LargePack {
        public static void main(String[] args) {
            try (FolderStore store = FolderStore.open(Path.of(args[0]), FolderStoreSettings.DEFAULTS)) {
                DirectAccess access = Objects.requireNonNull(store.directAccess());
                long position = Packs.NONE.announce(store);
                Pack first = new Pack(access, store.writeSnapshot(position, output -> fill(output, 60_000)));
                Packs merged = PackErasure.rewrite(
                        store,
                        new Packs(List.of(first), position),
                        Set.of(identity(0)),
                        NAMES,
                        each -> new Pack(access, each));
                var salvaged = PackRemains.of(access, merged.snapshots().get(0)).entries();
                System.out.println(
                        Stream.generate(salvaged).takeWhile(Objects::nonNull).count()
                                + " entries, of which the last is "
                                + Objects.requireNonNull(merged.find(identity(2 * 59_999)))
                                        .number());
            }
        }
    }
}
