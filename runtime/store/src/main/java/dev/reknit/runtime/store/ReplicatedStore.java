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
 * A store whose objects are replicated: several processes hold them at the same time, and each executes every journaled
 * call in the same order. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public interface ReplicatedStore extends AutoCloseable {
    /** The prefix of the name of a member's folder, within the store's folder. */
    String FOLDER = "replica-";

    /** Returns the group id that the members of a store share. It also names the folder with each member's log. */
    static UUID id(String store) {
        return UUID.nameUUIDFromBytes(("reknit store " + store).getBytes(StandardCharsets.UTF_8));
    }

    /**
     * The outcome of a call.
     *
     * @param failure the exception that it threw; null if it returned
     */
    record Outcome(@Nullable Object result, @Nullable Throwable failure) {}

    /**
     * A call, encoded by a replica.
     *
     * @param index the index of its log entry; 0 if unknown
     * @param millis the time of the call
     */
    record TimedCall(long index, long millis, byte[] call) {}

    /**
     * The saved data of an object.
     *
     * @param state the state that a replica saved
     * @param index the index of the last call that the state includes
     * @param later the calls since then
     */
    record Saved(byte[] state, long index, List<TimedCall> later) {}

    /** A sequence of tentative calls on a {@link Replica}, which can still be rolled back. */
    interface Trial {
        /** As {@link Replica#make}. */
        Outcome make(byte[] call, long millis);

        /** As {@link #make}, for the call of another process. Only that process reports the rollback of the call. */
        default Outcome makeForAnother(byte[] call, long millis) {
            return make(call, millis);
        }

        /** Returns false if an argument of the last call had other fields than in this version of the application. */
        default boolean hasReadAllArguments() {
            return true;
        }

        /** As {@link Replica#save}. Must be called after {@link #fingerprint}. */
        byte[] save();

        /** Returns a fingerprint of all changes to the state. The trial accepts no further calls afterwards. */
        byte[] fingerprint();

        /**
         * Returns whether the changes match a {@link #fingerprint} from any process. The trial accepts no further calls
         * afterwards.
         */
        boolean matches(byte[] fingerprint);
    }

    /**
     * This process's instance of a replicated object. Only the store changes it; read-only methods may be called at any
     * time.
     */
    interface Replica {
        /** Returns the object's identity, which is the same in all processes. */
        Member member();

        /**
         * Executes a call that a replica of the object has encoded.
         *
         * @param millis the time of the call, in milliseconds since the epoch
         * @throws RuntimeException if this version of the application cannot execute it; nothing has changed
         */
        Outcome make(byte[] call, long millis);

        /** Runs a task, and rolls back its calls if it returns false or throws. Returns whether they were committed. */
        default boolean tentatively(Predicate<Trial> task) {
            throw new UnsupportedOperationException(this + " cannot roll calls back");
        }

        /** Returns the former names of the object's class. */
        List<String> formerNames();

        /** Returns whether the object was changed outside of a replicated call, and so must be reloaded. */
        boolean isSpoiled();

        /** Runs a task while readers of the object are excluded. */
        void exclusively(Runnable task);

        /** As {@link #exclusively}, but may return false instead of waiting longer than {@code nanos}. */
        default boolean tryExclusively(long nanos, Runnable task) {
            exclusively(task);
            return true;
        }

        /**
         * Returns whether the instance represents its key rather than one object, so that it restarts with a new state
         * when another process removes the object.
         */
        default boolean outlivesRemoval() {
            return false;
        }

        /** Returns the state of a newly constructed object with this key; null if none can be constructed. */
        default byte @Nullable [] newState() {
            return null;
        }

        /** Rejects all further calls, because the object was removed. Does not wait. */
        default void removed() {}

        /**
         * Returns whether the class's triggers request a checkpoint, given the number of unsaved calls and the age of
         * the oldest.
         */
        boolean isDue(long calls, long nanos);

        /**
         * Returns the encoded state.
         *
         * @throws dev.reknit.StateCaptureException if a value cannot be saved
         */
        byte[] save();

        /**
         * Loads a state that a replica has saved.
         *
         * @throws RuntimeException if this version of the application cannot read it; the object may be partly loaded
         */
        void load(byte[] state);

        /** Encodes the result of a call for another process. Returns null if it cannot be saved. */
        byte @Nullable [] encode(@Nullable Object result);

        /** Decodes the result of {@link #encode}. */
        @Nullable
        Object decode(byte[] result);
    }

    /**
     * Recovers a newly constructed object from the store that this process used before it joined a cluster, if that
     * store applies to its class. All members start from that state.
     *
     * @throws StoreException if that store cannot be opened
     */
    void before(Member object, Consumer<Store> recovery);

    /**
     * Registers a newly constructed object, and loads its replicated state if this member has any.
     *
     * @throws IllegalStateException if this process already has an instance of the object
     * @throws RuntimeException if the state cannot be restored
     */
    void join(Replica replica);

    /**
     * Replicates a call, and waits until it is committed.
     *
     * @param method the called method, for messages
     * @param memory shared by the caller's attempts, which count as one call
     * @return the result of the call
     * @throws dev.reknit.NoQuorumException if the call was not executed
     * @throws dev.reknit.OutcomeUnknownException if it may or may not have been executed
     * @throws Throwable the exception that the call threw
     */
    @Nullable
    Object call(Replica replica, byte[] call, String method, CallMemory memory) throws Throwable;

    /**
     * Waits until the local object includes every call that has returned in any process.
     *
     * @param method the method that is about to read the object, for messages
     * @throws dev.reknit.NoQuorumException if that cannot be confirmed
     */
    void awaitNewest(Replica replica, String method);

    /** Writes the state of the objects to this member's disk. */
    void save();

    /** Unregisters an instance, so that the object may be constructed again. */
    void leave(Replica replica);

    /** Returns the existing objects. */
    List<Member> objects();

    /**
     * Returns up to {@code limit} keys of the objects with a name, in order. The keys start after the key
     * {@code after}, or at the beginning if that is null.
     */
    default List<String> keys(String name, @Nullable String after, int limit) {
        return objects().stream()
                .filter(each -> each.name().equals(name))
                .map(Member::key)
                .filter(key -> key != null && (after == null || key.compareTo(after) > 0))
                .sorted()
                .limit(limit)
                .toList();
    }

    /** Returns whether an object exists, taking into account every call that has returned in any process. */
    default boolean exists(Member object) {
        return objects().contains(object);
    }

    /** Returns the instance that this process has joined for an object, or null. */
    default @Nullable Replica replica(Member object) {
        return null;
    }

    /**
     * Releases the instance of an object if the object was removed or nothing else refers to the instance, so that
     * another instance can join.
     */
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

    /** Stops this member. The others continue. */
    @Override
    void close();
}
