package dev.reknit.runtime.durable;

import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.internal.ForwardingFolder;

/** A folder that several stores are given one after the other, so that none may close it. */
final class LentFolder extends ForwardingFolder {
    LentFolder(Folder folder) {
        super(folder);
    }

    @Override
    public void close() {}
}
