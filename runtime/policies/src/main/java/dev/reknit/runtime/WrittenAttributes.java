package dev.reknit.runtime;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.annotation.Annotation;
import java.lang.invoke.MethodType;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads from a class file which attributes of an annotation are set explicitly, since reflection merges them with the
 * defaults. It is used for code for which no weaver has recorded these attributes in {@link Guards}: client interfaces,
 * aspects, fields and classes woven by earlier versions. The class file layout is defined in the JVM specification,
 * sections 4.1 and 4.7.16.
 */
final class WrittenAttributes {
    private static final ClassValue<Map<String, Set<String>>> BY_CLASS = new ClassValue<>() {
        @Override
        protected Map<String, Set<String>> computeValue(Class<?> type) {
            try (InputStream file = open(type)) {
                return file == null ? Map.of() : new WrittenAttributes(file.readAllBytes()).read();
            } catch (IOException e) {
                throw new UncheckedIOException("Cannot read the class file of " + type.getName(), e);
            }
        }
    };

    private final DataInputStream in;
    private final Map<Integer, String> strings = new HashMap<>();

    /** By member name, member descriptor and annotation descriptor, concatenated. */
    private final Map<String, Set<String>> found = new HashMap<>();

    private WrittenAttributes(byte[] file) {
        in = new DataInputStream(new ByteArrayInputStream(file));
    }

    /** Returns the written attributes of an annotation on a class, method or field; none without a class file. */
    static Set<String> of(AnnotatedElement element, Class<? extends Annotation> annotation) {
        String member = "";
        if (element instanceof Method method) {
            member = method.getName()
                    + MethodType.methodType(method.getReturnType(), method.getParameterTypes())
                            .toMethodDescriptorString();
        } else if (element instanceof Field field) {
            member = field.getName() + field.getType().descriptorString();
        }
        Class<?> owner = element instanceof Member declared ? declared.getDeclaringClass() : (Class<?>) element;
        return BY_CLASS.get(owner).getOrDefault(member + annotation.descriptorString(), Set.of());
    }

    private static @Nullable InputStream open(Class<?> type) {
        return type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class");
    }

    private Map<String, Set<String>> read() throws IOException {
        in.skipNBytes(8); // magic, version
        constants();
        in.skipNBytes(6); // flags, class, superclass
        in.skipNBytes(2L * in.readUnsignedShort()); // interfaces
        members(); // fields
        members(); // methods
        attributes("");
        return found;
    }

    private void constants() throws IOException {
        int count = in.readUnsignedShort();
        for (int i = 1; i < count; i++) {
            int tag = in.readUnsignedByte();
            switch (tag) {
                case 1 -> strings.put(i, in.readUTF());
                case 7, 8, 16, 19, 20 -> in.skipNBytes(2);
                case 15 -> in.skipNBytes(3);
                case 3, 4, 9, 10, 11, 12, 17, 18 -> in.skipNBytes(4);
                case 5, 6 -> {
                    in.skipNBytes(8);
                    i++; // A long or double takes two entries.
                }
                default -> throw new IOException("unknown constant pool tag " + tag);
            }
        }
    }

    private void members() throws IOException {
        for (int left = in.readUnsignedShort(); left > 0; left--) {
            in.skipNBytes(2); // flags
            attributes(string() + string());
        }
    }

    private void attributes(String member) throws IOException {
        for (int left = in.readUnsignedShort(); left > 0; left--) {
            String name = string();
            int length = in.readInt();
            if (name.equals("RuntimeVisibleAnnotations")) {
                for (int annotations = in.readUnsignedShort(); annotations > 0; annotations--) {
                    found.put(member + string(), pairs());
                }
            } else {
                in.skipNBytes(length);
            }
        }
    }

    private Set<String> pairs() throws IOException {
        Set<String> names = new HashSet<>();
        for (int left = in.readUnsignedShort(); left > 0; left--) {
            names.add(string());
            skipValue();
        }
        return names;
    }

    private void skipValue() throws IOException {
        int tag = in.readUnsignedByte();
        int operand = in.readUnsignedShort();
        if (tag == 'e') {
            in.skipNBytes(2);
        } else if (tag == '@') {
            pairs();
        } else if (tag == '[') {
            for (int i = 0; i < operand; i++) {
                skipValue();
            }
        }
    }

    private String string() throws IOException {
        return strings.getOrDefault(in.readUnsignedShort(), "");
    }
}
