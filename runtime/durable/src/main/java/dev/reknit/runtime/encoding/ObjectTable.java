package dev.reknit.runtime.encoding;

import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.types.Numbers;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.write.EditHistories;
import dev.reknit.runtime.encoding.write.Fingerprints;
import dev.reknit.runtime.encoding.write.GraphWalk;
import dev.reknit.runtime.encoding.write.IdentityTable;
import dev.reknit.runtime.encoding.write.NumberSet;
import dev.reknit.runtime.encoding.write.TrialEncoding;
import dev.reknit.runtime.internal.Internal;
import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.Keeper;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.collections.KeyCount;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the objects of one graph between checkpoints: the number of each object, which objects are saved, and the
 * numbers of their classes. An object's number never changes and is never reused.
 *
 * <p>A {@link Marked} object stores its number in its mark, and from then on reports its writes to this table's
 * {@link Keeper}. All other objects are in an identity table, and must be {@linkplain #compare compared} to detect a
 * change: arrays, most mutable JDK objects, and objects that unwoven code may write.
 *
 * <p>The caller holds the graph's lock. Only the keeper may be notified from any thread.
 *
 * @hidden Internal; not part of the API.
 */
public final class ObjectTable extends Numbers {
    private static final int FEW = 64;
    private static final int LITTLE = 1 << 13;

    /** Replaces the fingerprint of an array whose elements were written individually since the last comparison. */
    private static final long OUTDATED = -1;

    private final Marks marks;
    private final IdentityTable others = new IdentityTable();
    private final ClassTable classes = new ClassTable();
    private final TrialEncoding trial = new TrialEncoding(this);
    private final EditHistories histories = new EditHistories(this);

    /** The numbers of the objects that are saved, or are being saved. */
    private NumberSet saved = new NumberSet();

    /** The numbers of the already saved objects that were referred to since {@link #forgetReferred}. */
    private NumberSet referred = new NumberSet();

    /** The fingerprints of the saved woven objects, for an {@link Audit}. */
    private Fingerprints fingerprints = new Fingerprints();

    private boolean gathers;

    /** The number of classes that every reader of the next commit already knows. */
    private int classesInLog;

    /** The encoded size of the objects compared since the start of the last full comparison, in bytes. */
    private long compared;

    /** Whether {@link #others} contains a {@link Marked} object. */
    private boolean shared;

    /** The newly numbered objects that other graphs may still contain. */
    private List<Marked> foreign = new ArrayList<>(0);

    /** Caches the last class for which {@link #reportsWrites} returned true. */
    private @Nullable Class<?> told;

    private long next = 1;

    /** The hash of the values that journaled calls write; null until the first journaled call. */
    private @Nullable WrittenHash writtenHash;

    /** Whether this table only reads a graph that another table owns, and so must not change the marks. */
    private boolean looksOn;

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
        @Internal
        default void numbered(Object part) {}

        /** As {@link Keeper#reordered}. Called with the lock of the graph held. */
        default void reordered(Object table) {}

        /** Called after a call on another object has ended and rolled back its writes. May block. */
        default void takenBackByAnother() {}

        /** Called when an object was written that other graphs may also contain. It may have left this graph. */
        default void sharedWritten(Object part) {
            written(part);
        }

        /** Returns whether the graph exchanges objects with others. */
        default boolean allowsTakeover() {
            return false;
        }

        /** Returns whether the graph will never be saved again. */
        default boolean isClosed() {
            return false;
        }

        /** Returns whether the graph may be compared as a whole when it is small. */
        default boolean allowsFallbacks() {
            return true;
        }
    }

    /** Creates an empty table without a listener. */
    public ObjectTable() {
        this(any -> {});
    }

    /** Creates an empty table that reports writes to a listener. */
    public ObjectTable(Listener listener) {
        marks = new Marks(listener);
    }

    /** Creates an empty table that does not mark objects, to read a graph that another table owns. */
    public static ObjectTable lookingOn() {
        ObjectTable table = new ObjectTable();
        table.looksOn = true;
        table.shared = true;
        return table;
    }

    /** Restricts encoding to the classes that recovery may instantiate. */
    public void allow(StateTypes readable) {
        classes.allow(readable);
    }

    /** Returns the hash of the values that journaled calls write into the graph. */
    public WrittenHash writtenHash() {
        if (writtenHash == null) {
            writtenHash = new WrittenHash(this);
        }
        return writtenHash;
    }

    private static final class Marks extends Keeper {
        private final Listener listener;

        /**
         * The maps that have a {@link KeyCount}, held weakly and compared by identity; null until the first such map is
         * added.
         */
        private volatile @Nullable Map<Object, Boolean> counted;

        Marks(Listener listener) {
            this.listener = listener;
        }

        @Override
        protected void told(Marked object) {
            listener.written(object);
        }

        @Override
        protected boolean told(Marked collection, @Nullable Object key) {
            // Report an individual key only if it can be matched by its bytes. For any other key, the stored key object
            // is needed, and after a removal only an undo log still has that object.
            return Keys.isFoundByBytes(collection, key) && listener.written(collection, key);
        }

        @Override
        protected boolean handedOut(Marked holder, @Nullable Object part) {
            if (part == null && KeyCount.isKept(holder)) {
                addCounted(holder);
            }
            listener.handedOut(part == null ? holder : part);
            return true;
        }

        private synchronized void addCounted(Object map) {
            if (counted == null) {
                counted = Caffeine.newBuilder()
                        .weakKeys()
                        .executor(Runnable::run)
                        .<Object, Boolean>build()
                        .asMap();
            }
            counted.put(map, true);
        }

        void compareCounted(Consumer<Object> changed) {
            Map<Object, Boolean> maps = counted;
            if (maps != null) {
                maps.keySet().stream().filter(KeyCount::takeChanged).forEach(changed);
            }
        }

        @Override
        protected void sharedWritten(Object part) {
            listener.sharedWritten(part);
        }

        @Override
        protected boolean allowsTakeover() {
            return listener.allowsTakeover();
        }

        @Override
        protected boolean isClosed() {
            return listener.isClosed();
        }

        @Override
        protected void toldOfOrder(Marked table) {
            listener.reordered(table);
        }

        @Override
        protected void takenBack() {
            listener.takenBackByAnother();
        }

        @Override
        public String toString() {
            return listener.toString();
        }
    }

    /** Returns the listener behind a keeper, or null if the keeper does not belong to an {@code ObjectTable}. */
    public static @Nullable Listener listener(Keeper keeper) {
        return keeper instanceof Marks marks ? marks.listener : null;
    }

    /**
     * Returns the objects that were numbered since the last call of this method, and that other graphs may still
     * contain.
     */
    public List<Marked> takeForeign() {
        if (foreign.isEmpty()) {
            return List.of();
        }
        List<Marked> taken = foreign;
        foreign = new ArrayList<>(0);
        return taken;
    }

    /** Returns whether {@link #takeForeign} would return any objects. */
    public boolean hasForeign() {
        return !foreign.isEmpty();
    }

    /**
     * Returns whether an object is reachable from the root. May walk the whole graph, but not into other durable
     * objects.
     */
    public boolean reaches(Object root, Object part) {
        GraphWalk walk = new GraphWalk(this, root);
        while (!walk.isDone() && walk.next() != part) {
            boolean unused = walk.read();
        }
        return !walk.isDone();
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
        while (!walk.isDone() && !parts.isEmpty()) {
            Object next = walk.next();
            if (parts.remove(next)) {
                if (next instanceof Marked marked && marks.number(marked) != 0) {
                    boolean unused = marks.takeOver(marked, marks.number(marked));
                }
                reached.accept(next);
            }
            boolean unused = walk.read();
        }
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
        if (!marks.sharesWithOthers(part) || !marks.allowsTakeover()) {
            return;
        }
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>(4));
        Deque<Object> ahead = new ArrayDeque<>(List.of(part));
        while (!ahead.isEmpty()) {
            forEachCompared(ahead.remove(), each -> {
                // The walk ends at an object that is registered already, or its cost would be quadratic.
                if (!(each instanceof Marked) && seen.add(each) && marks.shareUnmarked(each, part)) {
                    ahead.add(each);
                }
            });
        }
    }

    /** Returns the keeper that this table's marks refer to. */
    public Keeper keeper() {
        return marks;
    }

    @Internal
    public ClassTable classes() {
        return classes;
    }

    /** Returns the number of an object, saved or not; 0 if it has none. */
    @Internal
    public long number(Object object) {
        if (object instanceof Marked marked) {
            long number = marks.number(marked);
            return number != 0 || !shared ? number : others.find(object);
        }
        return others.find(object);
    }

    @Override
    @Internal
    public long find(Object object) {
        long number = number(object);
        if (number == 0 || !saved.has(number)) {
            return 0;
        }
        if (gathers) {
            referred.add(number);
        }
        return number;
    }

    @Override
    @Internal
    public long add(Object object) {
        return add(object, number(object));
    }

    private long add(Object object, long known) {
        if (known == 0) {
            long number = next;
            put(object, number);
            return number;
        }
        if (!looksOn && object instanceof Marked marked && marks.number(marked) == 0) {
            boolean unused = claim(marked, known); // The object had left the graph, and has returned.
        }
        watch(object, known);
        saved.add(known);
        return known;
    }

    @Override
    @Internal
    public long findOrAdd(Object object) {
        long number = number(object);
        if (number == 0 || !saved.has(number)) {
            return -add(object, number);
        }
        if (gathers) {
            referred.add(number);
        }
        return number;
    }

    /** Returns the last number that was assigned. */
    public long last() {
        return next - 1;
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

    /**
     * Starts to track writes to an object that may join the graph, if possible. The object is numbered when it is
     * saved.
     *
     * @return whether the object has a mark that identifies it later
     */
    public boolean watch(Object object) {
        return object instanceof Marked marked
                && ((marked.reknit$mark() < 0 && marks.keeps(marked)) || marks.keep(marked, marks.number(marked)));
    }

    /** Registers an object as saved under a given number. */
    @Internal
    public void put(Object object, long number) {
        if (looksOn || !(object instanceof Marked marked && claim(marked, number) && reportsWrites(object))) {
            others.put(object, number);
            shared |= object instanceof Marked;
            if (!(object instanceof Marked)) {
                marks.listener.numbered(object);
            }
        }
        saved.add(number);
        next = Math.max(next, number + 1);
    }

    /**
     * Makes this table the owner of an object, or else one of its sharers. Returns whether the object's mark holds the
     * number.
     */
    private boolean claim(Marked object, long number) {
        boolean owns = marks.takeOver(object, number);
        if (owns ? Keeper.isShared(object) : marks.share(object)) {
            foreign.add(object);
        }
        return owns;
    }

    /** Returns whether every write to an object is reported or recorded in an undo log. */
    @Internal
    public boolean reportsWrites(Object object) {
        if (object.getClass() == told) {
            return true;
        }
        boolean is = object instanceof Marked && !CopyRules.isCopied(object);
        told = is ? object.getClass() : told;
        return is;
    }

    /** Re-arms write reporting for a numbered object. */
    @Internal
    public void watch(Object object, long number) {
        if (object instanceof Marked marked && marked.reknit$mark() >= 0 && marks.number(marked) == number) {
            boolean unused = marks.keep(marked, number);
        } else if (!looksOn && object instanceof Marked marked && Keeper.isShared(marked)) {
            boolean unused = marks.keep(marked, marks.number(marked));
        }
    }

    /** Reserves all numbers up to the given one. */
    @Internal
    public void numberBehind(long last) {
        next = Math.max(next, last + 1);
    }

    /** Marks all objects as unsaved, for a full checkpoint. They keep their numbers. */
    public void beginAnew() {
        histories.setAside();
        classesInLog = 0;
        saved = new NumberSet();
        fingerprints = new Fingerprints();
    }

    /** Marks an object as unsaved, as after a merge has dropped it. It is written again if it becomes reachable. */
    public void forget(long number) {
        histories.forget(number);
        saved.remove(number);
        fingerprints.remove(number);
    }

    @Internal
    public EditHistories histories() {
        return histories;
    }

    int classesInLog() {
        return classesInLog;
    }

    void classesInLog(int count) {
        classesInLog = count;
    }

    /** Returns whether an object got its number after the given one. */
    public boolean isNumberedAfter(Object object, long last) {
        return number(object) > last;
    }

    /** Has each collection written whole at its next change, because a committed checkpoint has become invalid. */
    public void forgetEdits() {
        histories.forgetAll();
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

    /** Sets whether to record the already saved objects that encodings refer to. */
    public void gatherReferred(boolean now) {
        gathers = now;
    }

    /** Passes the recorded numbers to a consumer. */
    public void forEachReferred(LongConsumer to) {
        referred.forEach(to);
    }

    /** Clears the recorded numbers. */
    public void forgetReferred() {
        referred = new NumberSet();
    }

    /** Replaces all strong references with weak ones, so that unused objects can be collected. */
    public void letGo() {
        while (letGo(Integer.MAX_VALUE)) {}
    }

    /**
     * Replaces up to the given number of strong references with weak ones. That takes time, so call it when no call is
     * waiting.
     *
     * @return whether strong references remain
     */
    public boolean letGo(int most) {
        return others.weaken(most);
    }

    /** Returns whether any object must be compared to detect its changes. */
    public boolean compares() {
        return others.places() > 0 || marks.counted != null;
    }

    /**
     * Detects changes of the objects that cannot report them.
     *
     * @param known selects the objects that are already known to have changed
     * @param changed receives the objects that differ from their last fingerprint
     */
    public void compare(Predicate<Object> known, Consumer<Object> changed) {
        marks.compareCounted(changed);
        compared = 0;
        for (int i = 0; i < others.places(); i++) {
            Object object = others.at(i);
            if (object != null && !known.test(object) && isCompared(object) && !isAsBefore(i, object)) {
                changed.accept(object);
            }
        }
    }

    /** Notes that elements of an array were written, without reading it. Returns false if the array is unknown. */
    public boolean outdate(Object array) {
        int place = others.places() == 0 ? -1 : others.place(array);
        if (place >= 0) {
            others.print(place, OUTDATED);
        }
        return place >= 0;
    }

    /**
     * Passes the {@linkplain #outdate outdated} arrays to a consumer. Elements of these arrays other than the written
     * ones may have changed unnoticed.
     */
    public void takeOutdated(Consumer<Object> to) {
        for (int i = 0; i < others.places(); i++) {
            Object array = others.print(i) == OUTDATED ? others.at(i) : null;
            if (array != null && !isAsBefore(i, array)) {
                to.accept(array);
            }
        }
    }

    /** Takes the first fingerprint of the objects that have none yet. */
    public void lookAtNew() {
        for (int i = 0; i < others.places(); i++) {
            Object object = others.print(i) == 0 ? others.at(i) : null;
            if (object != null && isCompared(object)) {
                boolean unused = isAsBefore(i, object);
            }
        }
    }

    /**
     * Returns whether an object differs from its last fingerprint. An unknown object counts as unchanged.
     *
     * @param otherwise the result if comparing cannot decide, because the object cannot be saved or only an undo log
     *     records its changes
     */
    public boolean isChanged(Object object, boolean otherwise) {
        if (reportsWrites(object) || !isCompared(object)) {
            return (KeyCount.isKept(object) && KeyCount.takeChanged(object)) || otherwise;
        }
        int place = others.places() == 0 ? -1 : others.place(object);
        if (place < 0) {
            return false;
        }
        boolean same = isAsBefore(place, object);
        return others.print(place) == 0 ? otherwise : !same;
    }

    /** Returns the number of a saved object, and records that the journal refers to it; 0 for an unsaved object. */
    public long refer(Object object) {
        long number = number(object);
        if (number == 0 || !saved.has(number)) {
            return 0;
        }
        referred.add(number);
        return number;
    }

    /**
     * Passes to a consumer the objects in a holder that must be compared to detect a change, or that may lead to such
     * objects.
     */
    public void forEachCompared(Object holder, Consumer<Object> to) {
        if (!isOfAnother(holder)) {
            trial.forEachHeld(holder, each -> {
                if (each instanceof Record || (!reportsWrites(each) && isCompared(each))) {
                    to.accept(each);
                }
            });
        }
    }

    private boolean isOfAnother(Object object) {
        return SaveableSerializer.isOwner(object) && !isKnown(object);
    }

    /** Returns whether an object is savable, and can change without reporting it. */
    public boolean changesUnnoticed(Object object) {
        if (object instanceof TrackedCollection) {
            return true; // A tracked collection is exposed only as a whole, or where it cannot record its changes.
        }
        Serializer serializer = Serializers.of(object);
        Descriptor type = serializer.descriptor();
        boolean changes = !type.kind().inline && (!type.isFixed() || serializer.shown(object) != null);
        return changes && !reportsWrites(object) && !isOfAnother(object);
    }

    /** Returns a fingerprint of an object that does not depend on object numbers; 0 if the object cannot be saved. */
    public long print(Object object) {
        return trial.writeByIdentity(object) ? trial.print() : 0;
    }

    /** Returns the number of bytes that the last fingerprint covered. */
    public int printedBytes() {
        return trial.length();
    }

    /** Returns whether an object must be compared to detect changes, and has not been seen in the graph yet. */
    public boolean isNew(Object object) {
        return number(object) == 0 && !reportsWrites(object) && isCompared(object);
    }

    /** Returns whether an object has been seen in the graph, saved or not. */
    public boolean isKnown(Object object) {
        return number(object) != 0;
    }

    /** Returns whether an object is saved, or is being saved. */
    public boolean isSaved(Object object) {
        long number = number(object);
        return number != 0 && saved.has(number);
    }

    /**
     * Returns whether an object must be compared to detect its changes. Tracked collections are never compared, not
     * even those without a mark, which come from an earlier runtime.
     */
    private static boolean isCompared(Object object) {
        return !(object instanceof TrackedCollection) && Serializers.of(object).changes();
    }

    /** Like {@link #compare}, before a call. An object that cannot be saved counts as unchanged. */
    public void compareBeforeCall(Consumer<Object> changed) {
        compared = 0;
        compareRange(0, others.places(), any -> false, changed);
    }

    /**
     * Compares the objects at some positions, and returns the number of positions below them. Positions only decrease, so
     * descending ranges miss no object.
     */
    @Internal
    public int compareRange(int from, int to, Predicate<Object> skipped, Consumer<Object> changed) {
        for (int i = from; i < Math.min(to, others.places()); i++) {
            Object object = others.at(i);
            if (object != null
                    && !skipped.test(object)
                    && isCompared(object)
                    && !isAsBefore(i, object)
                    && others.print(i) != 0) {
                changed.accept(object);
            }
        }
        return Math.min(from, others.places());
    }

    /** Returns whether the compared objects are few and small enough to compare them on every call. */
    public boolean comparesLittle() {
        return others.places() <= FEW && compared <= LITTLE && marks.listener.allowsFallbacks();
    }

    private boolean isAsBefore(int place, Object object) {
        // An object that cannot be saved gets the fingerprint 0; the next encoding reports the failure.
        long print = trial.write(object) ? trial.print() : 0;
        compared += trial.length();
        boolean same = print != 0 && print == others.print(place);
        others.print(place, print);
        return same;
    }

    /** Returns the scratch encoder that compares objects with their saved bytes. */
    @Internal
    public TrialEncoding trial() {
        return trial;
    }

    Fingerprints fingerprints() {
        return fingerprints;
    }

    /**
     * Records an object's current contents as its saved contents. For a woven object, an {@link Audit} later compares
     * the object with those contents.
     */
    public void expect(Object object) {
        long number = wovenNumber(object);
        if (number != 0 && trial.write(object)) {
            fingerprints.put(number, trial.print());
        }
    }

    /** Returns the number of a woven object that reports its writes to this table; 0 for other objects. */
    private long wovenNumber(Object object) {
        return object instanceof Saveable && reportsWrites(object) ? marks.number((Marked) object) : 0;
    }

    /** Stores the fingerprint of the object that the {@link #trial} has just encoded, for the next comparison. */
    void looked(Object object) {
        long number = wovenNumber(object);
        if (number != 0) {
            if (saved.has(number)) {
                fingerprints.put(number, trial.print());
            }
            return;
        }
        int place = others.place(object);
        if (place >= 0) {
            others.print(place, trial.print());
        }
    }
}
