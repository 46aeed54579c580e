package dev.reknit.testkit;

import dev.reknit.runtime.AnnotationLookup;
import dev.reknit.runtime.GeneratedClasses;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.internal.MissingWeaving;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reports that classes used by a test are annotated but not woven, because an IDE compiled them or their module lacks
 * the plugin. The report is attached only to a failed test, since a test that succeeds may not need the policies.
 */
final class Unwoven extends Throwable {
    private static final long serialVersionUID = 1;

    /** The markers in the names of members that AspectJ's compiler and agent add. */
    private static final List<String> BY_ASPECTJ = List.of("ajc$", "_aroundBody");

    private Unwoven(Set<Class<?>> classes) {
        super(
                "weaving is missing for " + classes.stream().map(Class::getName).collect(Collectors.joining(", "))
                        + ", so the annotations there did nothing. Weave them in the build, or add the dependency"
                        + " dev.reknit:reknit-agent; otherwise, " + MissingWeaving.remedy(classes),
                null,
                false,
                false);
    }

    /** Checks the classes that a test's code refers to. Returns null if all annotated ones are woven. */
    static @Nullable Unwoven of(Class<?> test) {
        Set<Class<?>> found = new TreeSet<>(Comparator.comparing(Class::getName));
        for (String name : named(test)) {
            try {
                Class<?> type = Class.forName(name.replace('/', '.'), false, test.getClassLoader());
                if (isUnwoven(type)) {
                    found.add(type);
                }
            } catch (ClassNotFoundException | LinkageError | RuntimeException notToBeLookedAt) {
                // Skip a class that cannot be loaded; the test's own failure is more informative.
            }
        }
        return found.isEmpty() ? null : new Unwoven(found);
    }

    static boolean isUnwoven(Class<?> type) {
        if (GeneratedClasses.isContainerMade(type.getName(), type.isSynthetic())) {
            return false;
        }
        if (MissingWeaving.isUnwovenDurable(type)) {
            return true;
        }
        boolean annotated = false;
        for (Method each : type.getDeclaredMethods()) {
            if (BY_ASPECTJ.stream().anyMatch(each.getName()::contains)) {
                return false;
            }
            AnnotationLookup annotationLookup = AnnotationLookup.of(each);
            if (annotationLookup.isWoven()) {
                return false;
            }
            annotated |= annotationLookup.isGuarded();
        }
        return annotated
                && ClassFields.declaredBy(type).stream()
                        .noneMatch(each -> each.getName().startsWith(BY_ASPECTJ.get(0)));
    }

    /**
     * Returns the names of the classes in the constant pool of a test class (The Java Virtual Machine Specification,
     * section 4.4).
     */
    private static List<String> named(Class<?> test) {
        String file = test.getName().substring(test.getName().lastIndexOf('.') + 1) + ".class";
        try (InputStream in = test.getResourceAsStream(file)) {
            return in == null ? List.of() : classes(new DataInputStream(new BufferedInputStream(in)));
        } catch (IOException unreadable) {
            return List.of();
        }
    }

    private static List<String> classes(DataInputStream in) throws IOException {
        in.skipNBytes(8);
        int entries = in.readUnsignedShort();
        @Nullable String[] texts = new String[entries];
        List<Integer> names = new ArrayList<>();
        for (int i = 1; i < entries; i++) {
            int tag = in.readUnsignedByte();
            switch (tag) {
                case 1 -> texts[i] = in.readUTF();
                case 5, 6 -> {
                    in.skipNBytes(8);
                    i++; // long and double constants take two entries
                }
                case 7 -> names.add(in.readUnsignedShort());
                case 8, 16, 19, 20 -> in.skipNBytes(2);
                case 15 -> in.skipNBytes(3);
                default -> in.skipNBytes(4);
            }
        }
        List<String> classes = new ArrayList<>();
        for (int each : names) {
            String name = texts[each];
            if (name != null && !name.startsWith("[") && !name.startsWith("java/")) {
                classes.add(name);
            }
        }
        return classes;
    }

    @Override
    public String toString() {
        return String.valueOf(getMessage());
    }
}
