package dev.reknit.cli.location;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.runtime.store.ReplicatedStore;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the folders of cluster members. A member's folder is inside the store's folder, next to the data that the store
 * had before it joined the cluster.
 */
public final class ClusterFiles {
    private static final String REMEDY = "Back up a running cluster with: reknit cluster PID backup. Convert a stopped"
            + " member's folder into a store with: reknit recover.";

    private ClusterFiles() {}

    /** Returns the warning to print before a store is read, or null if no member is next to it. */
    public static @Nullable String warning(@Nullable Path folder) {
        List<Path> members = folder == null ? List.of() : members(folder);
        return members.isEmpty()
                ? null
                : "The store in " + folder + " predates its cluster. The current data is in " + names(members)
                        + ", which this command does not read. " + REMEDY;
    }

    /**
     * Returns the message for a folder that holds the files of a cluster member instead of a store; null if the folder
     * has no such files.
     */
    public static @Nullable String instead(Path folder) {
        return members(folder).isEmpty() ? null : "it has the files of a cluster member. " + REMEDY;
    }

    public static Path onlyMember(Path folder) {
        List<Path> members = members(folder);
        if (members.size() != 1) {
            throw new CannotException(
                    members.isEmpty()
                            ? folder + " has no cluster member. Specify the folder that contains replica-NAME."
                            : folder + " has several members. Specify one of its folders: " + names(members) + ".");
        }
        return members.get(0);
    }

    private static List<Path> members(Path folder) {
        if (hasMark(folder) && (hasName(folder.toAbsolutePath().normalize()) || Files.exists(folder.resolve("lock")))) {
            return List.of(folder);
        }
        File[] children = folder.toFile().listFiles(each -> each.getName().startsWith(ReplicatedStore.FOLDER));
        return children == null
                ? List.of()
                : Stream.of(children)
                        .map(File::toPath)
                        .filter(ClusterFiles::hasMark)
                        .sorted()
                        .toList();
    }

    private static boolean hasName(Path folder) {
        return String.valueOf(folder.getFileName()).startsWith(ReplicatedStore.FOLDER);
    }

    private static boolean hasMark(Path folder) {
        return Files.isRegularFile(folder.resolve("member"));
    }

    private static String names(List<Path> members) {
        return members.stream().map(each -> each.getFileName().toString()).collect(Collectors.joining(", "));
    }
}
