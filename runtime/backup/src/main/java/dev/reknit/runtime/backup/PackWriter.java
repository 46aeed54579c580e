package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.BackupFile;
import dev.reknit.runtime.store.BackupFileWriter;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.PackedRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes chunks into packs, without duplicates. Several threads hash and compress the chunks. The calling thread writes
 * them in submission order, so that the same input causes the same disk operations. The callback of a chunk runs in
 * that order, too.
 *
 * <p>{@code add} queues a chunk (also called a <em>piece</em>). {@link #drain} takes prepared chunks from the queue,
 * and appends the new ones to the open pack. {@link #finishPack} ends a pack with an index of its chunks, when it is
 * full or at {@link #flush}. Only then are these chunks durable.
 */
final class PackWriter implements AutoCloseable {
    private static final int MAX_QUEUED_CHUNKS = 4_096;

    /** Two chunks for each thread, if the heap allows that. */
    private static final int MAX_QUEUED_BYTES = (int) Math.min(
            2L * Math.min(16, Runtime.getRuntime().availableProcessors()) * Chunker.FILES.maxBytes(),
            Runtime.getRuntime().maxMemory() / 32);

    private static final int CHUNK_RECORD = 1;
    private static final int INDEX_RECORD = 2;
    private static final ChunkId NO_CHUNK = new ChunkId(0, 0, 0, 0);

    /**
     * The threads that hash and compress chunks. All backups of the process share them, because they do no I/O, and a
     * backup may be as short as one call.
     */
    private static final Executor THREADS =
            IoThread.pool("reknit-backup", Runtime.getRuntime().availableProcessors());

    private final ChunkIndex index;
    private final Folder folder;
    private final @Nullable KeyProvider keys;
    private final int packBytes;
    private final Step afterPack;
    private final Deque<Queued> queue = new ArrayDeque<>();
    private final List<ChunkId> chunksInOpenPack = new ArrayList<>();

    /** The open pack; null until the next new chunk begins one. */
    private @Nullable BackupFileWriter pack;

    private int queuedBytes;
    private boolean isDraining;
    private long stored;

    /** An action that runs in submission order. */
    @FunctionalInterface
    interface Step {
        void run() throws IOException;
    }

    /** Receives the id of a chunk once the chunk is stored. */
    @FunctionalInterface
    interface Taker {
        void take(ChunkId id) throws IOException;
    }

    /** A hashed and compressed chunk. The record is null if the repository already contains the chunk. */
    private record Prepared(
            ChunkId id, int length, @Nullable PackedRecord record) {}

    /** A chunk that is being prepared or, if {@code piece} is null, an action that {@link #then} has queued. */
    private record Queued(@Nullable FutureTask<Prepared> piece, int bytes, Taker taker) {}

    /**
     * Creates a writer.
     *
     * @param packBytes the size above which a pack is finished
     * @param afterPack runs after each pack has become durable under its final name
     */
    PackWriter(ChunkIndex index, Folder folder, @Nullable KeyProvider keys, int packBytes, Step afterPack) {
        this.index = index;
        this.folder = folder;
        this.keys = RepositoryKeys.writing(keys, index.key());
        this.packBytes = packBytes;
        this.afterPack = afterPack;
    }

    /**
     * Submits a chunk.
     *
     * @param piece the data, which the caller must not change afterwards
     */
    void add(byte[] piece, Taker taker) throws IOException {
        add(piece, PackedRecord::of, taker);
    }

    /** Submits a chunk with a custom compression. */
    void add(byte[] piece, Function<byte[], PackedRecord> packing, Taker taker) throws IOException {
        FutureTask<Prepared> task = new FutureTask<>(() -> prepare(piece, packing));
        THREADS.execute(task);
        queue.add(new Queued(task, piece.length, taker));
        queuedBytes += piece.length;
        drain(Math.min(packBytes, MAX_QUEUED_BYTES), MAX_QUEUED_CHUNKS);
    }

    private Prepared prepare(byte[] piece, Function<byte[], PackedRecord> packing) {
        ChunkId id = ChunkId.of(ByteBuffer.wrap(piece));
        return new Prepared(id, piece.length, index.has(id) ? null : packing.apply(piece));
    }

    /** Runs an action once all previously submitted chunks are stored. */
    void then(Step step) throws IOException {
        if (queue.isEmpty() && !isDraining) {
            step.run();
        } else {
            queue.add(new Queued(null, 0, id -> step.run()));
        }
    }

    /** Stores all submitted chunks, and returns when they are durable. */
    void flush() throws IOException {
        drain(/* maxBytes= */ -1, /* maxChunks= */ -1);
        finishPack();
    }

    /** Returns the stored size of the new chunks, including those in the unfinished pack. */
    long stored() {
        return stored;
    }

    /**
     * Stores the prepared chunks at the head of the queue, and waits for further ones while the queue exceeds a limit.
     * Does nothing if a callback reenters it.
     */
    private void drain(int maxBytes, int maxChunks) throws IOException {
        if (isDraining) {
            return;
        }
        isDraining = true;
        try {
            while (!queue.isEmpty()
                    && (queuedBytes > maxBytes || queue.size() > maxChunks || isDone(queue.element()))) {
                Queued next = queue.remove();
                queuedBytes -= next.bytes();
                next.taker().take(next.piece() == null ? NO_CHUNK : store(await(next.piece())));
            }
        } finally {
            isDraining = false;
        }
    }

    private static boolean isDone(Queued queued) {
        return queued.piece() == null || queued.piece().isDone();
    }

    private ChunkId store(Prepared prepared) throws IOException {
        PackedRecord record = prepared.record();
        if (record != null && !index.has(prepared.id())) {
            BackupFileWriter into = pack;
            if (into == null) {
                into = BackupFileWriter.begin(folder, BackupFile.PACK, index.nextPack(), keys);
                pack = into;
            }
            long at = into.add(CHUNK_RECORD, record);
            int bytes = (int) (into.end() - at);
            index.put(prepared.id(), new ChunkIndex.Place(into.number(), (int) at, bytes, prepared.length()));
            chunksInOpenPack.add(prepared.id());
            stored += bytes;
            if (into.end() > packBytes) {
                finishPack();
            }
        }
        return prepared.id();
    }

    private void finishPack() throws IOException {
        BackupFileWriter full = pack;
        if (full == null) {
            return;
        }
        ByteBuffer entries = ByteBuffer.allocate(chunksInOpenPack.size() * ChunkIndex.ENTRY);
        for (ChunkId each : chunksInOpenPack) {
            ChunkIndex.Place place = Objects.requireNonNull(index.place(each));
            each.write(entries);
            entries.putInt(place.offset()).putInt(place.stored()).putInt(place.length());
        }
        full.finish(INDEX_RECORD, PackedRecord.of(entries.array()));
        pack = null;
        chunksInOpenPack.clear();
        afterPack.run();
    }

    private static Prepared await(FutureTask<Prepared> task) throws IOException {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return task.get();
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } catch (ExecutionException e) {
            throw new IOException("a chunk could not be prepared: " + e.getCause(), e.getCause());
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Discards the chunks that are not in a finished pack. The index still lists the discarded chunks. */
    @Override
    public void close() throws IOException {
        for (Queued each : queue) {
            if (each.piece() != null) {
                each.piece().cancel(false);
            }
        }
        BackupFileWriter unfinished = pack;
        pack = null;
        if (unfinished != null) {
            unfinished.close();
        }
    }
}
