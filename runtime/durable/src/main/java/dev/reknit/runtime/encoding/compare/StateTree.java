package dev.reknit.runtime.encoding.compare;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.jdk.BuiltIns;
import dev.reknit.runtime.encoding.read.CallShape;
import dev.reknit.runtime.encoding.read.ObjectLoader;
import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.DescriptorTable;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.stored.StoredGraph.Chunk;
import dev.reknit.runtime.encoding.stored.Tag;
import dev.reknit.runtime.encoding.types.StateTypes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Reads the records of a graph without its classes, for tools that display or compare saved state. No application code
 * is loaded or run. Not thread-safe.
 *
 * <p>The caller passes all records to {@link #record}, and then asks for each object as a {@link #node}. The stored
 * bytes of an object have its fields, and then its elements or entries. Further <i>chunks</i> may follow, each of which
 * continues those contents, or changes them by key. Alternatively, {@link #arguments} reads the arguments of one call,
 * whose objects then replace all earlier ones.
 */
public final class StateTree {
    /** Holds the records, and creates only JDK values, since it allows no other class. */
    private final ObjectLoader jdkLoader = new ObjectLoader(StateTypes.of(null, List.of()));

    private final StoredGraph stored = jdkLoader.stored();

    /**
     * For the arguments of the last call that belong to the state: maps their numbers in the call to those in the
     * state.
     */
    private Map<Integer, Long> numbersInState = Map.of();

    /** Creates an empty tree. */
    public StateTree() {}

    StoredGraph stored() {
        return stored;
    }

    /**
     * Adds a record: first those of a full checkpoint, then the increments, oldest first. The array is not copied.
     *
     * @throws StateReadException if the record is corrupt
     */
    public void record(int type, byte[] bytes) {
        stored.record(type, bytes);
    }

    /** Returns the numbers of all objects, in the order in which they were first written. Some may be unreachable. */
    public List<Long> numbers() {
        List<Long> numbers = new ArrayList<>();
        for (int i = 0; i < stored.slots().count(); i++) {
            numbers.add(stored.slots().number(i));
        }
        return numbers;
    }

    /** Returns whether there is an object with a number. */
    public boolean has(long number) {
        return stored.slots().find(number) >= 0;
    }

    /**
     * Returns one object. The objects that it refers to appear as numbers.
     *
     * @throws StateReadException if the object is missing or corrupt
     */
    public StateNode node(long number) {
        Long inState = numbersInState.get((int) number);
        if (inState != null) {
            return new StateNode.Fields(number, "object " + inState + " of the state", Map.of());
        }
        int slot = stored.slot(number);
        Descriptor type = stored.typeOf(slot).descriptor;
        ByteInput in = stored.input(slot);
        Map<String, StateNode> fields = fields(type, in);
        if (type.contents() == Contents.NONE) {
            return new StateNode.Fields(number, type.name(), fields);
        }
        if (type.kind() == Kind.BUILT_IN) { // These stored fields only count the elements.
            fields.remove("size");
            fields.remove("length");
        }
        if (type.contents() == Contents.ENTRIES) {
            Map<StateNode, StateNode> entries = allEntries(slot, in);
            if (hasKnownOrder(type, fields, entries.keySet())) {
                sortByKey(entries);
            }
            return new StateNode.Entries(number, type.name(), fields, entries);
        }
        List<StateNode> elements = allElements(slot, type, in);
        if (hasKnownOrder(type, fields, elements)) {
            elements.sort(StateTree::compare);
        }
        return new StateNode.Elements(number, type.name(), fields, elements);
    }

    /**
     * Reads the arguments of a call, and discards all earlier objects. Until the next call, {@link #node} resolves the
     * references in the arguments. The array is not copied.
     *
     * @param call the parameters; a repeated name gets an apostrophe appended
     * @param numbersInState for arguments in the state, maps their numbers in the call to those in the state
     * @throws StateReadException if the bytes are corrupt, or use a class that was not described
     */
    public Map<String, StateNode> arguments(byte[] bytes, CallShape call, Map<Integer, Long> numbersInState) {
        this.numbersInState = numbersInState;
        ByteInput in = new ByteInput(bytes, 0, bytes.length);
        Map<String, StateNode> arguments = fields(call.descriptor(), in);
        stored.replaceObjects(bytes, in);
        return arguments;
    }

    private Map<String, StateNode> fields(Descriptor type, ByteInput in) {
        Map<String, StateNode> fields = new LinkedHashMap<>();
        for (Shape.Field each : type.fields()) {
            String name = each.name();
            while (fields.containsKey(name)) {
                name = name + '\''; // A private field of a superclass has the same name.
            }
            fields.put(name, value(each.letter(), in));
        }
        return fields;
    }

    // ---- entries and elements

    /** Reads the entries that follow a map's fields, and applies its chunks. */
    private Map<StateNode, StateNode> allEntries(int slot, ByteInput in) {
        Map<StateNode, StateNode> entries = new LinkedHashMap<>();
        entries(in, entries);
        for (Chunk each : stored.chunks(slot)) {
            applyToMap(each, entries);
        }
        return entries;
    }

    void entries(ByteInput in, Map<StateNode, StateNode> to) {
        while (!in.atEnd()) {
            StateNode key = value('L', in);
            to.put(key, value('L', in));
        }
    }

    /** Applies a chunk that follows the stored bytes of a map: either more entries, or changes by key. */
    private void applyToMap(Chunk chunk, Map<StateNode, StateNode> to) {
        ByteInput in = stored.input(chunk);
        if (chunk.kind() == DescriptorTable.MORE) {
            entries(in, to);
            return;
        }
        while (!in.atEnd()) {
            boolean isPresent = in.bool();
            StateNode key = value('L', in);
            if (isPresent) {
                to.put(key, value('L', in));
            } else {
                to.remove(key);
            }
        }
    }

    /** Reads the elements that follow the fields of a collection or array, and applies its chunks. */
    private List<StateNode> allElements(int slot, Descriptor type, ByteInput in) {
        List<StateNode> elements = new ArrayList<>();
        elements(type, in, elements);
        Set<StateNode> asSet = null; // Created by the first change by key.
        for (Chunk each : stored.chunks(slot)) {
            if (each.kind() == DescriptorTable.MORE) {
                elements(type, stored.input(each), elements);
            } else {
                if (asSet == null) {
                    asSet = new LinkedHashSet<>(elements);
                }
                applyToSet(stored.input(each), asSet);
            }
        }
        return asSet == null ? elements : new ArrayList<>(asSet);
    }

    void elements(Descriptor type, ByteInput in, List<StateNode> to) {
        while (!in.atEnd()) {
            if (type.contents().size == 0) { // The elements are references.
                to.add(value('L', in));
            } else {
                to.add(arrayElement(type.contents(), in));
            }
        }
    }

    /** Reads one element of a primitive array. Array elements have a fixed width, unlike the integers in fields. */
    private static StateNode arrayElement(Contents contents, ByteInput in) {
        return switch (contents) {
            case INTS -> new StateNode.Value("int", in.four());
            case LONGS -> new StateNode.Value("long", in.eight());
            default -> primitive(contents.letter, in);
        };
    }

    private void applyToSet(ByteInput in, Set<StateNode> elements) {
        while (!in.atEnd()) {
            boolean isPresent = in.bool();
            StateNode element = value('L', in);
            if (isPresent) {
                elements.add(element);
            } else {
                elements.remove(element);
            }
        }
    }

    /**
     * Returns whether the keys of a sorted collection can be sorted here. Changes by key leave the keys out of order,
     * and only strings and boxed primitives can be sorted without classes.
     */
    private static boolean hasKnownOrder(Descriptor type, Map<String, StateNode> fields, Collection<StateNode> keys) {
        return type.name().startsWith("java.util.Tree")
                && new StateNode.Value("null", null).equals(fields.get("comparator"))
                && keys.stream().allMatch(StateTree::isStringOrBoxed);
    }

    /**
     * Returns whether a node holds a string or a boxed primitive. Any other value is held as text, so the type of its
     * node is not the class of the held object.
     */
    private static boolean isStringOrBoxed(StateNode node) {
        return node instanceof StateNode.Value key
                && key.value() != null
                && key.type().equals(key.value().getClass().getSimpleName());
    }

    private static void sortByKey(Map<StateNode, StateNode> linked) {
        linked.keySet().stream()
                .sorted(StateTree::compare)
                .toList()
                .forEach(key -> linked.put(key, linked.remove(key)));
    }

    @SuppressWarnings("unchecked") // The keys were in a tree with natural ordering.
    private static int compare(StateNode one, StateNode other) {
        Comparable<Object> first = (Comparable<Object>) Objects.requireNonNull(((StateNode.Value) one).value());
        return first.compareTo(((StateNode.Value) other).value());
    }

    // ---- values

    /** Reads a value whose type has a descriptor letter, as in class files: {@code L} for any reference. */
    StateNode value(char letter, ByteInput in) {
        return letter == 'L' ? reference(in) : primitive(letter, in);
    }

    private static StateNode primitive(char letter, ByteInput in) {
        return switch (letter) {
            case 'Z' -> new StateNode.Value("boolean", in.bool());
            case 'B' -> new StateNode.Value("byte", in.one());
            case 'S' -> new StateNode.Value("short", in.two());
            case 'C' -> new StateNode.Value("char", (char) in.two());
            case 'I' -> new StateNode.Value("int", in.signedInt());
            case 'J' -> new StateNode.Value("long", in.signedNumber());
            case 'F' -> new StateNode.Value("float", Float.intBitsToFloat(in.four()));
            default -> new StateNode.Value("double", Double.longBitsToDouble(in.eight()));
        };
    }

    private StateNode reference(ByteInput in) {
        int tagAt = in.at;
        return switch (in.one()) {
            case Tag.NULL -> new StateNode.Value("null", null);
            case Tag.OBJECT -> new StateNode.Reference(in.number());
            case Tag.VALUE -> inlineValue(stored.stored(in.count()).descriptor, tagAt, in);
            default -> jdkValue(tagAt, in);
        };
    }

    /** Reads a value that is stored in place, and whose tag is at the offset {@code tagAt}. Its node has no number. */
    private StateNode inlineValue(Descriptor type, int tagAt, ByteInput in) {
        return switch (type.kind()) {
            case ENUM -> {
                int index = in.count();
                if (index >= type.constants().size()) {
                    throw in.damaged("constant " + index + " of " + type.name());
                }
                yield new StateNode.Value(
                        simpleName(type.name()), type.constants().get(index));
            }
            case CODEC -> {
                List<StateNode> parts = new ArrayList<>();
                for (int left = in.countOfWhatIsLeft(); left > 0; left--) {
                    parts.add(reference(in));
                }
                yield new StateNode.Elements(0, type.name(), Map.of(), parts);
            }
            default -> {
                // Creating a saved Class object would load the class that it names.
                boolean canCreate =
                        BuiltIns.named(type.name()) != null && !type.name().equals(Class.class.getName());
                yield canCreate ? jdkValue(tagAt, in) : new StateNode.Fields(0, type.name(), fields(type, in));
            }
        };
    }

    /** Reads a JDK value again from its tag. Keeps a string or boxed primitive, and turns any other value into text. */
    private StateNode jdkValue(int tagAt, ByteInput in) {
        in.at = tagAt;
        Object value = jdkLoader.value(in);
        boolean isPlain = value instanceof String
                || value instanceof Boolean
                || value instanceof Character
                || value instanceof Number;
        return new StateNode.Value(
                value.getClass().getSimpleName(),
                isPlain && value.getClass().getPackageName().equals("java.lang") ? value : value.toString());
    }

    private static String simpleName(String name) {
        return name.substring(Math.max(name.lastIndexOf('.'), name.lastIndexOf('$')) + 1);
    }
}
