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
 * Puts pieces into packs, each once. Several threads hash and compress them; the one that uses this writes them, in the order in which they were
 * given, so that the same work does the same to the disk. What belongs to a piece is done when its turn has come.
 */
final class PackWriter implements AutoCloseable {
    private static final int MOST_PIECES_AHEAD = 4_096;

    private static final int MOST_BYTES_AHEAD =
            2 * Math.min(16, Runtime.getRuntime().availableProcessors()) * Chunker.FILES.most();
    private static final int PIECE = 1;
    private static final int INDEX = 2;
    private static final PieceId NONE = new PieceId(0, 0, 0, 0);

    /** For all backups of the program: they only compute, and a backup may be as short as a call. */
    private static final Executor THREADS =
            IoThread.pool("reknit-backup", Runtime.getRuntime().availableProcessors());

    private final PieceIndex index;
    private final Folder folder;
    private final @Nullable KeyProvider keys;
    private final int packBytes;
    private final Step afterPack;
    private final Deque<Turn> turns = new ArrayDeque<>();
    private final List<PieceId> inPack = new ArrayList<>();
    private @Nullable BackupFileWriter pack;
    private int ahead;
    private boolean taking;
    private long stored;

    /** Something that is done in its turn. */
    @FunctionalInterface
    interface Step {
        void run() throws IOException;
    }

    /** Takes the id of a piece in its turn. */
    @FunctionalInterface
    interface Taker {
        void take(PieceId id) throws IOException;
    }

    /** A piece that is there or on its way, with no record if it was known already. */
    private record Made(PieceId id, int length, @Nullable PackedRecord record) {}

    private record Turn(@Nullable FutureTask<Made> piece, int bytes, Taker taker) {}

    /**
     * Creates one.
     *
     * @param packBytes a pack that is larger is finished
     * @param afterPack is done when a pack is safe and seen
     */
    PackWriter(PieceIndex index, Folder folder, @Nullable KeyProvider keys, int packBytes, Step afterPack) {
        this.index = index;
        this.folder = folder;
        this.keys = RepositoryKeys.writing(keys, index.key());
        this.packBytes = packBytes;
        this.afterPack = afterPack;
    }

    /**
     * Gives a piece.
     *
     * @param piece not to be changed afterwards
     */
    void add(byte[] piece, Taker taker) throws IOException {
        add(piece, PackedRecord::of, taker);
    }

    /** The same with another way to compress it. */
    void add(byte[] piece, Function<byte[], PackedRecord> packing, Taker taker) throws IOException {
        FutureTask<Made> task = new FutureTask<>(() -> made(piece, packing));
        THREADS.execute(task);
        turns.add(new Turn(task, piece.length, taker));
        ahead += piece.length;
        takeTurns(Math.min(packBytes, MOST_BYTES_AHEAD), MOST_PIECES_AHEAD);
    }

    private Made made(byte[] piece, Function<byte[], PackedRecord> packing) {
        PieceId id = PieceId.of(ByteBuffer.wrap(piece));
        return new Made(id, piece.length, index.has(id) ? null : packing.apply(piece));
    }

    /** Has something done when all pieces that were given before are stored. */
    void then(Step step) throws IOException {
        if (turns.isEmpty() && !taking) {
            step.run();
        } else {
            turns.add(new Turn(null, 0, id -> step.run()));
        }
    }

    /** Stores all that was given; returns when it is safe. */
    void flush() throws IOException {
        takeTurns(-1, -1);
        finishPack();
    }

    /** How many bytes of pieces that nobody had are in finished packs and in the one that is written. */
    long stored() {
        return stored;
    }

    private void takeTurns(int mostAhead, int mostPieces) throws IOException {
        if (taking) {
            return;
        }
        taking = true;
        try {
            while (!turns.isEmpty() && (ahead > mostAhead || turns.size() > mostPieces || isDone(turns.element()))) {
                Turn next = turns.remove();
                ahead -= next.bytes();
                next.taker().take(next.piece() == null ? NONE : store(await(next.piece())));
            }
        } finally {
            taking = false;
        }
    }

    private static boolean isDone(Turn turn) {
        return turn.piece() == null || turn.piece().isDone();
    }

    private PieceId store(Made made) throws IOException {
        PackedRecord record = made.record();
        if (record != null && !index.has(made.id())) {
            BackupFileWriter into = pack;
            if (into == null) {
                into = BackupFileWriter.begin(folder, BackupFile.PACK, index.nextPack(), keys);
                pack = into;
            }
            long at = into.add(PIECE, record);
            int bytes = (int) (into.end() - at);
            index.put(made.id(), new PieceIndex.Place(into.number(), (int) at, bytes, made.length()));
            inPack.add(made.id());
            stored += bytes;
            if (into.end() > packBytes) {
                finishPack();
            }
        }
        return made.id();
    }

    private void finishPack() throws IOException {
        BackupFileWriter full = pack;
        if (full == null) {
            return;
        }
        ByteBuffer entries = ByteBuffer.allocate(inPack.size() * PieceIndex.ENTRY);
        for (PieceId each : inPack) {
            PieceIndex.Place place = Objects.requireNonNull(index.place(each));
            each.write(entries);
            entries.putInt(place.offset()).putInt(place.stored()).putInt(place.length());
        }
        full.finish(INDEX, PackedRecord.of(entries.array()));
        pack = null;
        inPack.clear();
        afterPack.run();
    }

    private static Made await(FutureTask<Made> task) throws IOException {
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

    /** What is in no finished pack is gone; the index tells of it still. */
    @Override
    public void close() throws IOException {
        for (Turn each : turns) {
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
