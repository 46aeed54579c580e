/** Durable objects in a database. */
module dev.reknit.jdbc {
    requires transitive dev.reknit.durable;
    requires transitive java.sql;
    requires static dev.reknit.workflow;
    requires static jakarta.transaction;
    requires static com.google.errorprone.annotations;
    requires static org.jspecify;

    exports dev.reknit.jdbc;

    uses java.sql.Driver;

    provides dev.reknit.runtime.lock.LeaseStoreProvider with
            dev.reknit.jdbc.JdbcLeaseStoreProvider;
    provides dev.reknit.runtime.quorum.MemberStoreProvider with
            dev.reknit.jdbc.JdbcMemberStoreProvider;
    provides dev.reknit.runtime.store.FolderLocator with
            dev.reknit.jdbc.JdbcFolderLocator;
    provides dev.reknit.runtime.store.StoreProvider with
            dev.reknit.jdbc.JdbcStoreProvider;
}
