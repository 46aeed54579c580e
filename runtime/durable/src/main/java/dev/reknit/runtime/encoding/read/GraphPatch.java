package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.stored.RecordSink;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.encoding.write.GraphEncoding;
import dev.reknit.runtime.encoding.write.GraphWalk;
import dev.reknit.runtime.encoding.write.NumberSet;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.state.InstanceLock;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies the incremental encodings of another process to a live graph, in place. Afterwards the {@link ObjectTable} is
 * as if this process had written those encodings.
 *
 * <p>A patch takes time in proportion to the objects that it changes. It declines whatever it cannot apply exactly as a
 * recovery would; {@link PatchClasses} and {@link PatchEntries} have the conditions. The graph may be partly changed by
 * then, so it has to be recovered.
 *
 * <p>Check {@link #isPossible}, call {@link #apply} for each encoding, and then {@link #finish}. A collection is
 * <i>returned</i> if a method may have passed it to application code, which may still be iterating over it. Such a
 * collection is copied, and the copy is changed; {@link #publish} puts it in place of the original.
 *
 * <p>An encoding names objects by number, so this class keeps an <i>index</i> of the saved objects. {@link #objects()}
 * builds it on first use. From then on, {@link #add} enters each object that a patch changes, and {@link #written} each
 * that this process commits. {@link #forgetObjects} discards the index.
 *
 * <p>Guarded by the graph's lock.
 */
public final class GraphPatch {
    /** Receives the target of each reference that a patch has removed. */
    final Consumer<Object> onDropped;

    private final ObjectTable table;
    private final StateTypes types;
    private final Object root;
    private final InstanceLock lock;
    private final PatchClasses classes;

    /** The objects that patches may have written since the last {@link #finish}. */
    private final List<Object> unfinished = new ArrayList<>(0);

    // ---- the index; forgetObjects resets these four fields together

    /** The saved objects by number. Null until a patch needs another object than the root. */
    private @Nullable Map<Long, Object> objects;

    /** The keys of {@link #objects}, for lookups without boxing. */
    private NumberSet numbers = new NumberSet();

    /** Detects the keys of hash tables whose hash code a patch has changed. */
    private MutableKeys keys = new MutableKeys();

    /** Null until a collection may have to be copied. */
    private @Nullable CollectionCopies copies;

    /**
     * Creates the patcher of one graph.
     *
     * @param independent the classes whose unsaved fields do not depend on the state
     */
    public GraphPatch(
            ObjectTable table,
            StateTypes types,
            Object root,
            InstanceLock lock,
            Set<Class<?>> independent,
            Consumer<Object> onDropped) {
        this.onDropped = onDropped;
        this.table = table;
        this.types = types;
        this.root = root;
        this.lock = lock;
        this.classes = new PatchClasses(table.classes(), types, independent);
    }

    /** Returns whether the classes of the graph allow patches. */
    public boolean isPossible() {
        classes.examineNew();
        return classes.allowPatches();
    }

    /**
     * Returns a hash of the generic types that the graph's classes declare for their fields. The stored form omits type
     * arguments, and a patch converts no elements, so it is valid only if its writer has the same hash.
     */
    public int declarations() {
        return classes.declarations();
    }

    /** Returns the classes of the saved objects that are saved field by field. */
    public List<Class<?>> classes() {
        return classes.withFields();
    }

    /**
     * Applies one encoding to a graph that has no unsaved changes.
     *
     * @param records passes the records of the encoding to a sink, each in an array of its own
     * @param returned the collections that are copied instead of changed; {@link #finish} must follow
     * @param changed receives each object that was changed or created
     * @throws StateReadException if the encoding cannot be applied in place
     */
    public void apply(
            long rootNumber, Consumer<RecordSink> records, ReturnedCollections returned, Consumer<Object> changed) {
        ObjectLoader loader = new ObjectLoader(types);
        loader.stored().classes().addAll(classes.all());
        ByteArrayOutputStream entries = new ByteArrayOutputStream();
        // The loader takes the class descriptors at once. The entries of objects are joined for PatchEntries.
        records.accept((type, bytes, length) -> {
            if (type == RecordSink.OBJECTS || type == RecordSink.BEGINNING) {
                entries.write(bytes, 0, length);
            } else {
                loader.record(type, bytes);
            }
        });
        classes.addNew(loader.stored().classes());
        if (!classes.allowPatches() || rootNumber != table.number(root)) {
            throw PatchEntries.declined("other classes or another root");
        }
        new PatchEntries(this, table, loader, lock, returned, changed).apply(entries.toByteArray());
    }

    /** Returns the object that receives the changes of a saved one: that object, or its copy. */
    Object toChange(Object object, ReturnedCollections returned) {
        unfinished.add(object);
        if (object != root) { // The root is not treated as a possible key of a hash table.
            keys.beforeChange(object);
        }
        if (returned.isAlwaysChangedInPlace(object)) {
            return object;
        }
        if (copies == null) {
            copies = new CollectionCopies(this, table, keys);
        }
        Object target = copies.toChange(object, table.number(object), returned);
        unfinished.add(target); // A copy has taken the number, so a reload may find it instead of the original.
        return target;
    }

    /**
     * Ends a series of patches, in which each collection has been copied only once.
     *
     * @param changed receives each object in which a copy has replaced a collection
     * @throws StateReadException as {@link #apply} does
     */
    public void finish(ReturnedCollections returned, Consumer<Object> changed) {
        publish(returned, changed);
        keys.verify();
        unfinished.clear();
    }

    /** Returns the objects that a declined series of patches may have written, as an identity set. */
    public Set<Object> unfinished() {
        Set<Object> all = Collections.newSetFromMap(new IdentityHashMap<>());
        all.addAll(unfinished);
        return all;
    }

    /** Puts the copied collections in place of their originals. */
    void publish(ReturnedCollections returned, Consumer<Object> changed) {
        if (copies != null) {
            copies.publish(returned, changed);
        }
    }

    /**
     * Returns the objects up to a number, for a reload. They include those that a declined patch has unlinked. No patch
     * may follow.
     */
    public Map<Long, Object> takeObjects(long highest) {
        Map<Long, Object> all = objects == null ? new HashMap<>() : objects;
        if (copies != null) {
            all.putAll(copies.unpublishedOriginals()); // Their holders do not refer to the copies yet.
        }
        forgetObjects();
        addReachable(all); // Also refills keys and numbers, which no longer matter without a further patch.
        all.keySet().removeIf(number -> number == 0 || number > highest);
        return all;
    }

    long rootNumber() {
        return table.number(root);
    }

    /** Returns the saved objects by number. The first call walks the whole graph. */
    Map<Long, Object> objects() {
        if (objects == null) {
            objects = new HashMap<>();
            addReachable(objects);
        }
        return objects;
    }

    private void addReachable(Map<Long, Object> to) {
        for (GraphWalk walk = new GraphWalk(table, root); !walk.isDone(); walk.read()) {
            Object object = walk.next();
            long number = table.number(object);
            to.put(number, object);
            keys.add(number, object);
            numbers.add(number);
        }
    }

    /** Returns the saved object with a number; null if the graph has none. */
    @Nullable
    Object find(long number) {
        if (number == table.number(root)) {
            return root;
        }
        Object found = objects().get(number);
        // The index never drops single objects, so an entry may have become unsaved, or have lost that number.
        return found != null && table.isSaved(found) && table.number(found) == number ? found : null;
    }

    /** Notes an object that is new or has changed. */
    void add(Object object) {
        if (objects != null) {
            long number = table.number(object);
            objects.put(number, object);
            keys.add(number, object);
            numbers.add(number);
            if (copies != null) {
                copies.changed(number);
            }
        }
    }

    void addIfAbsent(Object object) {
        if (!numbers.has(table.number(object))) {
            add(object);
        }
    }

    /** Notes the objects that this process has written to the journal. */
    public void written(GraphEncoding encoding) {
        if (objects != null) {
            encoding.written().forEach(this::add);
            encoding.forEachKeyed(this::add); // The maps and sets that were written by key are listed separately.
        }
    }

    /** Releases the objects that may have left the graph. Called when the whole graph or a file is written. */
    public void forgetObjects() {
        objects = null;
        numbers = new NumberSet();
        keys = new MutableKeys();
        copies = null;
    }
}
