package dev.reknit.runtime.encoding.compare;

import dev.reknit.runtime.encoding.read.FieldNotes;
import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Form;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.types.ConstructorValues;
import dev.reknit.runtime.state.Digest;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * A hash of a saved graph that is equal in all processes that have the same values. It does not depend on object
 * numbers, on the order of hash tables, or on whether equal objects are shared, since a recovered graph may differ from
 * the original in these respects.
 *
 * <p>Each object is hashed from its values, and then twice more from its values and the previous hashes of the objects
 * that it refers to, as in Weisfeiler-Leman colour refinement. Cycles therefore need no special handling, and the time
 * is linear. Every value contributes. Two graphs collide if they differ only in the links between objects that are
 * indistinguishable within two references.
 *
 * @param value the hash of the graph
 * @param classes what two processes must agree on for their hashes to be comparable: a hash of the field names of each
 *     class, by class name. The entry for {@link Descriptor#CONSTRUCTOR_VALUE} hashes the names under which comparators
 *     and clocks were saved instead
 */
public record StateHash(long value, Map<String, Integer> classes) {
    /** Returns whether both hashes come from the same version of the classes, so that equal state has equal values. */
    public boolean isComparableTo(StateHash other) {
        return classes.entrySet().stream()
                .allMatch(each -> each.getValue().equals(other.classes.getOrDefault(each.getKey(), each.getValue())));
    }

    /** Computes the hash from the records of one full checkpoint. Not thread-safe. */
    public static final class Builder {
        private static final int ROUNDS = 3;
        private static final int MAX_FINAL_DEPTH = 16;

        /** Matches the stored text of a JDK constant that does not override {@code toString}. */
        private static final Pattern BY_IDENTITY = Pattern.compile("java\\..*@\\p{XDigit}+");

        private final StateTree tree = new StateTree();
        private final StoredGraph stored = tree.stored();
        /** The {@link StateHash#classes} of the result. Hashing an object enters its class here. */
        private final Map<String, Integer> classes = new HashMap<>();

        /** The hashes of the previous round, by the index (slot) of each object in {@link #stored}. */
        private long[] hashes = new long[0];

        /** The fields to ignore, as {@code Class.field}. */
        private final Set<String> ignoredFields;

        /** The hashes of the names under which comparators were saved. */
        private final Set<Long> comparatorNames = new HashSet<>();

        /**
         * Whether the names of comparators are left out of {@link StateHash#value}; they always count in {@link
         * #classes}. It is set only during {@link #build}, so {@link #finalValues} includes the names.
         */
        private boolean ignoresComparatorNames;

        /** Creates an empty builder. It ignores the fields that the writer only preserves for other versions. */
        public Builder(FieldNotes notes) {
            this.ignoredFields = notes.lines();
        }

        /** As {@link StateTree#record}. */
        public void record(int type, byte[] bytes) {
            tree.record(type, bytes);
        }

        /** Returns the hash of all objects. */
        public StateHash build() {
            // A name with a fallback shows that both a field and a constant hold a comparator. Which of them names it
            // depends on when each process has saved it.
            ignoresComparatorNames = stored.classes().stream()
                    .anyMatch(each -> each.descriptor.name().equals(Descriptor.CONSTRUCTOR_VALUE)
                            && each.descriptor.equals(ConstructorValues.WITH_FALLBACK.descriptor()));
            hashes = new long[stored.slots().count()];
            for (int round = 0; round < ROUNDS; round++) {
                hashes = nextRound(round);
            }
            ignoresComparatorNames = false;
            // Counting equal hashes once makes a shared object and its equal copies hash alike.
            return new StateHash(Arrays.stream(hashes).distinct().sum(), Map.copyOf(classes));
        }

        /** Hashes all objects, with the {@link #hashes} of the previous round in place of their references. */
        private long[] nextRound(int round) {
            long[] next = hashes.clone();
            for (int slot = 0; slot < next.length; slot++) {
                Descriptor type = stored.typeOf(slot).descriptor;
                long number = stored.slots().number(slot);
                boolean hasPrimitiveElements = type.contents().size != 0; // The width of an element; 0 for references.
                // A library's object may be stored as its serialized form, whose bytes are the first element.
                if (Form.of(type) != null) {
                    next[slot] = ofSerializedForm(((StateNode.Elements) tree.node(number)).elements());
                } else if (!hasPrimitiveElements) {
                    next[slot] = hash(tree.node(number));
                } else if (round == 0) {
                    // Primitive elements refer to no object, so one round is enough.
                    next[slot] = ofPrimitives(slot);
                }
            }
            return next;
        }

        /**
         * Returns a hash of the immutable values that are reachable from an object's final fields. A member of the last
         * release may keep the constructor's values in those fields, so a load cannot make such states equal. Call
         * {@link #build} first.
         */
        public long finalValues(long root) {
            return finalValues(new StateNode.Reference(root), new HashSet<>(), 0);
        }

        private long finalValues(StateNode node, Set<Long> visited, int depth) {
            if (!(node instanceof StateNode.Reference reference)) {
                return hash(node);
            } else if (depth > MAX_FINAL_DEPTH || !visited.add(reference.number())) {
                return 0;
            }
            Descriptor type = stored.typeOf(stored.slot(reference.number())).descriptor;
            if (type.kind() != Kind.OBJECT && !type.isFixed()) {
                return 0;
            }
            StateNode object = tree.node(reference.number());
            Stream<StateNode> held = Stream.empty();
            if (object instanceof StateNode.Fields fields) {
                held = type.fields().stream()
                        .filter(Shape.Field::isFinal)
                        .flatMap(each -> Stream.ofNullable(fields.fields().get(each.name())));
            } else if (object instanceof StateNode.Elements many) {
                held = many.elements().stream();
            } else if (object instanceof StateNode.Entries map) {
                held = map.entries().entrySet().stream().flatMap(each -> Stream.of(each.getKey(), each.getValue()));
            }
            return held.mapToLong(each -> finalValues(each, visited, depth + 1)).sum();
        }

        /**
         * Hashes a serialized form regardless of order, because a library's hash table writes its entries in an order
         * that depends on its history.
         */
        private long ofSerializedForm(List<StateNode> contents) {
            String bytes = String.valueOf(((StateNode.Value) contents.get(0)).value());
            return pair(
                    bytes.chars().mapToLong(each -> Digest.mix(1, each)).sum(),
                    contents.stream().skip(1).mapToLong(this::hash).sum());
        }

        private long ofPrimitives(int slot) {
            CRC32C checksum = new CRC32C();
            add(stored.input(slot), checksum);
            stored.chunks(slot).forEach(each -> add(stored.input(each), checksum));
            return Digest.mix(1, checksum.getValue());
        }

        private static void add(ByteInput in, CRC32C to) {
            while (!in.atEnd()) {
                to.update(in.one());
            }
        }

        /** Hashes a node, using the previous round for its references. Also enters its class in {@link #classes}. */
        private long hash(StateNode node) {
            if (node instanceof StateNode.Reference reference) {
                return hashes[stored.slot(reference.number())];
            } else if (node instanceof StateNode.Fields object) {
                return hashObject(object);
            } else if (node instanceof StateNode.Elements many) {
                // Sets and priority queues are hashed regardless of order, unless they are linked.
                boolean ordered = isLinked(many.type())
                        || !(many.type().contains("Set") || many.type().contains("Priority"));
                return fold(hashFields(many.fields()), many.elements().stream().mapToLong(this::hash), ordered);
            } else if (node instanceof StateNode.Entries map) {
                LongStream entries = map.entries().entrySet().stream()
                        .mapToLong(each -> pair(hash(each.getKey()), hash(each.getValue())));
                return fold(hashFields(map.fields()), entries, isLinked(map.type()));
            }
            StateNode.Value plain = (StateNode.Value) node;
            boolean hasIdentityText = !plain.type().equals("String")
                    && plain.value() instanceof String text
                    && BY_IDENTITY.matcher(text).matches();
            return hasIdentityText ? 1 : Digest.mix(1, Digest.of(plain.value()));
        }

        /** Hashes an object with fields, after removing the ignored ones from its node. */
        private long hashObject(StateNode.Fields object) {
            if (!ignoredFields.isEmpty()) {
                object.fields().keySet().removeIf(each -> ignoredFields.contains(object.type() + '.' + each));
            }
            // The object is the name under which a comparator or clock was saved.
            if (object.type().equals(Descriptor.CONSTRUCTOR_VALUE)) {
                if (comparatorNames.add(hashFields(object.fields()))) {
                    // Processes may know one comparator by different names. Their hashes are then not comparable.
                    classes.put(object.type(), comparatorNames.hashCode());
                }
                if (ignoresComparatorNames) {
                    return 1;
                }
            }
            classes.computeIfAbsent(object.type(), _ -> object.fields().keySet().hashCode());
            return Digest.mix(object.type().hashCode(), hashFields(object.fields()));
        }

        private long hashFields(Map<String, StateNode> fields) {
            return fields.entrySet().stream()
                    .mapToLong(each -> pair(each.getKey().hashCode(), hash(each.getValue())))
                    .sum();
        }

        private static boolean isLinked(String type) {
            return type.contains("Linked");
        }

        private static long pair(long key, long value) {
            return Digest.mix(Digest.mix(1, key), value);
        }

        private static long fold(long first, LongStream parts, boolean ordered) {
            return ordered ? parts.reduce(first + 1, (sum, each) -> pair(sum, each)) : pair(first, parts.sum());
        }
    }
}
