package dev.reknit.cluster.internal.protocol;

import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.StoreException;

/** Texts that several packages use in errors and events. */
public final class Messages {
    /** Why a member of an earlier generation of the cluster is rejected. */
    public static final String FORMER_MEMBER = "its data belongs to a cluster that was replaced by a recovery. Stop it,"
            + " move its folder away, and start it again to join the new cluster";

    /** The problem of a member that lacks a request, or a part of its report. */
    public static final String TOO_OLD =
            "it runs a release of Reknit that cannot share a cluster with this one; stop that member, and update it";

    private Messages() {}

    /** Returns the name of an object, with its key. */
    public static String text(Member object) {
        return object.key() == null ? object.name() : object.name() + " \"" + object.key() + "\"";
    }

    /**
     * Returns the message that a member cannot obtain the recorded outcome of a call. The text starts with a verb, and
     * the caller prepends the member's name.
     */
    public static String gap(Member object, long place) {
        return "computes another outcome for " + text(object) + " than the call of entry " + place
                + " had, and has not got the state from another member. Start the members that are down. If none has it,"
                + " start one with the code and settings that it had then, and read the object there. To replace the"
                + " outcome by that of the running version instead: reknit cluster PID skip " + place;
    }

    public static StoreException lockLost(Member object, String why) {
        return new StoreException(
                "Nothing was written to " + text(object) + " by a method that has lost its lock: " + why + ".", null);
    }
}
