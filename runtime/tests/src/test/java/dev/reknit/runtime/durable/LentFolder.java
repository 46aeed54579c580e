package dev.reknit.runtime.durable;

import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.internal.ForwardingFolder;

/** A folder that several stores use in turn, so none of them may close it. */
public final class LentFolder extends ForwardingFolder {
    public LentFolder(Folder folder) {
        super(folder);
    }

    @Override
    public void close() {}
}
