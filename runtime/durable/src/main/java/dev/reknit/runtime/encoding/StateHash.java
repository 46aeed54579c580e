package dev.reknit.runtime.encoding;

import dev.reknit.runtime.state.Digest;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;

/**
 * A hash of a saved graph that is the same in all processes which have the same values. It does not depend on the numbers of objects, the order of hash
 * tables, or whether equal objects are one or two: a graph that was read differs in those from one that calls have made.
 *
 * <p>Each object gets a hash of its values, then twice one of its values and the last hashes of what it refers to, as in the colour refinement of Weisfeiler
 * and Leman. So cycles need no care, and the time is linear. Every value counts; graphs that differ only in how parts that look alike for two steps are linked do not differ here.
 *
 * @param value of the graph
 * @param classes by the name of each class, a hash of the names of its fields
 * @hidden Internal; not part of the API.
 */
public record StateHash(long value, Map<String, Integer> classes) {
    /** Whether both are of the same version of the classes, so that their values have to be the same. */
    public boolean isComparableTo(StateHash other) {
        return classes.entrySet().stream()
                .allMatch(each -> each.getValue().equals(other.classes.getOrDefault(each.getKey(), each.getValue())));
    }

    /** Takes the records of one full checkpoint. For one thread. */
    public static final class Builder {
        private static final int ROUNDS = 3;

        /** The text of a constant of the platform that has none of its own. */
        private static final Pattern BY_IDENTITY = Pattern.compile("java\\..*@\\p{XDigit}+");

        private final StateTree tree = new StateTree();
        private final StoredGraph stored = tree.stored();
        private final Map<String, Integer> classes = new HashMap<>();

        /** Those of the round before, by slot. */
        private long[] hashes = new long[0];

        private final Set<String> notes;

        /** Creates one that has no record yet, and leaves out the fields that their writer only keeps for others. */
        public Builder(FieldNotes notes) {
            this.notes = notes.lines();
        }

        /** As {@link StateTree#record}. */
        public void record(int type, byte[] bytes) {
            tree.record(type, bytes);
        }

        /** The hash of all objects. */
        public StateHash build() {
            hashes = new long[stored.slots().count()];
            for (int round = 0; round < ROUNDS; round++) {
                long[] next = hashes.clone();
                for (int slot = 0; slot < next.length; slot++) {
                    if (Form.of(stored.typeOf(slot).descriptor) != null) {
                        next[slot] = ofForm(
                                ((StateNode.Elements) tree.node(stored.slots().number(slot))).elements());
                    } else if (stored.typeOf(slot).descriptor.contents().size == 0) {
                        next[slot] = of(tree.node(stored.slots().number(slot)));
                    } else if (round == 0) {
                        next[slot] = ofPrimitives(slot);
                    }
                }
                hashes = next;
            }
            return new StateHash(Arrays.stream(hashes).distinct().sum(), Map.copyOf(classes));
        }

        /** A library's hash table writes its entries in an order that depends on its history, so order is ignored. */
        private long ofForm(List<StateNode> contents) {
            String bytes = String.valueOf(((StateNode.Value) contents.get(0)).value());
            return pair(
                    bytes.chars().mapToLong(each -> Digest.mix(1, each)).sum(),
                    contents.stream().skip(1).mapToLong(this::of).sum());
        }

        private long ofPrimitives(int slot) {
            CRC32C checksum = new CRC32C();
            add(stored.input(slot), checksum);
            stored.pieces(slot).forEach(each -> add(stored.input(each), checksum));
            return Digest.mix(1, checksum.getValue());
        }

        private static void add(ByteInput in, CRC32C to) {
            while (!in.atEnd()) {
                to.update(in.one());
            }
        }

        private long of(StateNode node) {
            if (node instanceof StateNode.Reference reference) {
                return hashes[stored.slot(reference.number())];
            } else if (node instanceof StateNode.Fields object) {
                if (!notes.isEmpty()) {
                    object.fields().keySet().removeIf(each -> notes.contains(object.type() + '.' + each));
                }
                classes.computeIfAbsent(
                        object.type(), any -> object.fields().keySet().hashCode());
                return Digest.mix(object.type().hashCode(), of(object.fields()));
            } else if (node instanceof StateNode.Elements many) {
                boolean ordered = isLinked(many.type())
                        || !(many.type().contains("Set") || many.type().contains("Priority"));
                return fold(of(many.fields()), many.elements().stream().mapToLong(this::of), ordered);
            } else if (node instanceof StateNode.Entries map) {
                LongStream entries = map.entries().entrySet().stream()
                        .mapToLong(each -> pair(of(each.getKey()), of(each.getValue())));
                return fold(of(map.fields()), entries, isLinked(map.type()));
            }
            StateNode.Value plain = (StateNode.Value) node;
            boolean isConstant = !plain.type().equals("String")
                    && plain.value() instanceof String text
                    && BY_IDENTITY.matcher(text).matches();
            return isConstant ? 1 : Digest.mix(1, Digest.of(plain.value()));
        }

        private long of(Map<String, StateNode> fields) {
            return fields.entrySet().stream()
                    .mapToLong(each -> pair(each.getKey().hashCode(), of(each.getValue())))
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
