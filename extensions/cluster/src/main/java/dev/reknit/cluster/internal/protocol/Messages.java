package dev.reknit.cluster.internal.protocol;

import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.StoreException;

/** Texts that several packages use in errors and events. */
public final class Messages {
    /** Why a member of an earlier generation of the cluster is rejected. */
    public static final String FORMER_MEMBER = "its data belongs to a cluster that was replaced by a recovery. Stop it,"
            + " move its folder away, and start it again to join the new cluster";

    private Messages() {}

    /** Returns the name of an object, with its key. */
    public static String text(Member object) {
        return object.key() == null ? object.name() : object.name() + " \"" + object.key() + "\"";
    }

    public static StoreException lockLost(Member object, String why) {
        return new StoreException(
                "Nothing was written to " + text(object) + " by a method that has lost its lock: " + why + ".", null);
    }
}
