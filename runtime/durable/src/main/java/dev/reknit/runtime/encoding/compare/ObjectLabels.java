package dev.reknit.runtime.encoding.compare;

import dev.reknit.runtime.encoding.compare.PartReader.Bits;
import dev.reknit.runtime.encoding.compare.PartReader.Part;
import dev.reknit.runtime.encoding.read.GraphDecoding;
import dev.reknit.runtime.encoding.serializer.RefusedSerializer;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Form;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.types.StateOwner;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.state.Digest;
import dev.reknit.runtime.state.InstanceLock;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the objects of a replicated state across processes, and hashes references to them.
 *
 * <p>Object numbers differ between processes, and equal contents do not identify an object: two empty lists are not
 * interchangeable. So each object gets a <i>label</i>, a hash of the position at which it first became reachable. The
 * label stays when the object moves, and is saved with the state.
 *
 * <p>The root has the label 1. A new order in a map, for example, gets a hash of the map's label, the salt of the call,
 * and the contents of its key. If a {@link Walk} reaches an object at several positions, the candidate that leaves its
 * queue first wins. New labels are tentative until {@link #end} keeps or discards them.
 *
 * <p>A reference to a <i>small</i> object is hashed by contents rather than by label. A shared constant would otherwise
 * be an old object in a process that has stored it before, and a new one in a process that has loaded a copy.
 *
 * <p>Guarded by the lock of the state.
 */
final class ObjectLabels {
    /** The maximum number of objects and elements that are reachable from a small object. */
    static final int MAX_SMALL = 64;

    /** The number of characters, bits or primitives that count as one element. */
    private static final int PRIMITIVES_PER_ELEMENT = 64;

    private final Object root;
    private final ObjectTable table;
    private PartReader reader;

    /**
     * The committed labels. Objects that were removed from the state stay in this map until the state is next saved.
     */
    private Map<Object, Long> committed = new IdentityHashMap<>(4);

    /** The labels added by calls that may still be rolled back. */
    private Map<Object, Long> tentative = new IdentityHashMap<>(4);

    /**
     * The number of objects and elements that may still be read, which also ends cycles. {@link #ofContents} sets it,
     * {@link #ofValue} charges it, and {@link #wasSmall} then tells whether it has sufficed.
     */
    private int budget;

    /** An object, and a label that it may get. */
    private record Candidate(long label, Object object) {}

    ObjectLabels(Object root, ObjectTable table) {
        this.root = root;
        this.table = table;
        this.reader = new PartReader(table);
    }

    /** Returns whether an object was part of the state before the current calls. */
    boolean isOld(Object object) {
        return committed.containsKey(object);
    }

    /** Returns the label of an object; 0 if it has none. */
    long label(Object object) {
        Long label = committed.get(object);
        return label != null ? label : tentative.getOrDefault(object, 0L);
    }

    /** Returns the fields, elements or entries of an object, which this class calls its parts. */
    List<Part> parts(Object object, boolean withFinalFields) {
        return reader.parts(object, withFinalFields);
    }

    // ---- labeling

    /** Labels the objects of the state that have no label yet, and returns all its objects. */
    List<Object> labelAll(long salt) {
        Walk all = new Walk(salt, /* entersOld= */ true);
        all.candidates.add(new Candidate(1, root));
        return all.run();
    }

    /** Visits objects in the order of their candidate labels, so that the order of hash tables has no influence. */
    final class Walk {
        private final Queue<Candidate> candidates = new PriorityQueue<>(Comparator.comparingLong(Candidate::label));
        private final Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>(4));
        private final long salt;
        /** Whether the walk also visits objects that have a committed label. */
        private final boolean entersOld;

        /** Creates a walk. {@code salt} distinguishes the new objects from earlier objects at the same positions. */
        Walk(long salt, boolean entersOld) {
            this.salt = salt;
            this.entersOld = entersOld;
        }

        /** Adds the objects that the given parts of a labeled object refer to as starting points of the walk. */
        void add(Object holder, List<Part> parts) {
            long base = Digest.mix(label(holder), salt);
            for (Part each : parts) {
                Object key = needsVisit(each.key()) ? each.key() : null;
                Object value = needsVisit(each.value()) ? each.value() : null;
                if (key == null && value == null) {
                    continue;
                }
                // A position is a field or an index, or the contents of a key if the holder has no order.
                long name = each.place() == PartReader.UNORDERED ? ofContents(each.key()) : each.place();
                long position = Digest.mix(base, name);
                if (key != null) {
                    candidates.add(new Candidate(position, key));
                }
                if (value != null) {
                    candidates.add(new Candidate(Digest.mix(position, 1), value));
                }
            }
        }

        private boolean needsVisit(@Nullable Object value) {
            return value != null && hasIdentity(value) && (entersOld || !isOld(value));
        }

        /** Labels the objects that the walk reaches, and returns them. */
        List<Object> run() {
            List<Object> reached = new ArrayList<>();
            for (Candidate next = candidates.poll(); next != null; next = candidates.poll()) {
                if (visited.add(next.object)) {
                    if (!isOld(next.object)) {
                        tentative.put(next.object, next.label);
                    }
                    reached.add(next.object);
                    add(next.object, parts(next.object, /* withFinalFields= */ true));
                }
            }
            return reached;
        }
    }

    /** Keeps or discards the labels that were added since the last call of this method. */
    void end(boolean commits) {
        if (commits) {
            committed.putAll(tentative);
        }
        tentative = new IdentityHashMap<>(4);
        reader = new PartReader(table); // Releases a buffer that a large array has grown.
    }

    // ---- hashing

    /** Returns a hash of some parts. The objects that they refer to have to be labeled. */
    long hash(List<Part> parts) {
        long sum = 0;
        for (Part each : parts) {
            sum += combine(each, ofReference(each.key()), ofReference(each.value()));
        }
        return sum;
    }

    private static long combine(Part part, long key, long value) {
        return Digest.mix(Digest.mix(Digest.mix(1, part.place()), key), value);
    }

    /** Hashes a small value by its contents, and any other by its label. */
    private long ofReference(@Nullable Object value) {
        long contents = ofContents(value);
        return wasSmall() || value == null ? contents : label(value);
    }

    boolean isSmall(Object object) {
        long _ = ofContents(object); // Exhausts the budget unless the object is small.
        return wasSmall();
    }

    /** Returns whether the value of the last {@link #ofContents} was small. */
    private boolean wasSmall() {
        return budget >= 0;
    }

    /** Returns a hash of everything that is reachable from a value; 0 if the value is not small. */
    private long ofContents(@Nullable Object value) {
        // An inline value has no label, so it is hashed by contents whatever its size.
        budget = value != null && hasIdentity(value) ? MAX_SMALL : Integer.MAX_VALUE;
        long hash = ofValue(value);
        return wasSmall() ? hash : 0;
    }

    /** Hashes a value recursively, and charges the {@link #budget} for what it reads. */
    private long ofValue(@Nullable Object value) {
        if (value == null || budget < 0) {
            return 0;
        } else if (value instanceof Bits bits) {
            return Digest.mix(1, bits.value());
        } else if (value instanceof String text) {
            budget -= text.length() / PRIMITIVES_PER_ELEMENT;
            return budget < 0 ? 0 : PartReader.hash(text);
        } else if (value instanceof Long || value instanceof Integer) {
            return Digest.mix(2, ((Number) value).longValue());
        } else if (value instanceof Enum<?> constant) {
            return PartReader.hash(constant.name()) + 1;
        } else if (isOtherDurableObject(value)) {
            return ofValue(InstanceLock.listenerOf(value) instanceof StateOwner owner ? owner.key() : null) + 1;
        } else if (isCode(value)) {
            return 1;
        } else if (hasIdentity(value)) {
            budget -= 1 + Math.min(size(value), MAX_SMALL);
            if (budget < 0) {
                return 0;
            }
        }
        long sum = ofType(value);
        for (Part each : parts(value, /* withFinalFields= */ true)) {
            sum += combine(each, ofValue(each.key()), ofValue(each.value()));
        }
        return sum;
    }

    /**
     * Returns a hash of an object's type. A collection may be loaded as another class, so only the kind of its contents
     * counts.
     */
    static long ofType(Object object) {
        Descriptor type = Serializers.of(object).descriptor();
        return type.contents() == Contents.NONE ? PartReader.hash(type.name()) : 1;
    }

    /** Returns the number of elements, without reading them; 0 for an object that has only fields. */
    static int size(Object object) {
        Descriptor type = Serializers.of(object).descriptor();
        if (type.kind() != Kind.BUILT_IN) {
            return 0; // Such an object may implement Collection, but its elements are reached through its fields.
        } else if (object instanceof Collection<?> collection) {
            return collection.size();
        } else if (object instanceof Map<?, ?> map) {
            return map.size();
        } else if (object instanceof Object[] array) {
            return array.length;
        } else if (object.getClass().isArray()) {
            return Array.getLength(object) / PRIMITIVES_PER_ELEMENT;
        } else if (object instanceof CharSequence text) {
            return text.length() / PRIMITIVES_PER_ELEMENT;
        } else if (object instanceof BitSet bits) {
            return bits.length() / PRIMITIVES_PER_ELEMENT;
        }
        // The size of a library object with a serialized form is unknown, so a mutable one counts as large.
        Form form = Form.of(type);
        return form == null || form == Form.IMMUTABLE ? 0 : Integer.MAX_VALUE;
    }

    /** Returns whether a value is an object of this state, which gets a label. */
    private boolean hasIdentity(Object value) {
        return !(value instanceof Bits
                || value instanceof String
                || Serializers.isInline(value)
                || isCode(value)
                || isOtherDurableObject(value));
    }

    /**
     * Returns whether a value is a lambda, or anything else without saved contents. Its class name may differ by
     * process.
     */
    private static boolean isCode(Object value) {
        return Serializers.of(value.getClass()) instanceof RefusedSerializer;
    }

    private boolean isOtherDurableObject(Object value) {
        return value != root && SaveableSerializer.isOwner(value);
    }

    // ---- saving

    /**
     * Returns the number and the label of each labeled object that a full encoding has written.
     *
     * @param isCommitted whether no rollback can make the unwritten objects reachable again; if so, their labels are
     *     discarded
     */
    byte[] save(List<Object> written, boolean isCommitted) {
        int count = committed.isEmpty() ? 0 : written.size(); // Nothing is saved until the state has been labeled.
        ByteBuffer to = ByteBuffer.allocate(2 * Long.BYTES * count);
        Map<Object, Long> kept = new IdentityHashMap<>(4);
        for (int i = 0; i < count; i++) {
            Object each = written.get(i);
            long label = label(each);
            if (label != 0) {
                to.putLong(table.number(each)).putLong(label);
                if (isCommitted) {
                    kept.put(each, label);
                }
            }
        }
        if (isCommitted) {
            committed = kept;
        }
        return Arrays.copyOf(to.array(), to.position());
    }

    /** Applies the result of {@link #save} to the objects of a state that was just loaded. */
    void load(byte[] saved, GraphDecoding decoding) {
        for (ByteBuffer from = ByteBuffer.wrap(saved); from.hasRemaining(); ) {
            Object object = decoding.made(from.getLong());
            long label = from.getLong();
            if (object != null) {
                committed.put(object, label);
            }
        }
    }
}
