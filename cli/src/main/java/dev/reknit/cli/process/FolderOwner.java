package dev.reknit.cli.process;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.runtime.durable.StoreMXBean;
import dev.reknit.runtime.internal.Locations;
import dev.reknit.runtime.store.SharedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the application that has the store in a folder open. */
public final class FolderOwner {
    private static final Pattern LOCK =
            Pattern.compile("process (\\d{1,18}) on (.*), started (\\d{4}-[\\d-]{5}T[\\d:]{8}Z)");

    /** The tolerance for start times, which are rounded. */
    private static final Duration SAME_START = Duration.ofSeconds(2);

    private FolderOwner() {}

    /** Returns the id of the process that the folder's lock names; null unless it is another one on this machine. */
    public static @Nullable Long pid(@Nullable Path folder) {
        try {
            Matcher lock = LOCK.matcher(folder == null ? "" : Files.readString(folder.resolve("lock")));
            if (!lock.lookingAt() || !lock.group(2).equals(SharedFiles.thisHost())) {
                return null;
            }
            Instant recorded = Instant.parse(lock.group(3));
            // The start time distinguishes a later process that has got the same id.
            return ProcessHandle.of(Long.parseLong(lock.group(1)))
                    .filter(each -> !each.equals(ProcessHandle.current()))
                    .filter(each -> each.info()
                            .startInstant()
                            .filter(start ->
                                    Duration.between(recorded, start).abs().compareTo(SAME_START) < 0)
                            .isPresent())
                    .map(ProcessHandle::pid)
                    .orElse(null);
        } catch (IOException noLock) {
            return null;
        }
    }

    /** Returns the name of a folder's store in a process. Throws if the process has not opened it, as with a copy. */
    public static String storeName(LiveProcess process, Path folder) throws IOException {
        Path base = Locations.path(process.systemProperties().getOrDefault("user.dir", "."));
        for (Map.Entry<String, StoreMXBean> each : process.storesIfAny().entrySet()) {
            String where = each.getValue().getWhere();
            Path open = where.contains("jdbc:") ? null : base.resolve(where);
            if (open != null && Files.isDirectory(open) && Files.isSameFile(open, folder)) {
                return each.getKey();
            }
        }
        throw notOpen(folder);
    }

    /** Returns the rejection of a change to the runs of a store that no application on this machine has open. */
    public static CannotException notOpen(Object place) {
        return new CannotException("Only the application can change the runs in " + place
                + ". Start it, or pass its process id on its machine.");
    }
}
