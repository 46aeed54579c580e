/** Write-ahead logs and snapshots: the store SPI and the embedded store in a folder. */
module dev.reknit.store {
    requires transitive dev.reknit.policies;
    requires static com.github.luben.zstd_jni;
    requires static org.jspecify;

    exports dev.reknit.runtime.store;

    uses dev.reknit.runtime.store.FolderLocator;
    uses dev.reknit.runtime.store.KeyProvider;
    uses dev.reknit.runtime.store.StoreProvider;
}
