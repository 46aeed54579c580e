package dev.reknit.runtime.config;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Classify;
import dev.reknit.Fallback;
import dev.reknit.Hedge;
import dev.reknit.Idempotent;
import dev.reknit.InUnit;
import dev.reknit.RateLimit;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.preset.Resilient;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates the source of {@link PlainAnnotations} from the declarations of the annotations. */
@SuppressWarnings("InlineFormatString") // The templates are too long to stand in the code.
final class PlainAnnotationsSource {
    /** Each of their attributes must have a default, and each array must hold classes. */
    static final List<Class<? extends Annotation>> TYPES = List.of(
            Retry.class,
            CircuitBreaker.class,
            Timeout.class,
            Bulkhead.class,
            RateLimit.class,
            Fallback.class,
            Hedge.class,
            Classify.class,
            Idempotent.class,
            Resilient.class);

    private static final int WIDTH = 120;

    /** A qualified name; its groups are the package and the top-level class. */
    private static final Pattern QUALIFIED = Pattern.compile("\\b((?:java|dev)(?:\\.[a-z]+)+)\\.([A-Z]\\w*)");

    private static final String TEMPLATE = """
            /**
             * Implements the annotations of the common policies without reflection. Generated from their declarations;
             * {@code PlainAnnotationsTest} writes a new version when they change.
             *
             * <p>Annotations are selected by name, and instances are returned as objects, so that only the classes in use
             * are loaded.
             */
            final class PlainAnnotations {
                private static final String PACKAGE = dev.reknit.Classifier.class.getPackageName().concat(".");
                private static final Object[][] NONE = {};

                private PlainAnnotations() {}

                /** Returns the name, the default and any unit attribute of each attribute; none for another annotation. */
                static Object[][] attributes(Class<?> type) {
                    boolean isOurs = type.getName().startsWith(PACKAGE)
                            && type.getClassLoader() == dev.reknit.Classifier.class.getClassLoader();
                    return switch (isOurs ? type.getName().substring(PACKAGE.length()) : "") {
            %s            default -> NONE;
                    };
                }

                /** Creates an instance of an annotation that has {@link #attributes}. */
                static Object create(SyntheticAnnotation contents) {
                    return switch (contents.annotationType().getSimpleName()) {
            %s            default -> throw new IllegalArgumentException(contents.annotationType().getName());
                    };
                }

                /** Returns the values that {@code @Resilient} declares for a part, given by its simple name. */
                static java.util.Map<String, Object> presets(String part) {
                    return switch (part) {
            %s            default -> throw new IllegalArgumentException(part);
                    };
                }
            %s}
            """;

    private static final String CLASS = """

                private static final class Of%1$s extends SyntheticAnnotation implements %2$s {
                    static final Object[][] ATTRIBUTES = {
            %3$s
                    };

                    static Object create(SyntheticAnnotation contents) { return new Of%1$s(contents); }
                    private Of%1$s(SyntheticAnnotation contents) { super(contents); }

            %4$s    }
            """;

    private final Set<String> imports = new TreeSet<>();

    private PlainAnnotationsSource() {}

    static String generate() {
        return new PlainAnnotationsSource().file();
    }

    private String file() {
        StringBuilder tables = new StringBuilder();
        StringBuilder factories = new StringBuilder();
        StringBuilder presets = new StringBuilder();
        StringBuilder classes = new StringBuilder();
        for (Class<? extends Annotation> each : TYPES) {
            String name = each.getSimpleName();
            String relative = each.getName().substring("dev.reknit.".length());
            tables.append("            case \"%s\" -> Of%s.ATTRIBUTES;\n".formatted(relative, name));
            factories.append("            case \"%s\" -> Of%s.create(contents);\n".formatted(name, name));
            Annotation part = Resilient.class.getAnnotation(each);
            if (part != null) {
                presets.append(wrapped("            case \"" + name + "\" -> Map.of(", presets(part)) + ");\n");
            }
            classes.append(implementation(each));
        }
        String body = imported(TEMPLATE.formatted(tables, factories, presets, classes));
        return "package dev.reknit.runtime.config;\n\n"
                + imports.stream().map(each -> "import " + each + ";\n").collect(Collectors.joining()) + "\n" + body;
    }

    private List<String> presets(Annotation part) {
        List<String> pairs = new ArrayList<>();
        for (Method each : attributes(part.annotationType())) {
            Object value = SyntheticAnnotation.read(each, part);
            if (!Objects.deepEquals(value, each.getDefaultValue())) {
                pairs.add(literal(each.getName()) + ", " + literal(value));
            }
        }
        return pairs;
    }

    private String implementation(Class<?> type) {
        List<String> rows = new ArrayList<>();
        StringBuilder getters = new StringBuilder();
        for (Method each : attributes(type)) {
            InUnit unit = each.getAnnotation(InUnit.class);
            rows.add("{" + literal(each.getName()) + ", " + literal(Objects.requireNonNull(each.getDefaultValue()))
                    + (unit == null ? "" : ", " + literal(unit.value())) + "}");
            getters.append("        @Override public %s %s() { return get(\"%2$s\"); }\n"
                    .formatted(each.getGenericReturnType().getTypeName(), each.getName()));
        }
        return CLASS.formatted(type.getSimpleName(), type.getName(), wrapped(" ".repeat(12), rows), getters);
    }

    static List<Method> attributes(Class<?> type) {
        return Stream.of(type.getDeclaredMethods())
                .sorted(Comparator.comparing(Method::getName))
                .toList();
    }

    private String literal(Object value) {
        if (value instanceof Object[] elements) {
            return Stream.of((Class<?>[]) elements)
                    .map(this::literal)
                    .collect(Collectors.joining(", ", "new Class<?>[] {", "}"));
        }
        if (value instanceof Class<?> type) {
            return imported(type.getCanonicalName()) + ".class";
        }
        if (value instanceof Enum<?> constant) {
            return imported(constant.getDeclaringClass().getName()) + "." + constant.name();
        }
        return value instanceof String ? "\"" + value + "\"" : value + (value instanceof Long ? "L" : "");
    }

    /** Replaces the qualified names in code by simple ones, and notes their imports. */
    private String imported(String code) {
        return QUALIFIED.matcher(code).replaceAll(name -> {
            if (!name.group(1).equals("java.lang")) {
                imports.add(name.group());
            }
            return name.group(2);
        });
    }

    /** Appends a list to the start of a line, and continues on further lines that are indented as deeply. */
    private static String wrapped(String start, List<String> items) {
        List<String> lines = new ArrayList<>();
        String line = start + items.get(0);
        for (String each : items.subList(1, items.size())) {
            if ((line + ", " + each + ");").length() > WIDTH) {
                lines.add(line + ",");
                line = " ".repeat(start.isBlank() ? start.length() : 20) + each;
            } else {
                line += ", " + each;
            }
        }
        lines.add(line);
        return String.join("\n", lines);
    }
}
