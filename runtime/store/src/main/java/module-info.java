/** Write-ahead logs and snapshots: the store SPI and the embedded store in a folder. */
@SuppressWarnings("module") // The modules of the qualified export are built later.
module dev.reknit.store {
    requires transitive dev.reknit.policies;
    requires jdk.management;
    requires static com.github.luben.zstd_jni;
    requires static com.google.errorprone.annotations;
    requires static org.jspecify;
    requires static org.junit.platform.launcher;

    exports dev.reknit.runtime.store;
    exports dev.reknit.runtime.store.internal to
            dev.reknit.backup,
            dev.reknit.durable,
            dev.reknit.jdbc,
            dev.reknit.shipping;
    exports dev.reknit.runtime.store.lifecycle to
            dev.reknit.durable,
            dev.reknit.workflow;

    uses dev.reknit.runtime.store.FolderLocator;
    uses dev.reknit.runtime.store.KeyProvider;
    uses dev.reknit.runtime.store.StoreProvider;
}
