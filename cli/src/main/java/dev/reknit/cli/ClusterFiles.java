package dev.reknit.cli;

import dev.reknit.runtime.store.ReplicatedStore;
import java.io.File;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tells of the files of a cluster's members, which no command reads. They are within the folder of a store, beside what that had before the cluster. */
final class ClusterFiles {
    private static final String CURE = "A member checks its files when it starts. To see the objects, make a backup"
            + " (reknit cluster PID backup) and restore it to another folder.";

    private ClusterFiles() {}

    /** What to say before the store in a folder is read; null unless there is a member beside it. */
    static @Nullable String warning(@Nullable Path folder) {
        String members = folder == null ? "" : members(folder);
        return members.isEmpty()
                ? null
                : "The store in " + folder + " is of the time before its cluster. What the objects hold now is in "
                        + members + ", which is not read. " + CURE;
    }

    /** What a folder without a store has of a cluster; null if nothing. */
    static @Nullable String instead(Path folder) {
        return isOfMember(folder.toFile()) || !members(folder).isEmpty()
                ? "it has the files of a member of a cluster. " + CURE
                : null;
    }

    private static String members(Path folder) {
        File[] members = folder.toFile()
                .listFiles(each -> each.getName().startsWith(ReplicatedStore.FOLDER) && isOfMember(each));
        return members == null
                ? ""
                : Stream.of(members).map(File::getName).sorted().collect(Collectors.joining(", "));
    }

    private static boolean isOfMember(File folder) {
        return new File(folder, "member").isFile();
    }
}
