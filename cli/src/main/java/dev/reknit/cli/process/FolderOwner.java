package dev.reknit.cli.process;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.runtime.durable.StoreMXBean;
import dev.reknit.runtime.internal.Locations;
import dev.reknit.runtime.store.SharedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the application that has the store in a folder open. */
public final class FolderOwner {
    private FolderOwner() {}

    /** Returns the id of the process that the folder's lock names; null unless it is another one on this machine. */
    public static @Nullable Long pid(@Nullable Path folder) {
        return folder == null ? null : SharedFiles.holderPid(folder);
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
