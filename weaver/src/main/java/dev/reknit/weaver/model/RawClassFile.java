package dev.reknit.weaver.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A class file, unparsed: answers a few questions by walking through its constant pool (The Java Virtual Machine
 * Specification, sections 4.1 and 4.4). Used to scan many classes quickly for the few that are relevant.
 * Malformed input never causes an exception. Not thread-safe.
 *
 * <p>An <i>entry</i> is an index into the constant pool, {@code at} is an offset into the bytes, and a <i>text</i> is a
 * UTF-8 entry. {@link #hasTextBeginning(String)} walks the pool at each call, and allocates nothing. The queries for
 * names and references run {@link #scan} once, and then use the offsets that it has cached. They check each offset,
 * except for {@link #annotationSources}, which also reads beyond the pool, and instead catches an index out of bounds.
 */
public final class RawClassFile {
    /** The offset of the first constant pool entry. The number of entries is in the two bytes before it. */
    private static final int POOL = 10;

    // The offsets, from the end of the pool, of the two-byte items that follow it and the access flags.
    private static final int THIS_CLASS = 2;
    private static final int SUPER_CLASS = 4;
    private static final int INTERFACE_COUNT = 6;
    private static final int INTERFACES = 8;

    /** The offset of the characters in a text entry, after its tag and its two-byte length. */
    private static final int CHARACTERS = 3;

    // The tags of constant pool entries.
    private static final int TEXT = 1;
    private static final int INTEGER = 3;
    private static final int FLOAT = 4;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;
    private static final int CLASS = 7;
    private static final int STRING = 8;
    private static final int FIELD = 9;
    private static final int METHOD = 10;
    private static final int INTERFACE_METHOD = 11;
    private static final int NAME_AND_TYPE = 12;
    private static final int METHOD_HANDLE = 15;
    private static final int METHOD_TYPE = 16;
    private static final int DYNAMIC_CONSTANT = 17;
    private static final int INVOKE_DYNAMIC = 18;
    private static final int MODULE = 19;
    private static final int PACKAGE = 20;

    /** A size or offset that cannot be determined. */
    private static final int UNKNOWN = -1;

    /** The offset of a pool entry that does not exist. */
    private static final int ABSENT = 0;

    /** Platform packages, whose classes never extend application classes. */
    private static final String[] PLATFORM = {"java/", "javax/", "jdk/", "sun/"};

    /**
     * Packages of large, common frameworks. Scanning their classes would dominate the cost of finding inherited
     * annotations.
     */
    private static final String[] FRAMEWORKS = {
        "org/springframework/",
        "jakarta/",
        "kotlin/",
        "kotlinx/",
        "scala/",
        "groovy/",
        "org/codehaus/groovy/",
        "org/apache/groovy/",
        "org/apache/tomcat/",
        "org/apache/catalina/",
        "org/apache/coyote/",
        "org/apache/logging/",
        "org/hibernate/",
        "com/fasterxml/jackson/",
        "tools/jackson/",
        "org/slf4j/",
        "ch/qos/logback/",
        "io/micrometer/",
        "io/netty/",
        "reactor/",
        "org/reactivestreams/",
        "org/junit/",
        "org/assertj/",
        "org/mockito/",
        "net/bytebuddy/",
        "org/aspectj/",
        "org/jspecify/",
        "org/jetbrains/annotations/",
        "lombok/"
    };

    /** Spring's sample applications, which users do annotate, are exempt from {@code FRAMEWORKS}. */
    private static final String SAMPLES = "org/springframework/samples/";

    private static final String VISIBLE = "RuntimeVisibleAnnotations";
    private static final String INVISIBLE = "RuntimeInvisibleAnnotations";

    private static final String MAIN = "main";
    private static final String LOAD_CLASS = "loadClass";

    /** The name of the attribute that describes the components of a record. */
    private static final String RECORD = "Record";

    private final byte[] bytes;
    private final int entries;
    /** The offset at which the constant pool ends; set by the scan. */
    private int poolEnd = UNKNOWN;

    /** The offset of each constant pool entry; null until the pool has been {@linkplain #scan scanned}. */
    private int @Nullable [] positions;

    /** The constant pool index of the name {@code RuntimeVisibleAnnotations}; 0 if the pool lacks it. */
    private int visibleEntry;

    /** The constant pool index of the name {@code RuntimeInvisibleAnnotations}; 0 if the pool lacks it. */
    private int invisibleEntry;

    // Set by scan: whether the pool has an invokedynamic entry, and the texts MAIN, LOAD_CLASS and RECORD.
    private boolean hasDynamic;
    private boolean hasMain;
    private boolean hasLoadClass;
    private boolean hasRecord;
    private boolean hasScopedValue;

    /** Creates a view of the bytes. */
    public RawClassFile(byte[] bytes) {
        this.bytes = bytes;
        this.entries = bytes.length < POOL ? 0 : unsignedShort(POOL - 2);
    }

    /** Scans the pool of a class file; empty if the bytes are not a class file or are truncated. */
    public static Optional<RawClassFile> of(byte[] bytes) {
        RawClassFile raw = new RawClassFile(bytes);
        return raw.hasHeader() ? Optional.of(raw) : Optional.empty();
    }

    /** Returns the class file itself, not a copy. */
    public byte[] bytes() {
        return bytes;
    }

    /**
     * Whether any UTF-8 entry of the constant pool starts with a prefix; false if the bytes are not a class file.
     *
     * @param beginning the prefix, in ASCII
     */
    public boolean hasTextBeginning(String beginning) {
        int at = POOL;
        for (int entry = 1; entry < entries && at + 3 <= bytes.length; entry++) {
            int tag = bytes[at];
            if (tag == TEXT && textBegins(at, beginning)) {
                return true;
            }
            int size = size(tag, at);
            if (size < 0) {
                return false;
            }
            at += size;
            entry += extraEntries(tag);
        }
        return false;
    }

    /** Whether any UTF-8 entry starts with one of several prefixes. */
    public boolean hasTextBeginning(List<String> beginnings) {
        for (String each : beginnings) {
            if (hasTextBeginning(each)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the class may have a method {@code main}. Costs nothing after a complete {@link #scan}. */
    public boolean mayHaveMain() {
        return positions != null ? hasMain : hasTextBeginning(MAIN);
    }

    /** Whether the class may have a method {@code loadClass}. Costs nothing after a complete {@link #scan}. */
    public boolean mayHaveLoadClass() {
        return positions != null ? hasLoadClass : hasTextBeginning(LOAD_CLASS);
    }

    /** Whether the class may be a record. Costs nothing after a complete {@link #scan}. */
    public boolean mayBeRecord() {
        return positions != null ? hasRecord : hasTextBeginning(RECORD);
    }

    /** Whether the class may declare or use a field of the type {@code ScopedValue}. */
    public boolean mayHaveScopedValue() {
        return positions != null ? hasScopedValue : hasTextBeginning(ContextFields.SCOPED_VALUE);
    }

    /**
     * Returns whether a text starts with a prefix, like {@link #hasTextBeginning(String)}. The scan stops at a match.
     * If it reaches the end of the pool instead, it returns false and caches the offsets that the other queries need,
     * so that the pool is walked only once. Returns false for a truncated file.
     *
     * @param beginning null to match nothing, and so only fill the cache
     */
    public boolean scan(@Nullable String beginning) {
        int[] found = new int[entries];
        int at = POOL;
        for (int entry = 1; entry < entries && at + 3 <= bytes.length; entry++) {
            found[entry] = at;
            int tag = bytes[at];
            if (tag == TEXT) {
                if (beginning != null && textBegins(at, beginning)) {
                    return true;
                }
                noteWellKnownText(entry, at);
            }
            hasDynamic |= tag == INVOKE_DYNAMIC;
            int size = size(tag, at);
            if (size < 0) {
                return false;
            }
            at += size;
            entry += extraEntries(tag);
        }
        positions = found;
        poolEnd = at;
        return false;
    }

    private boolean textBegins(int at, String beginning) {
        return unsignedShort(at + 1) >= beginning.length() && matches(at + CHARACTERS, beginning);
    }

    /** Records a text that later queries ask for. These texts all differ in length. */
    private void noteWellKnownText(int entry, int at) {
        int length = unsignedShort(at + 1);
        int characters = at + CHARACTERS;
        if (length == VISIBLE.length() && matches(characters, VISIBLE)) {
            visibleEntry = entry;
        } else if (length == INVISIBLE.length() && matches(characters, INVISIBLE)) {
            invisibleEntry = entry;
        } else if (length == MAIN.length()) {
            hasMain |= matches(characters, MAIN);
        } else if (length == LOAD_CLASS.length()) {
            hasLoadClass |= matches(characters, LOAD_CLASS);
        } else if (length == RECORD.length()) {
            hasRecord |= matches(characters, RECORD);
        } else if (length == ContextFields.SCOPED_VALUE.length()) {
            hasScopedValue |= matches(characters, ContextFields.SCOPED_VALUE);
        }
    }

    /** Returns the size of a pool entry in bytes, including its tag; {@code UNKNOWN} for an invalid tag. */
    private int size(int tag, int at) {
        return switch (tag) {
            case TEXT -> CHARACTERS + unsignedShort(at + 1);
            case LONG, DOUBLE -> 9;
            case INTEGER, FLOAT, FIELD, METHOD, INTERFACE_METHOD, NAME_AND_TYPE, DYNAMIC_CONSTANT, INVOKE_DYNAMIC -> 5;
            case METHOD_HANDLE -> 4;
            case CLASS, STRING, METHOD_TYPE, MODULE, PACKAGE -> 3;
            default -> UNKNOWN;
        };
    }

    /** Returns the number of extra pool entries that a constant occupies: 1 for a long or double, otherwise 0. */
    private static int extraEntries(int tag) {
        return tag == LONG || tag == DOUBLE ? 1 : 0;
    }

    // ---- names and references

    /** Whether the pool and the names that follow it are complete. Scans the pool if necessary. */
    private boolean hasHeader() {
        if (positions == null) {
            scan(null);
        }
        return poolEnd != UNKNOWN && poolEnd + INTERFACES <= bytes.length;
    }

    /** The internal name of the class; null if it cannot be read. */
    public @Nullable String name() {
        return hasHeader() ? className(unsignedShort(poolEnd + THIS_CLASS)) : null;
    }

    /** The internal name of the superclass; null if there is none or it cannot be read. */
    public @Nullable String superName() {
        return hasHeader() ? className(unsignedShort(poolEnd + SUPER_CLASS)) : null;
    }

    /** Returns the internal names of the direct interfaces of the class, omitting names that cannot be read. */
    public List<String> interfaces() {
        List<String> names = new ArrayList<>();
        int count = hasHeader() ? unsignedShort(poolEnd + INTERFACE_COUNT) : 0;
        for (int i = 0; i < count && poolEnd + INTERFACES + 2 * (i + 1) <= bytes.length; i++) {
            String name = className(unsignedShort(poolEnd + INTERFACES + 2 * i));
            if (name != null) {
                names.add(name);
            }
        }
        return names;
    }

    /** Returns the field references, except those whose owner is an array or unreadable. */
    public List<MemberReference> fields() {
        return references(FIELD);
    }

    /**
     * Returns the references to methods of classes (not interfaces), except those whose owner is an array or
     * unreadable, as in {@link #fields}.
     */
    public List<MemberReference> methods() {
        return references(METHOD);
    }

    /** Like {@link #methods}, for the methods of interfaces. */
    public List<MemberReference> interfaceMethods() {
        return references(INTERFACE_METHOD);
    }

    private List<MemberReference> references(int tag) {
        List<MemberReference> members = new ArrayList<>();
        for (int i = 1; i < entries; i++) {
            int at = offsetOf(i, tag);
            if (at == ABSENT) {
                continue;
            }
            // A reference has the entries of its class and of its name and type; the latter has those of two texts.
            String owner = className(unsignedShort(at + 1));
            int nameAndType = offsetOf(unsignedShort(at + 3), NAME_AND_TYPE);
            if (nameAndType == ABSENT) {
                continue;
            }
            String name = textEntry(unsignedShort(nameAndType + 1));
            String descriptor = textEntry(unsignedShort(nameAndType + 3));
            if (owner != null && !owner.startsWith("[") && name != null && descriptor != null) {
                members.add(new MemberReference(owner, name, descriptor));
            }
        }
        return members;
    }

    /** Returns the string constants. */
    public List<String> strings() {
        List<String> strings = new ArrayList<>();
        for (int i = 1; i < entries; i++) {
            int at = offsetOf(i, STRING);
            String text = at == ABSENT ? null : textEntry(unsignedShort(at + 1));
            if (text != null) {
                strings.add(text);
            }
        }
        return strings;
    }

    /**
     * Whether any UTF-8 entry of the pool ends with the given bytes.
     *
     * @param wanted the suffix, in ASCII
     */
    public boolean hasTextEnding(byte[] wanted) {
        for (int i = 1; i < entries; i++) {
            int at = offsetOf(i, TEXT);
            if (at != ABSENT && unsignedShort(at + 1) >= wanted.length) {
                int to = at + CHARACTERS + unsignedShort(at + 1);
                if (Arrays.equals(bytes, to - wanted.length, to, wanted, 0, wanted.length)) {
                    return true;
                }
            }
        }
        return false;
    }

    private @Nullable String className(int entry) {
        int at = offsetOf(entry, CLASS);
        return at == ABSENT ? null : textEntry(unsignedShort(at + 1));
    }

    private @Nullable String textEntry(int entry) {
        int at = offsetOf(entry, TEXT);
        return at == ABSENT ? null : new String(bytes, at + CHARACTERS, unsignedShort(at + 1), UTF_8);
    }

    /** Returns the offset of an entry; {@code ABSENT} if it does not exist or has another tag. */
    private int offsetOf(int entry, int tag) {
        int at = entry < entries && hasHeader() ? Objects.requireNonNull(positions)[entry] : ABSENT;
        return at != ABSENT && bytes[at] == tag ? at : ABSENT;
    }

    // ---- sources of inherited annotations

    /**
     * Returns the internal names of the types from which the class may inherit annotations: its superclass, its
     * interfaces, the interfaces of its lambdas, and the possibly composed annotations on the class and its methods.
     * Types of the platform and of {@linkplain #isForeign frameworks} are omitted. Empty if the bytes are not a class
     * file.
     */
    public Set<String> annotationSources() {
        Set<String> names = new LinkedHashSet<>();
        try {
            if (positions == null) {
                scan("\0"); // No valid text has a zero byte, so nothing matches, and the cache is filled.
            }
            int[] pool = positions;
            if (pool == null) {
                return names;
            }
            addIfPresent(nonForeignClassName(unsignedShort(poolEnd + SUPER_CLASS), pool), names);
            int interfaces = unsignedShort(poolEnd + INTERFACE_COUNT);
            int at = poolEnd + INTERFACES;
            for (int i = 0; i < interfaces; i++, at += 2) {
                addIfPresent(nonForeignClassName(unsignedShort(at), pool), names);
            }
            if (hasDynamic) {
                addLambdas(pool, names);
            }
            boolean hasAnnotations = visibleEntry != 0 || invisibleEntry != 0;
            if (hasAnnotations) {
                // The fields, the methods, and the attributes of the class follow in this order.
                at = skipMembers(at, null, pool);
                at = skipMembers(at, names, pool);
                int _ = skipAttributes(at, names, pool);
            }
        } catch (ArrayIndexOutOfBoundsException damaged) {
            // The class file is damaged; return the names found so far.
        }
        return names;
    }

    /** Adds the result types of {@code invokedynamic} instructions, which are mostly the interfaces of lambdas. */
    private void addLambdas(int[] pool, Set<String> names) {
        for (int position : pool) {
            if (position != ABSENT && bytes[position] == INVOKE_DYNAMIC) {
                int nameAndType = pool[unsignedShort(position + 3)];
                addResultType(pool[unsignedShort(nameAndType + 3)], names);
            }
        }
    }

    /** Adds the result type of the method descriptor in the text at an offset, if it is a class that is not foreign. */
    private void addResultType(int descriptor, Set<String> names) {
        int last = descriptor + CHARACTERS + unsignedShort(descriptor + 1) - 1;
        int parenthesis = last;
        while (bytes[parenthesis] != ')') {
            parenthesis--;
        }
        int className = parenthesis + ")L".length();
        if (bytes[last] == ';' && bytes[parenthesis + 1] == 'L' && !isForeign(className)) {
            addIfPresent(decodeRange(className, last), names);
        }
    }

    /** Decodes a part of a text; null if it is not standard UTF-8. */
    private @Nullable String decodeRange(int from, int to) {
        String text = new String(bytes, from, to - from, UTF_8);
        return text.indexOf('\uFFFD') < 0 ? text : null;
    }

    /** Like {@link #className}, but returns null for a foreign class, without creating its string. */
    private @Nullable String nonForeignClassName(int entry, int[] pool) {
        int at = pool[entry];
        if (at == ABSENT || bytes[at] != CLASS) {
            return null;
        }
        int name = pool[unsignedShort(at + 1)];
        return name == ABSENT || bytes[name] != TEXT || isForeign(name + CHARACTERS)
                ? null
                : decodeModifiedUtf8(name + 1);
    }

    private static void addIfPresent(@Nullable String name, Set<String> to) {
        if (name != null) {
            to.add(name);
        }
    }

    /** Skips the fields or methods, collecting their annotations if asked to. Returns the offset after them. */
    private int skipMembers(int from, @Nullable Set<String> annotations, int[] pool) {
        int at = from + 2;
        for (int left = unsignedShort(from); left > 0; left--) {
            // The attributes follow the access flags, the name and the descriptor.
            at = skipAttributes(at + 6, annotations, pool);
        }
        return at;
    }

    /** Skips a table of attributes, collecting annotation types if asked to. Returns the offset after it. */
    private int skipAttributes(int from, @Nullable Set<String> annotations, int[] pool) {
        int at = from + 2;
        for (int left = unsignedShort(from); left > 0; left--) {
            int name = unsignedShort(at);
            // An attribute has a two-byte name and a four-byte length, and then its contents.
            int length = unsignedShort(at + 2) << 16 | unsignedShort(at + 4);
            if (length < 0) {
                throw new ArrayIndexOutOfBoundsException(at);
            }
            if (annotations != null && (name == visibleEntry || name == invisibleEntry)) {
                addAnnotationTypes(at + 6, annotations, pool);
            }
            at += 6 + length;
        }
        return at;
    }

    private void addAnnotationTypes(int from, Set<String> names, int[] pool) {
        int at = from + 2;
        for (int left = unsignedShort(from); left > 0; left--) {
            int type = pool[unsignedShort(at)];
            // The class name begins after the "L" of the descriptor.
            String descriptor = isForeign(type + CHARACTERS + 1) ? null : decodeModifiedUtf8(type + 1);
            if (descriptor != null && descriptor.length() > 2) {
                names.add(descriptor.substring(1, descriptor.length() - 1));
            }
            at = skipAnnotation(at);
        }
    }

    private int skipAnnotation(int from) {
        int at = from + 4;
        for (int left = unsignedShort(from + 2); left > 0; left--) {
            at = skipElementValue(at + 2);
        }
        return at;
    }

    private int skipElementValue(int at) {
        return switch (bytes[at]) {
            case 'e' -> at + 5; // an enum constant: two pool indexes
            case '@' -> skipAnnotation(at + 1);
            case '[' -> {
                int next = at + 3;
                for (int left = unsignedShort(at + 1); left > 0; left--) {
                    next = skipElementValue(next);
                }
                yield next;
            }
            default -> at + 3; // a constant or a class: one pool index
        };
    }

    // ---- reading texts and numbers

    /** Decodes the modified UTF-8 string whose two-byte length is at an offset; null if it is malformed. */
    private @Nullable String decodeModifiedUtf8(int at) {
        String text = new String(bytes, at + 2, Math.min(unsignedShort(at), bytes.length - at - 2), UTF_8);
        if (text.indexOf('\uFFFD') < 0) {
            return text;
        }
        try { // modified UTF-8 encodes supplementary characters differently
            return new DataInputStream(new ByteArrayInputStream(bytes, at, bytes.length - at)).readUTF();
        } catch (IOException damaged) {
            return null;
        }
    }

    private boolean isPlatform(int at) {
        return beginsWithAny(at, PLATFORM);
    }

    private boolean beginsWithAny(int at, String[] beginnings) {
        for (String each : beginnings) {
            if (matches(at, each)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a name is in a package of the platform or of a framework; neither has annotations of Reknit's. */
    private boolean isForeign(int at) {
        return isPlatform(at) || (beginsWithAny(at, FRAMEWORKS) && !matches(at, SAMPLES));
    }

    /** Whether a class, by its internal name, is in a package of a framework. */
    public static boolean isFramework(String name) {
        for (String each : FRAMEWORKS) {
            if (name.startsWith(each)) {
                return !name.startsWith(SAMPLES);
            }
        }
        return false;
    }

    /** Whether a class, by its internal name, is in a package of the platform. */
    public static boolean isPlatform(String name) {
        for (String each : PLATFORM) {
            if (name.startsWith(each)) {
                return true;
            }
        }
        return false;
    }

    private boolean matches(int at, String beginning) {
        if (at + beginning.length() > bytes.length) {
            return false;
        }
        for (int i = 0; i < beginning.length(); i++) {
            if (bytes[at + i] != beginning.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    private int unsignedShort(int at) {
        return (bytes[at] & 0xFF) << 8 | bytes[at + 1] & 0xFF;
    }
}
