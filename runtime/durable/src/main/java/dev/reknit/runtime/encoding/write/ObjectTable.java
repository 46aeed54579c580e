package dev.reknit.runtime.encoding.write;

import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.types.ClassTable;
import dev.reknit.runtime.encoding.types.Numbers;
import dev.reknit.runtime.encoding.types.Saveable;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.collections.KeyCount;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The registry of the objects in one <i>graph</i>: a durable object with the objects that it leads to. It gives each
 * object an id, its <i>number</i>, knows which objects are saved, and arranges that their changes are detected. The
 * caller holds the graph's lock. Only the {@link #changeTracker() tracker} may be notified from any thread.
 *
 * <h2>Numbers</h2>
 *
 * <p>Stored records refer to objects by number, so a number never changes and is never reused. An object is in one of
 * three states:
 *
 * <ol>
 *   <li>It is <i>unknown</i> until it has a number. The number 0 stands for none.
 *   <li>It is <i>saved</i> as soon as an encoding reaches it ({@link #findOrAdd}), even before the bytes are durable,
 *       or once recovery has registered it ({@link #put}). Further references to it write only its number.
 *   <li>It is <i>known but unsaved</i> after {@link #forget(long)} or {@link #beginAnew}, because later records cannot
 *       rely on its stored bytes: its commit has failed, a merge has dropped it, or a full checkpoint has begun. The
 *       next encoding that reaches it writes it again, under the same number.
 * </ol>
 *
 * <h2>Changes</h2>
 *
 * <p>A change is detected in one of two ways:
 *
 * <ul>
 *   <li>An object with write barriers stores its number in a field of its own, its {@linkplain Marked mark}. While it
 *       is <i>watched</i>, it reports its next write to the table's {@link TableChangeTracker}, which calls the {@link
 *       Listener}.
 *   <li>All other objects are <i>compared</i>: arrays, most mutable JDK objects, and objects that unwoven code may
 *       write. {@link ComparedObjects} holds their numbers, each with a <i>fingerprint</i>: a hash of the object's last
 *       encoding.
 * </ul>
 *
 * <p>The table keeps no list of changes. Its caller collects them from the undo log, the listener and {@link #compare},
 * and passes them to a {@link GraphEncoding}. The encoding numbers the new objects, and {@linkplain #watch(Object,
 * long) watches} the written ones again. If its bytes are not committed, the caller rolls it back: by {@link
 * GraphEncoding#discard}, or by {@link #forget(List, long)} and {@link #forgetEdits(List)}.
 *
 * <p>An object may be in several graphs, but its mark has only one number. The table whose number is in the mark is the
 * object's <i>owner</i>, and the other tables are its <i>sharers</i>.
 *
 * <p>To <i>forget</i> an object is to mark it as unsaved, and to <i>release</i> it is to hold it weakly. A
 * <i>foreign</i> object may be in other graphs.
 */
public final class ObjectTable extends Numbers {
    /** Receives the writes of the watched objects, and reads and writes their marks. */
    private final TableChangeTracker changeTracker;

    private final ComparedObjects compared = new ComparedObjects();

    /** Numbers the classes of the encoded objects. */
    private final ClassTable classes = new ClassTable();

    /** Encodes one object into a scratch buffer; {@code trial.fingerprint()} is then its fingerprint. */
    private final TrialEncoding trial = new TrialEncoding(this);

    /** Whether this table only reads a graph that another table owns, and so must not change the marks. */
    private boolean isReadOnly;

    // ---- numbers

    /** The lowest number that is neither assigned nor reserved. */
    private long nextNumber = 1;

    /** The numbers of the objects that are saved, or are being saved. */
    private NumberSet saved = new NumberSet();

    /** Whether {@link #compared} may contain a {@link Marked} object, whose mark may then lack its number. */
    private boolean comparesMarkedObjects;

    /** Caches the last class for which {@link #reportsWrites} returned true. */
    private @Nullable Class<?> lastReportingClass;

    // ---- stored data that later records build on

    /** What is stored of each large object, so that only its changes, the <i>edits</i>, need to be written. */
    private final EditHistories histories = new EditHistories(this);

    /** The number of classes that every reader of the next commit already knows. */
    private int classesInLog;

    /**
     * The numbers of the already saved objects that journal records have referred to since a checkpoint file was last
     * begun. A merge of checkpoints sees only the files, where such an object may be unreachable, and must not drop it.
     */
    private NumberSet referred = new NumberSet();

    /** Whether a journal record is being encoded, so that lookups add to {@link #referred}. */
    private boolean gathersReferred;

    /** Also receives these numbers; may be null. */
    private @Nullable LongConsumer onReferred;

    // ---- data of single features, which the numbering does not depend on

    /**
     * The fingerprints of the saved woven objects. Unlike those in {@link #compared}, only a
     * {@link ReflectiveWriteScan} reads them.
     */
    private Fingerprints auditFingerprints = new Fingerprints();

    /** The newly numbered objects that other graphs may still contain, until {@link #takeForeign}. */
    private List<Object> sharedWithOthers = new ArrayList<>(0);

    /** The hash of the values that journaled calls write; null until the first journaled call. */
    private @Nullable WrittenHash writtenHash;

    /** Null unless the graph is in a shared store, and has had instances of unwoven classes. */
    private @Nullable ReloadedParts reloaded;

    /** Receives the writes made outside of scopes. It is called by the writing thread, and must not block. */
    public interface Listener {
        /** Called for the first write to an object since the object was last saved or watched. */
        void written(Object object);

        /**
         * Called when a collection's entry for a key has changed. If it returns false, the whole collection is
         * reported.
         */
        default boolean written(Object collection, @Nullable Object key) {
            return false;
        }

        /**
         * Called when code outside of scopes has obtained an object that cannot report its own changes.
         *
         * @param part an array, a date or similar; or a holder that may have exposed all such objects in it
         */
        default void handedOut(Object part) {}

        /** Called when an object without a mark has joined the graph. */
        default void numbered(Object part) {}

        /** Called, with the graph's lock held, when a rollback has changed the iteration order of a hash table. */
        default void reordered(Object table) {}

        /** Called after a call on another object has ended and rolled back its writes. May block. */
        default void rolledBackByAnother() {}

        /** Called if the graph may be half rolled back, and must not be saved. Must not depend on free heap. */
        default void rollbackFailed() {}

        /** Called when an object was written that other graphs may also contain. It may have left this graph. */
        default void sharedWritten(Object part) {
            written(part);
        }

        /** Returns whether objects may move between this graph and others, and so change their owner. */
        default boolean allowsTakeover() {
            return false;
        }

        /** Returns whether the graph will never be saved again. */
        default boolean isClosed() {
            return false;
        }

        /** Returns whether every call may compare all compared objects while they are few, as a safety net. */
        default boolean allowsFallbacks() {
            return true;
        }
    }

    /** Creates an empty table without a listener. */
    public ObjectTable() {
        this(_ -> {});
    }

    /** Creates an empty table that reports writes to a listener. */
    public ObjectTable(Listener listener) {
        changeTracker = new TableChangeTracker(listener);
    }

    /** Creates a read-only table, which changes no marks, for a graph that another table owns. */
    public static ObjectTable lookingOn() {
        ObjectTable table = new ObjectTable();
        table.isReadOnly = true;
        table.comparesMarkedObjects = true;
        return table;
    }

    /** Restricts encoding to the classes that recovery may instantiate. */
    public void allow(StateTypes readable) {
        classes.allow(readable);
    }

    /** Returns the change tracker that this table's marks refer to. */
    public ChangeTracker changeTracker() {
        return changeTracker;
    }

    /**
     * Returns the listener behind a change tracker, or null if the tracker does not belong to an {@code ObjectTable}.
     */
    public static @Nullable Listener listener(ChangeTracker tracker) {
        return tracker instanceof TableChangeTracker own ? own.listener : null;
    }

    public ClassTable classes() {
        return classes;
    }

    /** Returns the scratch encoder that compares objects with their saved bytes. */
    public TrialEncoding trial() {
        return trial;
    }

    /** Returns the hash of the values that journaled calls write into the graph. */
    public WrittenHash writtenHash() {
        if (writtenHash == null) {
            writtenHash = new WrittenHash(this);
        }
        return writtenHash;
    }

    // ---- numbers

    /** Returns the number of an object, saved or not; 0 if it has none. */
    public long number(Object object) {
        if (!(object instanceof Marked marked)) {
            return compared.find(object);
        }
        long inMark = changeTracker.number(marked);
        return inMark == 0 && comparesMarkedObjects ? compared.find(object) : inMark;
    }

    /** Returns whether an object has been seen in the graph, saved or not. */
    public boolean isKnown(Object object) {
        return number(object) != 0;
    }

    /** Returns whether the number of an object is above {@code last}, an earlier result of {@link #last}. */
    public boolean isNumberedAfter(Object object, long last) {
        return number(object) > last;
    }

    /** Returns the last number that was assigned. */
    public long last() {
        return nextNumber - 1;
    }

    /** Reserves all numbers up to {@code last}, so that new objects get higher ones. */
    public void numberBehind(long last) {
        nextNumber = Math.max(nextNumber, last + 1);
    }

    // ---- from unknown or unsaved to saved: writers call findOrAdd, which combines find and add; loads call put

    /** Returns whether an object is saved, or is being saved. */
    public boolean isSaved(Object object) {
        return isSavedNumber(number(object));
    }

    private boolean isSavedNumber(long number) {
        return number != 0 && saved.has(number);
    }

    /** Returns the number of a saved object; 0 for an unsaved one, which the encoding must then write. */
    @Override
    public long find(Object object) {
        long number = number(object);
        return isSavedNumber(number) ? noteReferred(number) : 0;
    }

    /** Marks an object as saved, and returns its number. An unknown object gets the next one. */
    @Override
    public long add(Object object) {
        return markSaved(object, number(object));
    }

    /**
     * Returns the number of a saved object. Any other object counts as saved from now on, and its number is returned
     * negated, which tells the writer to queue it.
     */
    @Override
    public long findOrAdd(Object object) {
        long number = number(object);
        // In a shared store, a part may return to a former owner, which still has its number.
        if (gathersReferred
                && number != 0
                && reloaded != null
                && object instanceof Marked part
                && ChangeTracker.isShared(part)) {
            addForeign(part);
        }
        return isSavedNumber(number) ? noteReferred(number) : -markSaved(object, number);
    }

    /** Marks an object as saved, and returns its number: {@code known}, or a new one if that is 0. */
    private long markSaved(Object object, long known) {
        if (known == 0) {
            if (reloaded != null) {
                reloaded.checkAdded(object);
            }
            long number = nextNumber;
            put(object, number);
            return number;
        }
        if (!isReadOnly && object instanceof Marked marked && changeTracker.number(marked) == 0) {
            boolean _ = claim(marked, known); // The object had left the graph, and has returned.
        }
        watch(object, known);
        saved.add(known);
        return known;
    }

    /** Registers an object as saved under a given number. */
    public void put(Object object, long number) {
        boolean hasNumberInMark = !isReadOnly && object instanceof Marked marked && claim(marked, number);
        if (!hasNumberInMark || !reportsWrites(object)) {
            addCompared(object, number);
        }
        saved.add(number);
        nextNumber = Math.max(nextNumber, number + 1);
    }

    /**
     * Makes this table the owner of an object, or else one of its sharers. Returns whether the object's mark holds the
     * number.
     */
    private boolean claim(Marked object, long number) {
        boolean owns = changeTracker.takeOver(object, number);
        // Either a former owner remains as a sharer, or this table has to become one.
        boolean isInOtherGraphs = owns ? ChangeTracker.isShared(object) : changeTracker.share(object);
        if (isInOtherGraphs) {
            sharedWithOthers.add(object);
        }
        return owns;
    }

    /** Registers an object whose mark does not hold its number, or whose writes do not all pass barriers. */
    private void addCompared(Object object, long number) {
        compared.put(object, number);
        if (object instanceof Marked) {
            comparesMarkedObjects = true;
            return;
        }
        changeTracker.listener.numbered(object);
        if (reloaded != null) {
            reloaded.removeReplaced(object);
        }
    }

    // ---- from saved to unsaved

    /** Marks all objects as unsaved, for a full checkpoint. They keep their numbers. */
    public void beginAnew() {
        histories.setAside(); // The full encoding takes over those of the objects that it reaches.
        classesInLog = 0;
        saved = new NumberSet();
        auditFingerprints = new Fingerprints();
    }

    /** Marks an object as unsaved, as after a merge has dropped it. It is written again if it becomes reachable. */
    public void forget(long number) {
        histories.forget(number);
        saved.remove(number);
        auditFingerprints.remove(number);
    }

    /** Marks the given objects as unsaved if their number is above {@code last}. They are still watched. */
    public void forget(List<Object> written, long last) {
        for (Object each : written) {
            long number = number(each);
            if (number > last) {
                saved.remove(number);
            }
        }
    }

    // ---- the saved objects that the journal refers to

    /** Sets whether to record the already saved objects that encodings refer to. */
    public void gatherReferred(boolean now, @Nullable LongConsumer listener) {
        gathersReferred = now;
        if (onReferred != listener) {
            onReferred = listener;
        }
    }

    /** Adds the number of a saved object to {@link #referred} if a journal record is being encoded, and returns it. */
    private long noteReferred(long number) {
        if (gathersReferred) {
            referred.add(number);
            if (onReferred != null) {
                onReferred.accept(number);
            }
        }
        return number;
    }

    /** Returns the number of a saved object, and records that the journal refers to it; 0 for an unsaved object. */
    public long refer(Object object) {
        long number = number(object);
        if (!isSavedNumber(number)) {
            return 0;
        }
        referred.add(number);
        return number;
    }

    /** Passes the numbers that the journal has referred to, and that a merge must keep, to a consumer. */
    public void forEachReferred(LongConsumer to) {
        referred.forEach(to);
    }

    /** Clears the {@link #referred} numbers, when a checkpoint file takes over the changes of the journal. */
    public void forgetReferred() {
        referred = new NumberSet();
    }

    // ---- the stored revisions and classes that the next encoding builds on

    public EditHistories histories() {
        return histories;
    }

    /**
     * Causes each collection to be written whole at its next change, since a committed checkpoint has become invalid.
     */
    public void forgetEdits() {
        histories.forgetEdits();
        classesInLog = 0;
    }

    /** Discards the edit histories of an uncommitted encoding's objects, so that no later one repeats its edits. */
    public void forgetEdits(List<Object> written) {
        written.forEach(each -> histories.forget(number(each)));
    }

    /**
     * Notes that the last encoding {@linkplain GraphEncoding#forFile for a file} is durable.
     *
     * @param logBuildsOnIt whether every reader of later checkpoints in the journal has that file
     */
    public void fileWritten(boolean logBuildsOnIt) {
        histories.fileWritten(logBuildsOnIt);
    }

    int classesInLog() {
        return classesInLog;
    }

    void classesInLog(int count) {
        classesInLog = count;
    }

    // ---- objects that report their writes

    /** Returns whether every write to an object is reported or recorded in an undo log. */
    public boolean reportsWrites(Object object) {
        if (object.getClass() == lastReportingClass) {
            return true;
        }
        boolean reports = object instanceof Marked && !CopyRules.isCopied(object);
        if (reports) {
            lastReportingClass = object.getClass();
        }
        return reports;
    }

    /**
     * Starts to track writes to an object that may join the graph, and may have no number until it is saved.
     *
     * @return whether the object has a mark that identifies it later
     */
    public boolean watch(Object object) {
        if (!(object instanceof Marked marked)) {
            return false;
        }
        boolean isWatchedForThisTable = isWatched(marked) && changeTracker.keeps(marked);
        return isWatchedForThisTable || changeTracker.keep(marked, changeTracker.number(marked));
    }

    /** Makes a numbered object report its next write. Does nothing for an object without a mark. */
    public void watch(Object object, long number) {
        if (!(object instanceof Marked marked)) {
            return;
        }
        // The result of keep() only says whether the mark holds the number, which put() has already dealt with.
        if (!isWatched(marked) && changeTracker.number(marked) == number) {
            boolean _ = changeTracker.keep(marked, number); // A write to this table's object has ended the watch.
        } else if (!isReadOnly && ChangeTracker.isShared(marked)) {
            // The mark of a shared object may belong to another table, so only the watch is renewed.
            boolean _ = changeTracker.keep(marked, changeTracker.number(marked));
        }
    }

    /** Returns whether an object will report its next write. That is the sign bit of its mark, which keep sets. */
    private static boolean isWatched(Marked object) {
        return object.reknit$mark() < 0;
    }

    // ---- objects that are compared: which ones they are

    /** Returns whether any object must be compared to detect its changes. */
    public boolean compares() {
        return compared.places() > 0 || changeTracker.hasExposedKeySets();
    }

    /** Returns whether the compared objects are compared on every call: they are small, or in a shared object. */
    public boolean comparesLittle() {
        return (compared.isSmall() && changeTracker.listener.allowsFallbacks())
                || (reloaded != null && reloaded.isShared);
    }

    /** Returns whether an object must be compared to detect changes, and has not been seen in the graph yet. */
    public boolean isNew(Object object) {
        return number(object) == 0 && needsComparison(object);
    }

    private boolean needsComparison(Object object) {
        return !reportsWrites(object) && ComparedObjects.isCompared(object);
    }

    /** Returns whether an object that was handed out is savable, and can then change without reporting it. */
    public boolean changesUnnoticed(Object object) {
        if (object instanceof TrackedCollection) {
            return true; // It is handed out only as the holder of exposed elements, or if it cannot record a change.
        }
        Serializer serializer = Serializers.of(object);
        Descriptor type = serializer.descriptor();
        // An inline value never changes. A fixed type changes only if it is a view that shows another object.
        boolean changes = !type.kind().inline && (!type.isFixed() || serializer.isView(object));
        return changes && !reportsWrites(object) && !isOtherDurableObject(object);
    }

    /**
     * Passes to a consumer the objects in a holder that must be compared to detect a change, or that may lead to such
     * objects.
     */
    public void forEachCompared(Object holder, Consumer<Object> to) {
        if (!isOtherDurableObject(holder)) {
            trial.forEachHeld(holder, each -> {
                if (each instanceof Record || needsComparison(each)) {
                    to.accept(each);
                }
            });
        }
    }

    private boolean isOtherDurableObject(Object object) {
        return SaveableSerializer.isOwner(object) && !isKnown(object);
    }

    // ---- objects that are compared: detecting their changes, and releasing them

    /**
     * Detects changes of the objects that cannot report them.
     *
     * @param known selects the objects that are already known to have changed
     * @param changed receives the objects that differ from their last fingerprint
     */
    public void compare(Predicate<Object> known, Consumer<Object> changed) {
        // Concurrent maps can change through their key sets, which only a KeyCount detects.
        changeTracker.compareKeyCounts(changed);
        compared.compare(trial, known, changed);
    }

    /** Like {@link #compare}, before a call. An object that cannot be saved counts as unchanged. */
    public void compareBeforeCall(Consumer<Object> changed) {
        compared.compareBeforeCall(trial, changed);
    }

    /**
     * Compares the objects in a range of positions in {@link #compared}, and returns the number of positions below that
     * range. The position of an object only decreases, so descending ranges miss no object.
     */
    public int compareRange(int from, int to, Predicate<Object> skipped, Consumer<Object> changed) {
        return compared.compareRange(trial, from, to, skipped, changed);
    }

    /**
     * Returns whether an object differs from its last fingerprint, and renews that, so each change is reported once. An
     * unknown object counts as unchanged.
     *
     * @param otherwise the result if comparing cannot decide, because the object cannot be saved or only an undo log
     *     records its changes
     */
    public boolean isChanged(Object object, boolean otherwise) {
        if (needsComparison(object)) {
            Object backing = Serializers.of(object).shown(object); // A view changes with its collection.
            return backing == null
                    ? compared.isChanged(trial, object, otherwise)
                    : needsComparison(backing) && isChanged(backing, otherwise);
        }
        // For a concurrent map whose key set was handed out, the size serves as the fingerprint.
        boolean isChangedThroughKeySet = KeyCount.isKept(object) && KeyCount.takeChanged(object);
        return isChangedThroughKeySet || otherwise;
    }

    /** Notes that elements of an array were written, without reading it. Returns false if the array is unknown. */
    public boolean outdate(Object array) {
        return compared.outdate(array);
    }

    /**
     * Passes the {@linkplain #outdate outdated} arrays to a consumer. Elements of these arrays other than the written
     * ones may have changed unnoticed.
     */
    public void takeOutdated(Consumer<Object> to) {
        compared.takeOutdated(trial, to);
    }

    /** Weakens all references to compared objects, so that unused ones can be garbage collected. */
    public void release() {
        while (release(Integer.MAX_VALUE)) {}
    }

    /**
     * Replaces up to the given number of strong references with weak ones. That takes time, so call it when no call is
     * waiting.
     *
     * @return whether strong references remain
     */
    public boolean release(int max) {
        return compared.weaken(max);
    }

    // ---- taking fingerprints

    /** Takes the first fingerprint of the objects that have none yet. */
    public void fingerprintNew() {
        compared.fingerprintNew(trial);
    }

    /**
     * Stores the current fingerprint of a woven object, with which a {@link ReflectiveWriteScan} later compares it.
     * Does nothing for other objects.
     */
    public void expect(Object object) {
        long number = wovenNumber(object);
        if (number != 0 && trial.write(object)) {
            auditFingerprints.put(number, trial.fingerprint());
        }
    }

    /** Stores the fingerprint of the object that the {@link #trial} has just encoded, for the next comparison. */
    void storeFingerprint(Object object) {
        long number = wovenNumber(object);
        if (number != 0) {
            if (saved.has(number)) {
                auditFingerprints.put(number, trial.fingerprint());
            }
            return;
        }
        int place = compared.place(object); // Its index among the compared objects; negative if it is not one.
        if (place >= 0) {
            compared.fingerprint(place, trial.fingerprint());
        }
    }

    /** Returns the number of a woven object that reports its writes to this table; 0 for other objects. */
    private long wovenNumber(Object object) {
        return object instanceof Saveable && reportsWrites(object) ? changeTracker.number((Marked) object) : 0;
    }

    Fingerprints fingerprints() {
        return auditFingerprints;
    }

    /** Returns a fingerprint of an object that does not depend on object numbers; 0 if the object cannot be saved. */
    public long fingerprint(Object object) {
        return trial.writeByIdentity(object) ? trial.fingerprint() : 0;
    }

    /** Returns the number of bytes that the last fingerprint covered. */
    public int printedBytes() {
        return trial.length();
    }

    // ---- objects that several graphs share

    /**
     * Returns the objects that were numbered since the last call of this method, and that other graphs may still
     * contain.
     */
    public List<Object> takeForeign() {
        if (sharedWithOthers.isEmpty()) {
            return List.of();
        }
        List<Object> taken = sharedWithOthers;
        sharedWithOthers = new ArrayList<>(0);
        return taken;
    }

    /** Notes that other graphs may contain an object of this one. */
    public void addForeign(Object part) {
        sharedWithOthers.add(part);
    }

    /** Returns whether {@link #takeForeign} would return any objects. */
    public boolean hasForeign() {
        return !sharedWithOthers.isEmpty();
    }

    /**
     * Returns whether an object is reachable from the root. May walk the whole graph, but not into other durable
     * objects.
     */
    public boolean reaches(Object root, Object part) {
        return new GraphWalk(this, root).reaches(part);
    }

    /**
     * Searches the graph for saved objects, and takes over those that are reachable. If an object is not found, the
     * whole graph has been walked, and all unreachable objects count as unsaved from now on, because they may still
     * refer to the missing object.
     *
     * @param parts the objects to find, as an identity set; the reachable ones are removed
     * @param reached receives the reachable objects; if an object of the graph cannot be read, it also receives the
     *     others
     */
    public void search(Object root, Set<Object> parts, Consumer<Object> reached) {
        GraphWalk walk = new GraphWalk(this, root);
        changeTracker.takeOverReachable(walk, parts, reached);
        // An unreadable object may refer to any of the remaining parts, so all of them count as reachable.
        if (walk.isIncomplete()) {
            parts.forEach(reached);
            parts.clear();
        } else if (!parts.isEmpty()) {
            saved.forEach(number -> {
                if (!walk.hasMet(number)) {
                    forget(number);
                }
            });
        }
    }

    /**
     * Arranges that the other graphs sharing an object are notified of changes to the arrays, dates and similar objects
     * in it. Called whenever the object is written: it may have gained such objects, and this graph may have released
     * them while the object was elsewhere.
     */
    void shareUnmarkedIn(Object part) {
        if (changeTracker.sharesWithOthers(part) && changeTracker.allowsTakeover()) {
            changeTracker.shareUnmarkedWithin(part, this);
        }
    }

    // ---- reloads from a shared store

    /** Returns whether a load from a shared store has created an instance of an unwoven class under a number. */
    public boolean wasDecoded(long number) {
        return reloaded != null && reloaded.isDecoded(number);
    }

    /** Returns whether a reload has replaced an instance of an unwoven class, or an untracked object in one. */
    public boolean wasReplaced(Object object) {
        return reloaded != null && reloaded.isReplaced(object);
    }

    /** Returns whether a new walk may reach an object that has {@linkplain #wasReplaced replaced} a given one. */
    public boolean mayReachSuccessor(List<Object> objects, GraphWalk walk) {
        return reloaded != null && reloaded.mayReachSuccessor(objects, this, walk);
    }

    public ReloadedParts reloaded() {
        if (reloaded == null) {
            reloaded = new ReloadedParts();
        }
        return reloaded;
    }

    /** Takes over the replaced objects from the table that the graph had before a reload. */
    public void inheritReplaced(ObjectTable former) {
        if (former.reloaded != null) {
            reloaded().inheritReplaced(former.reloaded);
        }
    }
}
