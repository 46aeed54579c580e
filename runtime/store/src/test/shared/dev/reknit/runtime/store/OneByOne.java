package dev.reknit.runtime.store;

/**
 * Opens stores that perform file operations sequentially, so that a crash suite sees the same operations in each run.
 */
public final class OneByOne {
    private OneByOne() {}

    /** Like {@link FolderStore#open(Folder, FolderStoreSettings)}, but the thread that needs a segment creates it. */
    public static FolderStore open(Folder folder, FolderStoreSettings settings) {
        return FolderStore.open(folder, settings, Runnable::run);
    }
}
