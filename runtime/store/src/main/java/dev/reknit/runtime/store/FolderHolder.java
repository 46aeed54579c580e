package dev.reknit.runtime.store;

import java.net.InetAddress;
import java.net.UnknownHostException;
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

    String text() {
        return file == null ? process : process + "\nfile " + file + "\n";
    }

    boolean isNobody() {
        return process.isEmpty();
    }

    /**
     * Returns whether the holder is another live process on this machine that wrote to the same lock file. A zombie
     * process still has its id, but no command.
     */
    boolean isAliveBeside(FolderHolder self) {
        Matcher there = PROCESS.matcher(process);
        Matcher here = PROCESS.matcher(self.process);
        if (file == null || !file.equals(self.file) || !there.matches() || !here.matches()) {
            return false;
        }
        if (!there.group(2).equals(here.group(2)) || there.group(1).equals(here.group(1))) {
            return false;
        }
        return ProcessHandle.of(Long.parseLong(there.group(1)))
                .map(ProcessHandle::info)
                .filter(each -> each.command().isPresent() || each.arguments().isPresent())
                .flatMap(ProcessHandle.Info::startInstant)
                .filter(each -> isNear(each, there.group(3)))
                .isPresent();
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
