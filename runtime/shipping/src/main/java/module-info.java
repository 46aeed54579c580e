/** Log shipping to a standby site, takeover, and the Paxos quorum that elects the primary. */
module dev.reknit.shipping {
    requires transitive dev.reknit.store;
    requires static org.jspecify;

    exports dev.reknit.runtime.quorum;
    exports dev.reknit.runtime.shipping;

    provides dev.reknit.runtime.lock.LeaseStoreProvider with
            dev.reknit.runtime.quorum.QuorumLeaseStoreProvider;
}
