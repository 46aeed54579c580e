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
 * Who has a folder, as it stands in the {@link FolderLock}'s file.
 *
 * @param process in words; empty for nobody
 * @param file what tells the file from others, in which this was written; null if it does not say
 */
record FolderHolder(String process, @Nullable String file) {
    private static final Pattern TEXT = Pattern.compile("([^\n]*)(?:\nfile ([^\n]*)\n)?.*", Pattern.DOTALL);
    private static final Pattern PROCESS = Pattern.compile("process (\\d{1,18}) on (.*), started (\\S+)");

    /** Computed from the time of the machine's start, which is rounded, and rounded itself. */
    private static final Duration SAME_START = Duration.ofSeconds(1);

    static FolderHolder ofThisProcess(@Nullable String file) {
        ProcessHandle process = ProcessHandle.current();
        Instant started = process.info().startInstant().orElse(Instant.EPOCH).truncatedTo(ChronoUnit.SECONDS);
        return new FolderHolder("process " + process.pid() + " on " + host() + ", started " + started, file);
    }

    static String host() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "an unnamed host";
        }
    }

    /** Reads {@link #text}, or what versions before this one wrote, which is the first line. */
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
     * Whether this is another process of the same machine that is there, and wrote this in the same file. A process that has ended
     * and that nobody has waited for has a number still, and no command.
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

    private static boolean isNear(Instant started, String told) {
        try {
            Duration apart = Duration.between(Instant.parse(told), started.truncatedTo(ChronoUnit.SECONDS));
            return apart.abs().compareTo(SAME_START) <= 0;
        } catch (DateTimeParseException notOurs) {
            return false;
        }
    }
}
