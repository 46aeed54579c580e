package dev.reknit.runtime.internal;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads from a class file the methods that each method uses, and the attributes of annotations. The class
 * file layout is defined in the JVM specification, chapters 4 and 6. The runtime rather than the weaver reads the file,
 * because the helper methods of workflows and classes under an aspect are not woven.
 *
 * <p>Each request parses the file into a new instance ({@link #parse}), which keeps the constant pool and the raw
 * instructions. {@link #uses} then decodes the instructions. A <i>member</i> is identified by its name followed by its
 * descriptor.
 */
public final class ClassCode {
    // Opcodes (JVMS 6.5).
    private static final int INVOKEVIRTUAL = 182;
    private static final int INVOKEINTERFACE = 185;
    private static final int INVOKEDYNAMIC = 186;
    private static final int TABLESWITCH = 170;
    private static final int LOOKUPSWITCH = 171;
    private static final int WIDE = 196;
    private static final int IINC = 132;
    private static final int MONITORENTER = 194;

    // Tags of the constant pool (JVMS 4.4).
    private static final int UTF8 = 1;
    private static final int INTEGER = 3;
    private static final int FLOAT = 4;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;
    private static final int CLASS = 7;
    private static final int STRING = 8;
    private static final int FIELD_REF = 9;
    private static final int METHOD_REF = 10;
    private static final int INTERFACE_METHOD_REF = 11;
    private static final int NAME_AND_TYPE = 12;
    private static final int METHOD_HANDLE = 15;
    private static final int METHOD_TYPE = 16;
    private static final int DYNAMIC = 17;
    private static final int DYNAMIC_CALL_SITE = 18;
    private static final int MODULE = 19;
    private static final int PACKAGE = 20;

    /** The lowest kind of method handle that refers to a method or constructor, and not to a field. */
    private static final int REF_INVOKE_VIRTUAL = 5;

    /** The length of each instruction by its opcode, 20 to a line; 0 where it varies. */
    private static final String LENGTHS = "11111111111111112323"
            + "32222211111111111111"
            + "11111111111111222221"
            + "11111111111111111111"
            + "11111111111111111111"
            + "11111111111111111111"
            + "11111111111131111111"
            + "11111111111113333333"
            + "33333333320011111133"
            + "33333553231133110433"
            + "55";

    /** How code uses a method. */
    public enum Kind {
        CALL,
        /** The method is the code of a lambda, or the target of a method reference. */
        LAMBDA
    }

    /** One use of a method. */
    public record Use(Kind kind, String name, String descriptor) {}

    /**
     * An entry of the constant pool, whose tag determines the meaning of its two operands. This class reads these:
     *
     * <ul>
     *   <li>a class: the index of its name;
     *   <li>a reference to a field or method: the indexes of its class, and of its name and type;
     *   <li>a name and type: the indexes of the name and of the descriptor;
     *   <li>a method handle: its kind, and the index of the reference;
     *   <li>a dynamic call site: the number of its bootstrap method, and the index of its name and type.
     * </ul>
     */
    private record Constant(int tag, int first, int second) {}

    private static final String ORDERED_WRITE = "putOrdered.+|put.+Volatile|setRelease|setVolatile|compareAnd.+";

    private final DataInputStream in;
    private final Map<Integer, String> strings = new HashMap<>();
    private final Map<Integer, Constant> constants = new HashMap<>();

    /** The instructions of each method, by its name and descriptor. */
    private final Map<String, byte[]> code = new HashMap<>();

    /** For each method, the offsets of the instructions whose errors a handler or a {@code finally} block sees. */
    private final Map<String, BitSet> handled = new HashMap<>();

    /** The access flags of each member. */
    private final Map<String, Integer> modifiers = new HashMap<>();

    /** See {@link #annotationAttributes}. */
    private final Map<String, Set<String>> annotations = new HashMap<>();

    /** For each bootstrap method, the constant pool indexes of its arguments. */
    private final List<List<Integer>> bootstrapArguments = new ArrayList<>();

    private ClassCode(byte[] file) {
        in = new DataInputStream(new ByteArrayInputStream(file));
    }

    /**
     * Returns the uses of each method that has code, by its name and descriptor.
     *
     * @throws IOException if the class has no readable class file
     */
    public static Map<String, List<Use>> of(Class<?> type) throws IOException {
        return read(type).uses(/* onlyHandled= */ false);
    }

    /**
     * Like {@link #of}, but returns only the uses under a {@code finally} block, a monitor, or a handler of
     * {@link Error} or {@link Throwable}.
     */
    public static Map<String, List<Use>> underHandlers(Class<?> type) throws IOException {
        return read(type).uses(/* onlyHandled= */ true);
    }

    /** Returns the binary names of the classes that a class creates, catches, declares as thrown or otherwise uses. */
    public static List<String> namedClasses(Class<?> type) throws IOException {
        ClassCode file = read(type);
        return file.constants.values().stream()
                .filter(each -> each.tag == CLASS)
                .map(each -> file.string(each.first).replace('/', '.'))
                .toList();
    }

    /**
     * Returns the attributes that each annotation sets explicitly, by the name and descriptor of the annotated member,
     * followed by the annotation's descriptor. For an annotation on the class, the member is empty.
     *
     * @throws FileNotFoundException if the class has no class file
     */
    public static Map<String, Set<String>> annotationAttributes(Class<?> type) throws IOException {
        return read(type).annotations;
    }

    /**
     * Returns whether an instance method that a class declares is synchronized or has a synchronized block, or the
     * class orders its accesses to memory by {@code Unsafe} or a {@code VarHandle}.
     */
    public static boolean synchronizes(Class<?> type) throws IOException {
        ClassCode file = read(type);
        Collection<String> names = file.strings.values();
        if ((names.contains("sun/misc/Unsafe") || names.contains("java/lang/invoke/VarHandle"))
                && names.stream().anyMatch(Pattern.compile(ORDERED_WRITE).asMatchPredicate())) {
            return true;
        }
        for (Map.Entry<String, byte[]> each : file.code.entrySet()) {
            int flags = file.modifiers.getOrDefault(each.getKey(), 0);
            boolean enters = Modifier.isSynchronized(flags);
            ByteBuffer instructions = ByteBuffer.wrap(each.getValue());
            for (int at = 0; at < instructions.limit(); at += length(instructions, at)) {
                enters |= Byte.toUnsignedInt(instructions.get(at)) == MONITORENTER;
            }
            if (enters && !Modifier.isStatic(flags)) {
                return true;
            }
        }
        return false;
    }

    // ---- parsing the file

    private static ClassCode read(Class<?> type) throws IOException {
        try (InputStream file = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            if (file == null) {
                throw new FileNotFoundException("no class file of " + type.getName());
            }
            return new ClassCode(file.readAllBytes()).parse();
        } catch (IndexOutOfBoundsException malformed) {
            throw new IOException("malformed class file of " + type.getName(), malformed);
        }
    }

    private ClassCode parse() throws IOException {
        in.skipNBytes(8); // magic, version
        readConstants();
        in.skipNBytes(6); // flags, class, superclass
        in.skipNBytes(2L * readU2()); // interfaces
        readMembers(); // fields
        readMembers(); // methods
        readAttributes("");
        return this;
    }

    private void readConstants() throws IOException {
        int count = readU2();
        for (int i = 1; i < count; i++) {
            int tag = in.readUnsignedByte();
            switch (tag) {
                case UTF8 -> strings.put(i, in.readUTF());
                case CLASS, STRING, METHOD_TYPE, MODULE, PACKAGE -> constants.put(i, new Constant(tag, readU2(), 0));
                case METHOD_HANDLE -> constants.put(i, new Constant(tag, in.readUnsignedByte(), readU2()));
                case INTEGER,
                        FLOAT,
                        FIELD_REF,
                        METHOD_REF,
                        INTERFACE_METHOD_REF,
                        NAME_AND_TYPE,
                        DYNAMIC,
                        DYNAMIC_CALL_SITE -> constants.put(i, new Constant(tag, readU2(), readU2()));
                case LONG, DOUBLE -> {
                    constants.put(i, new Constant(tag, in.readInt(), in.readInt()));
                    i++; // These take two entries.
                }
                default -> throw new IOException("unknown constant pool tag " + tag);
            }
        }
    }

    private void readMembers() throws IOException {
        for (int left = readU2(); left > 0; left--) {
            int flags = readU2();
            String member = string(readU2()) + string(readU2());
            modifiers.put(member, flags);
            readAttributes(member);
            // The monitor of a synchronized method covers all of its code.
            if (Modifier.isSynchronized(flags) && code.containsKey(member)) {
                Objects.requireNonNull(handled.get(member)).set(0, code.get(member).length);
            }
        }
    }

    /** Reads the class file attributes of a member, or those of the class if the member is empty. */
    private void readAttributes(String member) throws IOException {
        for (int left = readU2(); left > 0; left--) {
            String name = string(readU2());
            int length = in.readInt();
            switch (name) {
                case "Code" -> readCode(member, length);
                case "RuntimeVisibleAnnotations" -> readAnnotations(member);
                case "BootstrapMethods" -> readBootstrapMethods();
                default -> in.skipNBytes(length);
            }
        }
    }

    private void readCode(String member, int length) throws IOException {
        in.skipNBytes(4); // stack, locals
        byte[] instructions = in.readNBytes(in.readInt());
        code.put(member, instructions);
        int handlers = readU2();
        handled.put(member, readHandlers(handlers));
        // Skip the nested attributes. Read so far: 10 bytes of sizes and counts, the code, and 8 for each handler.
        in.skipNBytes(length - 10L - instructions.length - 8L * handlers);
    }

    private BitSet readHandlers(int count) throws IOException {
        BitSet offsets = new BitSet();
        for (int left = count; left > 0; left--) {
            int start = readU2();
            int end = readU2();
            in.skipNBytes(2); // offset of the handler
            int type = readU2();
            // Type 0 catches everything, as for a finally block.
            if (type == 0 || string(constant(type).first).matches("java/lang/(Error|Throwable)")) {
                offsets.set(start, end);
            }
        }
        return offsets;
    }

    private void readAnnotations(String member) throws IOException {
        for (int left = readU2(); left > 0; left--) {
            annotations.put(member + string(readU2()), readAttributeNames());
        }
    }

    private Set<String> readAttributeNames() throws IOException {
        Set<String> names = new HashSet<>();
        for (int left = readU2(); left > 0; left--) {
            names.add(string(readU2()));
            skipValue();
        }
        return names;
    }

    /**
     * Skips the value of an annotation's attribute (JVMS 4.7.16.1): 'e' is an enum, '@' an annotation, '[' an array.
     */
    private void skipValue() throws IOException {
        int tag = in.readUnsignedByte();
        int operand = readU2();
        if (tag == 'e') {
            in.skipNBytes(2);
        } else if (tag == '@') {
            readAttributeNames();
        } else if (tag == '[') {
            for (int i = 0; i < operand; i++) {
                skipValue();
            }
        }
    }

    private void readBootstrapMethods() throws IOException {
        for (int left = readU2(); left > 0; left--) {
            in.skipNBytes(2); // the bootstrap method itself
            List<Integer> arguments = new ArrayList<>();
            for (int count = readU2(); count > 0; count--) {
                arguments.add(readU2());
            }
            bootstrapArguments.add(arguments);
        }
    }

    // ---- decoding instructions

    private Map<String, List<Use>> uses(boolean onlyHandled) throws IOException {
        Map<String, List<Use>> uses = new HashMap<>();
        try {
            for (Map.Entry<String, byte[]> each : code.entrySet()) {
                BitSet offsets = onlyHandled ? handled.get(each.getKey()) : null;
                uses.put(each.getKey(), usesInMethod(ByteBuffer.wrap(each.getValue()), offsets));
            }
        } catch (IndexOutOfBoundsException malformed) {
            throw new IOException("malformed code", malformed);
        }
        return uses;
    }

    /** Returns the uses at the given offsets, or at all if that is null. */
    private List<Use> usesInMethod(ByteBuffer instructions, @Nullable BitSet offsets) throws IOException {
        List<Use> uses = new ArrayList<>();
        for (int at = 0; at < instructions.limit(); at += length(instructions, at)) {
            if (offsets != null && !offsets.get(at)) {
                continue;
            }
            int opcode = Byte.toUnsignedInt(instructions.get(at));
            if (opcode >= INVOKEVIRTUAL && opcode <= INVOKEINTERFACE) {
                uses.add(use(Kind.CALL, instructions.getChar(at + 1)));
            } else if (opcode == INVOKEDYNAMIC) {
                addLambda(constant(instructions.getChar(at + 1)), uses);
            }
        }
        return uses;
    }

    /**
     * Adds the methods that the bootstrap arguments of an {@code invokedynamic} refer to. Handles of fields are
     * skipped.
     */
    private void addLambda(Constant site, List<Use> uses) throws IOException {
        for (int each : bootstrapArguments.get(site.first)) {
            Constant argument = constant(each);
            if (argument.tag == METHOD_HANDLE && argument.first >= REF_INVOKE_VIRTUAL) {
                uses.add(use(Kind.LAMBDA, argument.second));
            }
        }
    }

    /** Returns the length in bytes of the instruction at an offset. */
    private static int length(ByteBuffer instructions, int at) {
        int opcode = Byte.toUnsignedInt(instructions.get(at));
        // The operands of a switch start at the next multiple of four, with the default target.
        int table = (at + 4) & ~3;
        return switch (opcode) {
            // Then follow the lowest and the highest key, and a target for each key in that range.
            case TABLESWITCH -> table - at + 16 + 4 * (instructions.getInt(table + 8) - instructions.getInt(table + 4));
            // Then follow a count, and that many pairs of a key and a target.
            case LOOKUPSWITCH -> table - at + 8 + 8 * instructions.getInt(table + 4);
            case WIDE -> Byte.toUnsignedInt(instructions.get(at + 1)) == IINC ? 6 : 4;
            default -> LENGTHS.charAt(opcode) - '0';
        };
    }

    private Use use(Kind kind, int index) throws IOException {
        Constant signature = constant(constant(index).second);
        return new Use(kind, string(signature.first), string(signature.second));
    }

    private Constant constant(int index) throws IOException {
        Constant found = constants.get(index);
        if (found == null) {
            throw new IOException("no constant at index " + index);
        }
        return found;
    }

    private String string(int index) {
        return strings.getOrDefault(index, "");
    }

    private int readU2() throws IOException {
        return in.readUnsignedShort();
    }
}
