package dev.reknit.runtime.store;

import dev.reknit.runtime.CallMemory;
import dev.reknit.runtime.store.SharedStore.Member;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A place where several processes have the same objects at the same time: each makes every journaled call, in one order. Safe for use by several threads.
 *
 * @hidden Internal; not part of the API.
 */
public interface ReplicatedStore extends AutoCloseable {
    /** How the name of a member's folder begins, within that of its store. */
    String FOLDER = "replica-";

    /** What the members of a store know each other by; the name of the folder that has the log of each. */
    static UUID id(String store) {
        return UUID.nameUUIDFromBytes(("reknit store " + store).getBytes(StandardCharsets.UTF_8));
    }

    /**
     * What became of a call.
     *
     * @param failure what it threw; null if it returned
     */
    record Outcome(@Nullable Object result, @Nullable Throwable failure) {}

    /**
     * A call as a replica has encoded it.
     *
     * @param index of its entry in the log; 0 if that is not known
     * @param millis when it was made
     */
    record TimedCall(long index, long millis, byte[] call) {}

    /**
     * All that is known of an object.
     *
     * @param state as a replica has saved it
     * @param index of the last call that is in that
     * @param later the calls since then
     */
    record Saved(byte[] state, long index, List<TimedCall> later) {}

    /** Calls on a {@link Replica} that can still be rolled back. */
    interface Trial {
        /** As {@link Replica#make}. */
        Outcome make(byte[] call, long millis);

        /** As {@link Replica#save}. */
        byte[] save();

        /** Returns a hash of all changes so far, in time proportional to them; 0 if it would miss any. */
        long changeHash();

        /** Returns a hash of the whole state, without the values of the object's own final fields. */
        long stateHash();

        /** Returns whether the state equals a saved one, in the fields that both have and that a load would set. */
        boolean holds(byte[] state);
    }

    /** An object as this process has it. The store decides when it changes; calls of its methods that only read may come at any time. */
    interface Replica {
        /** What it is known by, in all processes. */
        Member member();

        /**
         * Makes a call, which a replica of the object has encoded.
         *
         * @param millis when it is made, in ms since 1970-01-01T00:00Z
         * @throws RuntimeException if this version of the program cannot make it; nothing has changed
         */
        Outcome make(byte[] call, long millis);

        /** Returns a hash of its code and final fields. Instances with equal variants compute equal outcomes; 0 is unknown. */
        default long variant() {
            return 0;
        }

        /** Runs a task, and rolls back its calls if it returns false or throws. Returns whether they were committed. */
        default boolean tentatively(Predicate<Trial> task) {
            throw new UnsupportedOperationException(this + " cannot roll calls back");
        }

        /** The names that its class had. */
        List<String> formerNames();

        /** Whether something else than a call has changed it, so that it has to be loaded anew. */
        boolean isSpoiled();

        /** Does something while nobody reads it. */
        void exclusively(Runnable task);

        /** As {@link #exclusively}, but may return false instead of waiting longer than {@code nanos}. */
        default boolean tryExclusively(long nanos, Runnable task) {
            exclusively(task);
            return true;
        }

        /** Returns whether the instance stands for its key, and starts afresh when another process removes the object. */
        default boolean outlivesRemoval() {
            return false;
        }

        /** Returns the state of a newly constructed object with this key; null if none can be constructed. */
        default byte @Nullable [] newState() {
            return null;
        }

        /** Rejects all further calls, because the object was removed. Does not wait. */
        default void removed() {}

        /** Whether its class asks for a checkpoint after so many calls, the first of which was so long ago. */
        boolean isDue(long calls, long nanos);

        /**
         * All that it holds.
         *
         * @throws dev.reknit.StateCaptureException if something cannot be saved
         */
        byte[] save();

        /**
         * Has it hold what a replica has saved.
         *
         * @throws RuntimeException if this version of the program cannot read it; it may hold a part of it
         */
        void load(byte[] state);

        /** What a call returned, for another process; null if it cannot be saved. */
        byte @Nullable [] encode(@Nullable Object result);

        /** Undoes {@link #encode}. */
        @Nullable
        Object decode(byte[] result);
    }

    /**
     * Has an object that was constructed recovered from the store that this process had before it had others, if that takes its class. All begin with that.
     *
     * @throws StoreException if that store cannot be opened
     */
    void before(Member object, Consumer<Store> recovery);

    /**
     * Takes up an object that was constructed. It has what the others have when this returns, if anything is known of it here.
     *
     * @throws IllegalStateException if this process has it already
     * @throws RuntimeException if it cannot be made what it was
     */
    void join(Replica replica);

    /**
     * Has every process make a call, and waits until this is certain.
     *
     * @param method that is called, for messages
     * @param memory of the caller's attempts, which are one call
     * @return what it returned
     * @throws dev.reknit.NoQuorumException if it was not made
     * @throws dev.reknit.OutcomeUnknownException if nobody knows
     * @throws Throwable what it threw
     */
    @Nullable
    Object call(Replica replica, byte[] call, String method, CallMemory memory) throws Throwable;

    /**
     * Waits until an object here has all calls that have returned anywhere.
     *
     * @param method that is about to read it, for messages
     * @throws dev.reknit.NoQuorumException if that cannot be known
     */
    void awaitNewest(Replica replica, String method);

    /** Has what an object holds be on the disk of this process. */
    void save();

    /** Gives up an object, which may be constructed anew. */
    void leave(Replica replica);

    /** The objects that there are. */
    List<Member> objects();

    /** Returns the first keys of the objects with a name, in order, after one key or from the start for null. */
    default List<String> keys(String name, @Nullable String after, int limit) {
        return objects().stream()
                .filter(each -> each.name().equals(name))
                .map(Member::key)
                .filter(key -> key != null && (after == null || key.compareTo(after) > 0))
                .sorted()
                .limit(limit)
                .toList();
    }

    /** Returns whether an object exists, after all calls that have returned anywhere. */
    default boolean exists(Member object) {
        return objects().contains(object);
    }

    /** Returns the instance that this process has joined for an object, or null. */
    default @Nullable Replica replica(Member object) {
        return null;
    }

    /** Lets go of an instance if its object was removed or nothing else refers to it, so that another can join. */
    default void vacate(Member object) {}

    /**
     * Removes objects in all processes.
     *
     * @param erase whether to delete them from the files of all reachable processes before returning
     * @return whether any of them existed
     */
    default boolean remove(List<Member> objects, boolean erase) {
        throw new StoreException("The " + this + " cannot remove objects", null);
    }

    /** Ends the part of this process; others go on. */
    @Override
    void close();
}
