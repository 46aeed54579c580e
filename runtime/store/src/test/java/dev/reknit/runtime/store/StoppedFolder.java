package dev.reknit.runtime.store;

import dev.reknit.runtime.store.internal.ForwardingFolder;
import java.io.IOException;

/** A folder whose process stops at the first fsync of the directory. */
final class StoppedFolder extends ForwardingFolder {
    StoppedFolder(Folder folder) {
        super(folder);
    }

    @Override
    public void sync() throws IOException {
        throw new IOException("the process was stopped");
    }
}
