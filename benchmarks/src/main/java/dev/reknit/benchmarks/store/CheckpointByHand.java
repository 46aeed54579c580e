package dev.reknit.benchmarks.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Performs only the disk operations of an incremental checkpoint. It fsyncs the earlier calls in the journal, the
 * checkpoint file and its directory entry, and the checkpoint's journal entry. Any additional time that a real
 * checkpoint takes is Reknit's overhead.
 */
final class CheckpointByHand implements AutoCloseable {
    private static final int ENTRY_BYTES = 56;

    private final Path folder;
    private final FileChannel log;

    CheckpointByHand(Path folder) throws IOException {
        this.folder = folder;
        this.log = FileChannel.open(
                folder.resolve("log"), StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND);
    }

    /** Writes calls and a checkpoint of the given sizes in bytes, and returns the elapsed nanoseconds. */
    long write(int calls, int checkpoint) throws IOException {
        byte[] contents = new byte[checkpoint];
        long begin = System.nanoTime();
        append(calls);
        try (ForcedFile file = new ForcedFile(folder)) {
            file.write(contents);
        }
        append(ENTRY_BYTES);
        return System.nanoTime() - begin;
    }

    private void append(int bytes) throws IOException {
        ByteBuffer records = ByteBuffer.allocate(bytes);
        while (records.hasRemaining()) {
            int unused = log.write(records);
        }
        log.force(false);
    }

    @Override
    public void close() throws IOException {
        log.close();
    }
}
