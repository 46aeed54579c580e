package dev.reknit.programs;

/** A program that moves parcels between depots. Like a {@link Program}, it is loaded twice: woven, and plain. */
public interface Shipping {

    /** The calls. Those up to {@link #RETURN} concern only their parcel, so calls on different parcels commute. */
    enum Call {
        CREATE,
        DROP,
        SCAN,
        RESCAN,
        WEIGH,
        MEASURE,
        STAMP,
        TAG,
        NOTE,
        DECLARE,
        /** Gives the parcel new parts. */
        REPACK,
        LABEL,
        SCAN_ATOMICALLY,
        OVERWRITE,
        DUPLICATE,
        MOVE,
        MOVE_AND_SCAN,
        /** Changes the parcel on its way, or gives it new parts, in one transaction. */
        MOVE_AND_CHANGE,
        HAND_OVER,
        /** Changes the parcel, or gives it new parts, between two journaled calls. */
        CHANGE_AND_HAND_OVER,
        /** Takes the parcel out, changes it outside of calls, and puts it back. */
        INSPECT,
        RETURN,
        /** Moves all parcels to the other depot, and then removes the first depot. */
        CLOSE,
        /** Like {@link #CLOSE}, but the parcels are taken from the already removed object. */
        SALVAGE,
        /** Takes the parcel out and releases its depot, before it changes the parcel and hands it over. */
        DETOUR,
        /** Like {@link #DETOUR}, but the transaction that stores the parcel changes it. */
        DETOUR_AND_CHANGE,
        RELEASE,
        CHECKPOINT
    }

    /** The calls that change all declarations of a depot, without calling that depot. */
    enum Batch {
        /** A journaled call on another depot gets all of them. */
        JOURNALED,
        ATOMIC,
        /** Each one has an atomic call of its own. */
        ATOMIC_EACH
    }

    /** Gets the declarations of a depot from getters, and passes them to calls that change them. */
    void declareAll(Batch batch, String depot, String other, int value, boolean fails);

    /** Keeps the depots in the default store instead of in memory. */
    void useStore();

    /**
     * Makes a call.
     *
     * @param value an argument, or the id of a new parcel
     * @param fails whether the call throws after making its changes, in which case it has no effect
     */
    void call(Call call, String depot, String other, int parcel, int value, boolean fails);

    /** Adds parcels with negative ids, from {@code -first} downward. */
    void fill(String depot, int first, int count);

    /** Returns the state of a depot, without the labels. */
    String describe(String depot);

    /** Returns the label that this release has given a parcel; 0 for none. */
    int label(String depot, int parcel);
}
