/** Deduplicated, verified backups of stores and folders. */
module dev.reknit.backup {
    requires transitive dev.reknit.store;
    requires static org.jspecify;

    exports dev.reknit.runtime.backup;
}
