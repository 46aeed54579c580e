package dev.reknit.runtime.store;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The process that holds a folder, as recorded in the file of its {@link FolderLock}.
 *
 * @param process a description of the process; empty if the folder is free
 * @param file the identity (file key) of the lock file that this was written to; null if it is not recorded
 */
record FolderHolder(String process, @Nullable String file) {
    private static final Pattern TEXT = Pattern.compile("([^\n]*)(?:\nfile ([^\n]*)\n)?.*", Pattern.DOTALL);
    private static final Pattern PROCESS = Pattern.compile("process (\\d{1,18}) on (.*), started (\\S+)");

    /** The tolerance for start times, which are rounded, and are derived from the rounded boot time. */
    private static final Duration SAME_START = Duration.ofSeconds(1);

    private static volatile @Nullable String knownHost;

    static FolderHolder ofThisProcess(@Nullable String file) {
        ProcessHandle process = ProcessHandle.current();
        Instant started = process.info().startInstant().orElse(Instant.EPOCH).truncatedTo(ChronoUnit.SECONDS);
        return new FolderHolder("process " + process.pid() + " on " + host() + ", started " + started, file);
    }

    /** Returns the name of this machine. A successful lookup is not repeated, because it can take seconds. */
    static String host() {
        try {
            String host = knownHost;
            if (host == null) {
                host = InetAddress.getLocalHost().getHostName();
                knownHost = host;
            }
            return host;
        } catch (UnknownHostException e) {
            return "an unnamed host";
        }
    }

    /** Parses the result of {@link #text}. Earlier versions wrote only its first line. */
    static FolderHolder parse(String text) {
        Matcher matcher = TEXT.matcher(text);
        return matcher.matches()
                ? new FolderHolder(matcher.group(1).strip(), matcher.group(2))
                : new FolderHolder("", null);
    }

    /** Reads the holder of a folder without locking it. A lock file that cannot be read names nobody. */
    static FolderHolder of(Path folder) {
        try {
            return parse(Files.readString(folder.resolve(FolderLock.NAME)));
        } catch (IOException noLock) {
            return parse("");
        }
    }

    String text() {
        return file == null ? process : process + "\nfile " + file + "\n";
    }

    boolean isNobody() {
        return process.isEmpty();
    }

    /** Returns whether the holder is another live process on this machine that wrote to the same lock file. */
    boolean isAliveBeside(FolderHolder self) {
        return file != null && file.equals(self.file) && otherLocalProcess() != null;
    }

    /**
     * Returns the id of the holder; null unless it is another live process on this machine. A zombie process still has
     * its id, but no command. The start time distinguishes a later process that has got the same id.
     */
    @Nullable
    Long otherLocalProcess() {
        Matcher named = PROCESS.matcher(process);
        if (!named.matches() || !named.group(2).equals(host())) {
            return null;
        }
        long pid = Long.parseLong(named.group(1));
        boolean isAlive = pid != ProcessHandle.current().pid()
                && ProcessHandle.of(pid)
                        .map(ProcessHandle::info)
                        .filter(each ->
                                each.command().isPresent() || each.arguments().isPresent())
                        .flatMap(ProcessHandle.Info::startInstant)
                        .filter(each -> isNear(each, named.group(3)))
                        .isPresent();
        return isAlive ? pid : null;
    }

    /** Returns whether the holder ran on this machine, where no process has its id any longer. */
    boolean hasEnded() {
        Matcher named = PROCESS.matcher(process);
        return named.matches()
                && ProcessHandle.of(Long.parseLong(named.group(1))).isEmpty()
                && named.group(2).equals(host());
    }

    private static boolean isNear(Instant started, String recorded) {
        try {
            Duration apart = Duration.between(Instant.parse(recorded), started.truncatedTo(ChronoUnit.SECONDS));
            return apart.abs().compareTo(SAME_START) <= 0;
        } catch (DateTimeParseException notOurs) {
            return false;
        }
    }
}
