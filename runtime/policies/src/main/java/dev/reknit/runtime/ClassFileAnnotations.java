package dev.reknit.runtime;

import dev.reknit.runtime.internal.AnnotationInstance;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads Reknit's annotations on a class and its methods from the constants of its class file (JVM specification,
 * sections 4.4 and 4.7.16). It has no answer for an element with any other annotation, or with a value that does not
 * fit, such as a missing class. Reflection then decides, and reports the fault in its own way. Thread-safe.
 */
final class ClassFileAnnotations {
    private static final String ON_ELEMENT = "RuntimeVisibleAnnotations";
    private static final String ON_PARAMETERS = "RuntimeVisibleParameterAnnotations";
    private static final int TEXT = 1;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;

    /** The size of a constant after its tag, by tag; 0 if it varies, or the tag is unknown. */
    private static final String SIZES = "000448822444400324422";

    private final Class<?> owner;
    private final byte[] file;

    /** The offset of each constant, after its tag. */
    private final int[] constants;

    /** The offset of each list of annotations, by attribute name, followed by a method's name and descriptor. */
    private final Map<String, Integer> lists = new HashMap<>();

    private final Map<AnnotatedElement, Optional<Annotation[]>> answers = new ConcurrentHashMap<>();

    /** The offset of the next byte to read. Once the file is indexed, only copies of this object move it. */
    private int at = 8;

    private ClassFileAnnotations(Class<?> owner, byte[] file) {
        this.owner = owner;
        this.file = file;
        this.constants = new int[next()];
    }

    /** Creates a copy that reads from an offset. A lock would not do, because reading loads classes. */
    private ClassFileAnnotations(ClassFileAnnotations indexed, int at) {
        this.owner = indexed.owner;
        this.file = indexed.file;
        this.constants = indexed.constants;
        this.at = at;
    }

    /** Indexes a class file; returns null if it lacks the stamp. */
    static @Nullable ClassFileAnnotations of(Class<?> owner, byte[] file, long stamp) throws IOException {
        ClassFileAnnotations read = new ClassFileAnnotations(owner, file);
        if (!read.indexConstants(stamp)) {
            return null;
        }
        read.indexMembers();
        return read;
    }

    private boolean indexConstants(long stamp) throws IOException {
        boolean stamped = false;
        for (int i = 1; i < constants.length; i++) {
            int tag = file[at++];
            constants[i] = at;
            int size = tag == TEXT ? next() : SIZES.charAt(tag) - '0';
            if (size == 0 && tag != TEXT) {
                throw new IOException("unknown constant pool tag " + tag);
            }
            at += size;
            stamped |= tag == LONG && constant(i).readLong() == stamp;
            if (tag == LONG || tag == DOUBLE) {
                i++; // takes two entries
            }
        }
        return stamped;
    }

    private void indexMembers() throws IOException {
        at += 6; // flags, class, superclass
        int interfaces = next();
        at += 2 * interfaces;
        for (int table = 0; table < 2; table++) { // fields, methods
            for (int left = next(); left > 0; left--) {
                at += 2; // flags
                indexAttributes(next(), next());
            }
        }
        indexAttributes(0, 0);
    }

    /** Indexes the attributes of the member whose name and descriptor are the given constants; 0 for the class. */
    private void indexAttributes(int name, int descriptor) throws IOException {
        for (int left = next(); left > 0; left--) {
            int attribute = next();
            int length = next() << 16 | next();
            // Decoding the name of every attribute would take longer than the rest.
            int letters = unsignedShort(constants[attribute]);
            if (letters == ON_ELEMENT.length() || letters == ON_PARAMETERS.length()) {
                lists.put(text(attribute) + (name == 0 ? "" : "." + text(name) + text(descriptor)), at);
            }
            at += length;
        }
    }

    /** Returns the annotations on the class or one of its methods; null if reflection has to find them. */
    Annotation @Nullable [] on(AnnotatedElement element) {
        Optional<Annotation[]> known = answers.get(element);
        if (known == null) {
            Annotation[][] read = read(ON_ELEMENT, element, 1);
            known = read == null ? Optional.empty() : Optional.of(read[0]);
            answers.put(element, known);
        }
        return known.orElse(null);
    }

    /** Returns the annotations on each parameter of a method; null if reflection has to find them. */
    Annotation @Nullable [][] onParameters(Method method) {
        return read(ON_PARAMETERS, method, method.getParameterCount());
    }

    private Annotation @Nullable [][] read(String attribute, AnnotatedElement element, int count) {
        String member =
                element instanceof Method method ? "." + method.getName() + GuardedMethod.descriptor(method) : "";
        Integer start = lists.get(attribute + member);
        if (start == null) {
            return new Annotation[count][0];
        }
        ClassFileAnnotations reader = new ClassFileAnnotations(this, start);
        try {
            if (attribute.equals(ON_PARAMETERS) && (file[reader.at++] & 0xff) != count) {
                return null;
            }
            Annotation[][] all = new Annotation[count][];
            for (int i = 0; i < count; i++) {
                all[i] = new Annotation[reader.next()];
                for (int j = 0; j < all[i].length; j++) {
                    all[i][j] = reader.annotation(attribute.equals(ON_ELEMENT) ? element : null);
                }
            }
            return all;
        } catch (IOException | ClassNotFoundException | RuntimeException | LinkageError unusual) {
            return null;
        }
    }

    private Annotation annotation(@Nullable AnnotatedElement element) throws IOException, ClassNotFoundException {
        String name = className(next());
        if (!AnnotationInstance.isBuiltIn(name)) {
            throw new IOException(name + " is not one of Reknit's annotations");
        }
        Class<? extends Annotation> type = load(name).asSubclass(Annotation.class);
        Map<String, Object> written = new HashMap<>();
        for (int left = next(); left > 0; left--) {
            String attribute = text(next());
            written.put(attribute, value(AnnotationInstance.typeOf(type, attribute)));
        }
        return AnnotationInstance.declared(type, written, element);
    }

    /** Reads a value of one of the types that Reknit's annotations use. */
    private Object value(Class<?> type) throws IOException, ClassNotFoundException {
        int tag = file[at++];
        int operand = next();
        if (tag == '[' && type.isArray()) {
            Object array = Array.newInstance(type.getComponentType(), operand);
            for (int i = 0; i < operand; i++) {
                Array.set(array, i, value(type.getComponentType()));
            }
            return array;
        } else if (tag == 'e' && className(operand).equals(type.getName())) {
            return enumConstant(type, text(next()));
        } else if (tag == 'c' && type == Class.class) {
            return load(className(operand));
        } else if (tag == 's' && type == String.class) {
            return text(operand);
        } else if (tag == 'Z' && type == boolean.class) {
            return constant(operand).readInt() != 0;
        } else if (tag == 'I' && type == int.class) {
            return constant(operand).readInt();
        } else if (tag == 'J' && type == long.class) {
            return constant(operand).readLong();
        } else if (tag == 'D' && type == double.class) {
            return constant(operand).readDouble();
        }
        throw new IOException("the value is no " + type.getName());
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    private static Object enumConstant(Class<?> type, String name) {
        return Enum.valueOf((Class) type, name);
    }

    private Class<?> load(String name) throws ClassNotFoundException {
        return Class.forName(name, false, owner.getClassLoader());
    }

    private String className(int descriptor) throws IOException {
        String text = text(descriptor);
        if (!text.startsWith("L")) {
            throw new IOException(text + " is a primitive type or an array");
        }
        return text.substring(1, text.length() - 1).replace('/', '.');
    }

    private String text(int index) throws IOException {
        return constant(index).readUTF();
    }

    private DataInputStream constant(int index) {
        return new DataInputStream(new ByteArrayInputStream(file, constants[index], file.length));
    }

    private int next() {
        at += 2;
        return unsignedShort(at - 2);
    }

    private int unsignedShort(int offset) {
        return (file[offset] & 0xff) << 8 | (file[offset + 1] & 0xff);
    }
}
