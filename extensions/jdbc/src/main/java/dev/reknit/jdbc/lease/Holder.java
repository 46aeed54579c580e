package dev.reknit.jdbc.lease;

import dev.reknit.runtime.store.SharedFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/**
 * The holder of a lease.
 *
 * @param words a description for messages; empty if there is no holder
 * @param process the ids of the machine, the process, the loaded copy of this class and this acquisition
 */
public record Holder(String words, String process) {
    private static final String HERE = UUID.randomUUID().toString();
    private static final String MACHINE = machine();
    private static final String SELF = SharedFiles.thisProcess();
    private static final int PARTS = 4;

    /** Returns a holder for one acquisition by this process. */
    public static Holder ofThisProcess() {
        String process = MACHINE + " " + ProcessHandle.current().pid() + " " + HERE + " " + UUID.randomUUID();
        return new Holder(SELF, process);
    }

    /**
     * Returns an id of the current boot and PID namespace, within which processes can see each other. On systems other
     * than Linux, the id is unique to this process, so no other process is ever considered to have exited.
     */
    private static String machine() {
        try {
            String boot =
                    Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
            return boot + "/" + Files.readSymbolicLink(Path.of("/proc/self/ns/pid"));
        } catch (IOException | UnsupportedOperationException e) {
            return HERE;
        }
    }

    /** Returns whether the holder is this process. */
    public boolean isHere() {
        return process.contains(" " + HERE + " ");
    }

    /**
     * Returns whether this holder and the given holder represent the same acquisition. A holder may append to its
     * {@code process} later.
     */
    public boolean is(Holder acquired) {
        return process.startsWith(acquired.process);
    }

    /**
     * Returns a copy of this holder that is never considered {@linkplain #isGone gone}, for a lease that must outlast
     * its holder.
     */
    Holder lasting() {
        return new Holder(words, process + " lasting");
    }

    /** Returns whether the holder ran on this machine and has certainly exited. Otherwise its lease has to expire. */
    public boolean isGone() {
        String[] parts = process.split(" ");
        return parts.length == PARTS && parts[0].equals(MACHINE) && hasEnded(Path.of("/proc"), parts[1]);
    }

    /**
     * Returns whether a process has certainly ended. A missing process proves nothing if {@code /proc} hides the
     * processes of other users, or belongs to another PID namespace.
     */
    static boolean hasEnded(Path proc, String pid) {
        try {
            if (!Files.readSymbolicLink(proc.resolve("self"))
                    .toString()
                    .equals("" + ProcessHandle.current().pid())) {
                return false;
            }
            if (Files.notExists(proc.resolve(pid))) {
                return !Files.readString(proc.resolve("self/mounts"), StandardCharsets.ISO_8859_1)
                        .contains("hidepid=");
            }
            // The main thread can be a zombie while other threads still run.
            String status = Files.readString(proc.resolve(pid).resolve("status"), StandardCharsets.ISO_8859_1);
            return status.contains("\nState:\tZ") && status.contains("\nThreads:\t1\n");
        } catch (IOException | UnsupportedOperationException unknown) {
            return false;
        }
    }
}
