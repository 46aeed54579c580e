package dev.reknit.runtime.encoding;

import com.github.benmanes.caffeine.cache.Caffeine;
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
 * What is known about the objects of one graph from one checkpoint to the next: the number of each, which ones are saved, and the numbers of
 * their classes. An object keeps its number for ever, and no other gets it.
 *
 * <p>An object that {@linkplain Marked bears a mark} has its number there, and is watched from the moment on when it got it: this is its {@link Keeper}. All
 * others are in a table by identity, and have to be {@linkplain #compare compared} to know whether they were changed: arrays, most mutable
 * objects of the platform, and those that code may write which is not woven.
 *
 * <p>For whoever has the graph's lock; only the keeper is told by any thread.
 *
 * @hidden Internal; not part of the API.
 */
public final class ObjectTable extends Numbers {
    private static final int FEW = 64;
    private static final int LITTLE = 1 << 13;

    /** In place of the fingerprint of an array of which single elements were written since. */
    private static final long OUTDATED = -1;

    private final Marks marks;
    private final IdentityTable others = new IdentityTable();
    private final ClassTable classes = new ClassTable();
    private final TrialEncoding trial = new TrialEncoding(this);
    private final EditHistories histories = new EditHistories(this);

    /** The numbers of what is saved, or about to be. */
    private NumberSet saved = new NumberSet();

    /** The numbers of what was saved before and is referred to by what was written since they were gathered anew. */
    private NumberSet referred = new NumberSet();

    /** Of the woven objects among the saved ones, for an {@link Audit}. */
    private Prints prints = new Prints();

    private boolean gathers;

    /** How many classes every reader of the next commit knows. */
    private int classesInLog;

    /** How many bytes the objects took that were compared last, and since. */
    private long compared;

    /** Whether an object that bears a mark is among the others. */
    private boolean shared;

    /** The newly numbered objects that other graphs may still have. */
    private List<Marked> foreign = new ArrayList<>(0);

    /** The class of the object that was looked at last and tells of all. */
    private @Nullable Class<?> told;

    private long next = 1;

    /** Null until the first journaled call. */
    private @Nullable WrittenHash writtenHash;

    /** Whether it only reads a graph that another keeps, and leaves the marks alone. */
    private boolean looksOn;

    /** Is told of what is written outside of scopes, as a {@link Keeper} is, by whichever thread writes it: must not wait. */
    public interface Listener {
        /** An object was written, for the first time since it was watched. */
        void written(Object object);

        /** What a collection has for a key was changed; whether it is noted. If not, it is told as a whole. */
        default boolean written(Object collection, @Nullable Object key) {
            return false;
        }

        /**
         * Code outside of scopes has taken a part out of the graph that cannot tell when it is changed.
         *
         * @param part an array, a date or the like; or what may have given out all of that kind which it holds
         */
        default void handedOut(Object part) {}

        /** As {@link Keeper#reordered}. Called with the lock of the graph held. */
        default void reordered(Object table) {}

        /** A call on another object has taken back what it had written, and is over; may wait. */
        default void takenBackByAnother() {}

        /** An object was written that other graphs may have, too. This one may have given it away. */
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

        /** Returns whether a graph is compared as a whole because it is small. */
        default boolean allowsFallbacks() {
            return true;
        }
    }

    /** Creates an empty one whose keeper tells nobody. */
    public ObjectTable() {
        this(any -> {});
    }

    /** Creates an empty one. */
    public ObjectTable(Listener listener) {
        marks = new Marks(listener);
    }

    /** An empty one that marks nothing. */
    public static ObjectTable lookingOn() {
        ObjectTable table = new ObjectTable();
        table.looksOn = true;
        table.shared = true;
        return table;
    }

    /** Says of which classes objects may come back: of no others are they to be written. */
    public void allow(StateTypes readable) {
        classes.allow(readable);
    }

    /** What takes the values that calls write into the graph. */
    public WrittenHash writtenHash() {
        if (writtenHash == null) {
            writtenHash = new WrittenHash(this);
        }
        return writtenHash;
    }

    private static final class Marks extends Keeper {
        private final Listener listener;

        /** The maps that have a {@link KeyCount}, weakly and by identity; null before the first. */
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
            // Only an undo log has the stored object of a removed key.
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

    /** Who is told of what is written to the objects of a keeper; null if that is not one of this class. */
    public static @Nullable Listener listener(Keeper keeper) {
        return keeper instanceof Marks marks ? marks.listener : null;
    }

    /** Returns the objects that got their numbers since the last call, and that other graphs may still have. */
    public List<Marked> takeForeign() {
        if (foreign.isEmpty()) {
            return List.of();
        }
        List<Marked> taken = foreign;
        foreign = new ArrayList<>(0);
        return taken;
    }

    /** Returns whether {@link #takeForeign} has any. */
    public boolean hasForeign() {
        return !foreign.isEmpty();
    }

    /** Whether a part can still be reached. Goes through the whole graph, but not into objects that have a state of their own. */
    public boolean reaches(Object root, Object part) {
        GraphWalk walk = new GraphWalk(this, root);
        while (!walk.isDone() && walk.next() != part) {
            boolean unused = walk.read();
        }
        return !walk.isDone();
    }

    /**
     * Searches the graph for saved parts, and takes over those that it reaches. If one is missing, the search has seen
     * the whole graph, and all unreachable objects count as unsaved from now on: they may still refer to that part.
     *
     * @param parts by identity; the reached ones are removed
     * @param reached takes those; also all others if an object cannot be read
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

    /** Has the other graphs that may have a part notified of changes to the arrays, dates and the like in it. */
    public void shareUnmarkedIn(Marked part) {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>(4));
        Deque<Object> ahead = new ArrayDeque<>(List.of(part));
        while (!ahead.isEmpty()) {
            forEachCompared(ahead.remove(), each -> {
                if (!(each instanceof Marked) && seen.add(each)) {
                    marks.shareUnmarked(each, part);
                    ahead.add(each);
                }
            });
        }
    }

    /** Whose marks the objects bear. */
    public Keeper keeper() {
        return marks;
    }

    ClassTable classes() {
        return classes;
    }

    /** The number of an object, saved or not; 0 if it has none. */
    long number(Object object) {
        if (object instanceof Marked marked) {
            long number = marks.number(marked);
            return number != 0 || !shared ? number : others.find(object);
        }
        return others.find(object);
    }

    @Override
    long find(Object object) {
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
    long add(Object object) {
        return add(object, number(object));
    }

    private long add(Object object, long known) {
        if (known == 0) {
            long number = next;
            put(object, number);
            return number;
        }
        if (!looksOn && object instanceof Marked marked && marks.number(marked) == 0) {
            boolean unused = claim(marked, known); // It was released, and has come back.
        }
        watch(object, known);
        saved.add(known);
        return known;
    }

    @Override
    long findOrAdd(Object object) {
        long number = number(object);
        if (number == 0 || !saved.has(number)) {
            return -add(object, number);
        }
        if (gathers) {
            referred.add(number);
        }
        return number;
    }

    /** The last number that was given. */
    public long last() {
        return next - 1;
    }

    /** Objects that have got numbers behind one do not count as saved; they are watched all the same. */
    public void forget(List<Object> written, long last) {
        for (Object each : written) {
            long number = number(each);
            if (number > last) {
                saved.remove(number);
            }
        }
    }

    /**
     * What is written to an object that may come into the graph is told from now on, if that is possible. It gets its number when it is saved.
     *
     * @return whether the object bears a mark by which it is known again
     */
    public boolean watch(Object object) {
        return object instanceof Marked marked
                && ((marked.reknit$mark() < 0 && marks.keeps(marked)) || marks.keep(marked, marks.number(marked)));
    }

    /** Notes the number that an object has in what was read. */
    void put(Object object, long number) {
        if (looksOn || !(object instanceof Marked marked && claim(marked, number) && isTold(object))) {
            others.put(object, number);
            shared |= object instanceof Marked;
        }
        saved.add(number);
        next = Math.max(next, number + 1);
    }

    /** Becomes the owner of an object, or else a sharer; returns whether the mark has the number. */
    private boolean claim(Marked object, long number) {
        boolean owns = marks.takeOver(object, number);
        if (owns ? Keeper.isShared(object) : marks.share(object)) {
            foreign.add(object);
        }
        return owns;
    }

    /** Whether every write to an object is told or logged. */
    boolean isTold(Object object) {
        if (object.getClass() == told) {
            return true;
        }
        boolean is = object instanceof Marked && !CopyRules.isCopied(object);
        told = is ? object.getClass() : told;
        return is;
    }

    /** What is written to an object from now on is told. */
    void watch(Object object, long number) {
        if (object instanceof Marked marked && marked.reknit$mark() >= 0 && marks.number(marked) == number) {
            boolean unused = marks.keep(marked, number);
        } else if (!looksOn && object instanceof Marked marked && Keeper.isShared(marked)) {
            boolean unused = marks.keep(marked, marks.number(marked));
        }
    }

    /** Numbers up to this one are not given any more. */
    void numberBehind(long last) {
        next = Math.max(next, last + 1);
    }

    /** Nothing counts as saved; all keep their numbers. */
    public void beginAnew() {
        histories.beginAnew();
        classesInLog = 0;
        saved = new NumberSet();
        prints = new Prints();
    }

    /** What a merger of checkpoints left out is not saved any more; it is written anew should it come back. */
    public void forget(long number) {
        histories.forget(number);
        saved.remove(number);
        prints.remove(number);
    }

    EditHistories histories() {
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

    /** Has each collection written whole when it changes next, because a checkpoint that was committed is void. */
    public void forgetEdits() {
        histories.forgetAll();
        classesInLog = 0;
    }

    /** The same for the objects of an encoding that was not committed, so that no later one repeats its edits. */
    public void forgetEdits(List<Object> written) {
        written.forEach(each -> histories.forget(number(each)));
    }

    /**
     * Notes that the last encoding {@linkplain GraphEncoding#forFile for a file} is durable.
     *
     * @param logBuildsOnIt whether no reader applies a later checkpoint of the log without that file
     */
    public void fileWritten(boolean logBuildsOnIt) {
        histories.fileWritten(logBuildsOnIt);
    }

    /** Whether to gather the numbers of what was saved before and is referred to by what is written from now on. */
    public void gatherReferred(boolean now) {
        gathers = now;
    }

    /** Gives the numbers that were gathered. */
    public void forEachReferred(LongConsumer to) {
        referred.forEach(to);
    }

    /** Gathers them anew. */
    public void forgetReferred() {
        referred = new NumberSet();
    }

    /** Holds no object any more that nobody else uses. */
    public void letGo() {
        while (letGo(Integer.MAX_VALUE)) {}
    }

    /**
     * Lets go of so many. That takes time, so it is to be done when no call waits.
     *
     * @return whether there are others
     */
    public boolean letGo(int most) {
        return others.letGo(most);
    }

    /** Whether there are objects that have to be compared. */
    public boolean compares() {
        return others.places() > 0 || marks.counted != null;
    }

    /**
     * Looks for changes of objects that nobody tells of.
     *
     * @param known those of which it is known already that they were changed
     * @param changed takes those that do not hold what they held when they were looked at last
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

    /** Passes on the {@linkplain #outdate outdated} arrays, whose other elements may have changed unnoticed. */
    public void takeOutdated(Consumer<Object> to) {
        for (int i = 0; i < others.places(); i++) {
            Object array = others.print(i) == OUTDATED ? others.at(i) : null;
            if (array != null && !isAsBefore(i, array)) {
                to.accept(array);
            }
        }
    }

    /** Notes what those hold that it has not looked at yet. */
    public void lookAtNew() {
        for (int i = 0; i < others.places(); i++) {
            Object object = others.print(i) == 0 ? others.at(i) : null;
            if (object != null && isCompared(object)) {
                boolean unused = isAsBefore(i, object);
            }
        }
    }

    /**
     * Whether an object that has to be compared does not hold what it held when it was looked at last; one that is not known has not changed.
     *
     * @param otherwise what to return if that cannot be told, since it cannot be saved, or since only a log says what was changed
     */
    public boolean isChanged(Object object, boolean otherwise) {
        if (isTold(object) || !isCompared(object)) {
            return (KeyCount.isKept(object) && KeyCount.takeChanged(object)) || otherwise;
        }
        int place = others.places() == 0 ? -1 : others.place(object);
        if (place < 0) {
            return false;
        }
        boolean same = isAsBefore(place, object);
        return others.print(place) == 0 ? otherwise : !same;
    }

    /** The number of an object that is saved, or about to be, by which the log refers to it from now on; 0 for others. */
    public long refer(Object object) {
        long number = number(object);
        if (number == 0 || !saved.has(number)) {
            return 0;
        }
        referred.add(number);
        return number;
    }

    /** Gives what an object refers to, as far as it has to be compared to know whether it was changed, or may lead to something that has. */
    public void forEachCompared(Object holder, Consumer<Object> to) {
        if (!isOfAnother(holder)) {
            trial.forEachHeld(holder, each -> {
                if (each instanceof Record || (!isTold(each) && isCompared(each))) {
                    to.accept(each);
                }
            });
        }
    }

    private boolean isOfAnother(Object object) {
        return SaveableSerializer.isOwner(object) && !isKnown(object);
    }

    /** Whether an object can be saved, and changed without a word. */
    public boolean changesUnnoticed(Object object) {
        if (object instanceof TrackedCollection) {
            return true; // It is handed out only as a whole, or where it cannot log.
        }
        Serializer serializer = Serializers.of(object);
        Descriptor type = serializer.descriptor();
        boolean changes = !type.kind().inline && (!FixedParts.isFixed(type) || serializer.shown(object) != null);
        return changes && !isTold(object) && !isOfAnother(object);
    }

    /** A hash of what an object holds, whatever has a number and what not; 0 if it cannot be saved. */
    public long print(Object object) {
        return trial.writeByIdentity(object) ? trial.print() : 0;
    }

    /** How many bytes that was of. */
    public int printedBytes() {
        return trial.length();
    }

    /** Whether an object has to be compared, and was not met in the graph yet. */
    public boolean isNew(Object object) {
        return number(object) == 0 && !isTold(object) && isCompared(object);
    }

    /** Whether an object was met in the graph, saved or not. */
    public boolean isKnown(Object object) {
        return number(object) != 0;
    }

    /** Whether an object is saved, or about to be. */
    public boolean isSaved(Object object) {
        long number = number(object);
        return number != 0 && saved.has(number);
    }

    /** Collections that log their changes and bear no mark were made by a runtime of before. */
    private static boolean isCompared(Object object) {
        return !(object instanceof TrackedCollection) && Serializers.of(object).changes();
    }

    /** The same before a call; what cannot be saved has not changed. */
    public void compareBeforeCall(Consumer<Object> changed) {
        compared = 0;
        for (int i = 0; i < others.places(); i++) {
            Object object = others.at(i);
            if (object != null && isCompared(object) && !isAsBefore(i, object) && others.print(i) != 0) {
                changed.accept(object);
            }
        }
    }

    /** Whether all that has to be compared is so little that each call can do it. */
    public boolean comparesLittle() {
        return others.places() <= FEW && compared <= LITTLE && marks.listener.allowsFallbacks();
    }

    private boolean isAsBefore(int place, Object object) {
        long print = trial.write(object) ? trial.print() : 0; // What cannot be saved is said by who tries to save it.
        compared += trial.length();
        boolean same = print != 0 && print == others.print(place);
        others.print(place, print);
        return same;
    }

    /** What compares objects with what was written of them. */
    TrialEncoding trial() {
        return trial;
    }

    Prints prints() {
        return prints;
    }

    /** An object holds what a checkpoint has, or what needs none; if it is woven, that is what an {@link Audit} expects. */
    public void expect(Object object) {
        long number = wovenNumber(object);
        if (number != 0 && trial.write(object)) {
            prints.put(number, trial.print());
        }
    }

    /** 0 unless it is woven, and tells this keeper of its changes. */
    private long wovenNumber(Object object) {
        return object instanceof Saveable && isTold(object) ? marks.number((Marked) object) : 0;
    }

    /** An object was just written by the {@link #trial}; this is what it holds when it is compared next. */
    void looked(Object object) {
        long number = wovenNumber(object);
        if (number != 0) {
            if (saved.has(number)) {
                prints.put(number, trial.print());
            }
            return;
        }
        int place = others.place(object);
        if (place >= 0) {
            others.print(place, trial.print());
        }
    }
}
