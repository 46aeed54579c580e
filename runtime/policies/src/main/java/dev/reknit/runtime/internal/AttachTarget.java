package dev.reknit.runtime.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Verifies a process before a command attaches to it. Except on Windows, attaching sends {@code SIGQUIT}, which ends
 * any process that does not handle it.
 */
public final class AttachTarget {
    private static final int SIGQUIT = 3;

    private AttachTarget() {}

    /**
     * Returns normally if the process has loaded a JVM. Where the system does not show a process's libraries, the JDK
     * must list the process, or its executable must be {@code java}.
     *
     * @param isListed whether {@code VirtualMachine.list} has the process; it omits JVMs without performance data
     * @throws IOException if there is no such process, it is not known to be a JVM, or the signal would end it
     */
    public static void requireJvm(long pid, BooleanSupplier isListed) throws IOException {
        if (!OperatingSystem.IS_WINDOWS) {
            requireJvm(pid, Path.of("/proc", Long.toString(pid), "maps"), isListed);
        }
    }

    static void requireJvm(long pid, Path maps, BooleanSupplier isListed) throws IOException {
        ProcessHandle process = ProcessHandle.of(pid).orElseThrow(() -> new IOException("No such process"));
        boolean isJvm;
        // File names need not be valid UTF-8.
        try (Stream<String> mappings = Files.lines(maps, StandardCharsets.ISO_8859_1)) {
            isJvm = mappings.anyMatch(each -> each.contains("/libjvm.so"));
        } catch (IOException | UncheckedIOException hidden) {
            isJvm = ("/" + process.info().command().orElse("")).endsWith("/java") || isListed.getAsBoolean();
        }
        if (!isJvm) {
            throw new IOException("the process is not a JVM, or is not visible as one to this user");
        }
        Path status = maps.resolveSibling("status");
        if (Files.isReadable(status) && !survivesAttaching(pid, status)) {
            throw new IOException("the process does not handle SIGQUIT, which attaching sends; start it without -Xrs,"
                    + " or without -XX:+DisableAttachMechanism");
        }
    }

    /** Returns whether a process handles the signal, or needs none because it listens already, as with -Xrs. */
    private static boolean survivesAttaching(long pid, Path status) throws IOException {
        String innermostPid = Long.toString(pid);
        for (String line : Files.readAllLines(status, StandardCharsets.ISO_8859_1)) {
            String last = line.substring(line.lastIndexOf('\t') + 1).strip();
            if (line.startsWith("SigCgt:") && new BigInteger(last, 16).testBit(SIGQUIT - 1)) {
                return true;
            } else if (line.startsWith("NSpid:")) {
                innermostPid = last;
            }
        }
        return Files.exists(status.resolveSibling("root/tmp/.java_pid" + innermostPid));
    }
}
