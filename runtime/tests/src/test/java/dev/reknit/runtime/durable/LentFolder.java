package dev.reknit.runtime.durable;

import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.internal.ForwardingFolder;

/** A folder that several stores are given one after the other, so that none may close it. */
public final class LentFolder extends ForwardingFolder {
    public LentFolder(Folder folder) {
        super(folder);
    }

    @Override
    public void close() {}
}
