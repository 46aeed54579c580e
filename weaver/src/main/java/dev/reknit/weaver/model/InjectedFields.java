package dev.reknit.weaver.model;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import net.bytebuddy.jar.asm.FieldVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Finds the fields of a durable class into which a container injects <i>beans</i>, the objects that it manages, and
 * treats them as {@code @Ephemeral}. A field that the class also assigns elsewhere is state, and so are the JDK's data
 * types. A <i>service</i> is a type that is never data, such as a {@code DataSource}, wherever its object comes from.
 * A <i>setting</i> is a final field with an immutable value from a {@code @Value} parameter, and is not state either.
 */
public final class InjectedFields {
    static final String VALUE = "Lorg/springframework/beans/factory/annotation/Value;";

    private static final String EPHEMERAL = "Ldev/reknit/Ephemeral;";
    private static final String CHECKPOINTED = "Ldev/reknit/Checkpointed;";

    /** The descriptor prefixes of the immutable types that a setting may have, besides the primitive ones. */
    private static final List<String> VALUES = List.of(
            "Ljava/lang/String;",
            "Ljava/lang/Boolean;",
            "Ljava/lang/Integer;",
            "Ljava/lang/Long;",
            "Ljava/lang/Double;",
            "Ljava/math/",
            "Ljava/time/",
            "Ljava/net/URI;",
            "Ljava/nio/file/Path;");

    /**
     * The annotation that lets the Spring Boot starter verify that an injected field holds a bean. If the starter is
     * absent, reflection ignores the annotation.
     */
    private static final String ASSUMED_BEAN = "Ldev/reknit/spring/AssumedBean;";

    private static final String AUTOWIRED = "Lorg/springframework/beans/factory/annotation/Autowired;";
    private static final String PERSISTENCE_CONTEXT = "Ljakarta/persistence/PersistenceContext;";

    /** The annotation that is added to injected fields. It is distinguished from an explicit annotation by identity. */
    private static final AnnotationModel IMPLIED = new AnnotationModel(EPHEMERAL, Map.of());

    private static final Set<String> INJECTION_ANNOTATIONS =
            Set.of(AUTOWIRED, "Ljakarta/inject/Inject;", "Ljakarta/annotation/Resource;", PERSISTENCE_CONTEXT);
    private static final List<String> COMPONENTS =
            List.of("Lorg/springframework/stereotype/", "Lorg/springframework/web/bind/annotation/RestController;");

    /** The descriptor prefixes of the services. */
    private static final List<String> SERVICES = List.of(
            "Ljavax/sql/",
            "Ljava/time/Clock;",
            "Ljava/net/http/HttpClient;",
            "Ljava/util/concurrent/Executor",
            "Ljava/util/concurrent/ScheduledExecutor",
            "Lorg/springframework/jdbc/",
            "Lorg/springframework/web/",
            "Lorg/springframework/context/",
            "Lorg/springframework/transaction/");

    /** The beginnings of the signatures of types in which a container can inject beans. The bean type follows. */
    private static final List<String> BEAN_CONTAINERS = List.of(
            "Ljava/util/List<",
            "Ljava/util/Set<",
            "Ljava/util/Collection<",
            "Ljava/util/Optional<",
            "Ljava/util/Map<Ljava/lang/String;");

    private InjectedFields() {}

    /** A parameter with Spring's {@code @Value}, which receives configured data instead of a bean. */
    record Parameter(MethodModel method, int index) {}

    /**
     * Returns whether a class may have injected fields to mark. An already woven class keeps the state fields that it
     * was woven with.
     */
    static boolean mayOccurIn(ClassModel type) {
        return type.annotation(CHECKPOINTED).isPresent() && !type.isWoven();
    }

    /**
     * Adds {@code @Ephemeral} to the injected fields of a model that is being read.
     *
     * @param withBodies the same class with its method bodies
     * @param configured the parameters with {@code @Value}, which receive data
     */
    static void mark(ClassModel type, ClassModel withBodies, List<Parameter> configured) {
        Set<String> configuredTypes = new HashSet<>();
        for (Parameter each : configured) {
            if (each.index() < each.method().parameters().length) {
                configuredTypes.add(each.method().parameters()[each.index()].getDescriptor());
            }
        }
        for (FieldModel each : type.fields()) {
            if (configuredTypes.contains(each.descriptor())
                    ? isSetting(each, withBodies, configured)
                    : isInjected(each, withBodies)) {
                each.annotations().add(IMPLIED);
            }
        }
    }

    /** Returns whether a field is a setting. It is not if the class declares that its final fields are data. */
    private static boolean isSetting(FieldModel field, ClassModel type, List<Parameter> configured) {
        boolean isData = type.annotation(CHECKPOINTED)
                .filter(each -> Boolean.TRUE.equals(each.values().get("recoverFinals")))
                .isPresent();
        if (isData
                || !field.isFinal()
                || !isValue(field)
                || !field.role().isSaved()
                || hasAny(field.annotations(), List.of(Marks.PACKAGE))) {
            return false;
        }
        for (MethodModel method : type.methods()) {
            for (MethodModel.FieldWrite write : method.writes()) {
                if (write.field().equals(field.name())
                        && !(write.isGiven() && areConfigured(method, field, configured))) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Returns whether all parameters of a constructor that have the type of a field have {@code @Value}. */
    private static boolean areConfigured(MethodModel method, FieldModel field, List<Parameter> configured) {
        Type type = Type.getType(field.descriptor());
        long withValue = configured.stream()
                .filter(each -> each.method().descriptor().equals(method.descriptor())
                        && each.method().name().equals(method.name())
                        && each.index() < method.parameters().length
                        && method.parameters()[each.index()].equals(type))
                .count();
        return withValue > 0 && withValue == Collections.frequency(List.of(method.parameters()), type);
    }

    /** Returns whether a field has an immutable type that is common for settings. */
    public static boolean isValue(FieldModel field) {
        return field.descriptor().length() == 1
                || (startsWithAny(field.descriptor(), VALUES) && !startsWithAny(field.descriptor(), SERVICES));
    }

    /**
     * Returns whether only a container gives a field its value: the field is annotated or assigned, and each assignment
     * stores an argument of an injection point. The model must have the method bodies.
     */
    private static boolean isInjected(FieldModel field, ClassModel type) {
        if (!field.role().isSaved()
                || (field.access() & Opcodes.ACC_SYNTHETIC) != 0
                || hasAny(field.annotations(), List.of(Marks.PACKAGE))
                || !mayBeBean(field)) {
            return false;
        }
        boolean injected = hasAny(field.annotations(), injectionAnnotations(field, type));
        for (MethodModel method : type.methods()) {
            for (MethodModel.FieldWrite write : method.writes()) {
                if (write.field().equals(field.name())) {
                    boolean storesArgument = write.isGiven();
                    if (!storesArgument || !isInjectionPoint(method, field, type)) {
                        return false;
                    }
                    injected = true;
                }
            }
        }
        return injected;
    }

    /** Returns whether the argument that a method or constructor assigns to a field counts as injected. */
    private static boolean isInjectionPoint(MethodModel method, FieldModel field, ClassModel type) {
        if (!method.name().equals("<init>")) {
            return hasAny(method.annotations(), injectionAnnotations(field, type));
        }
        if (startsWithAny(field.descriptor(), SERVICES)) {
            return true;
        }
        if (type.annotation("Lorg/springframework/context/annotation/Scope;").isPresent()) {
            return false; // The application may pass data to the constructor of a prototype.
        }
        // The only constructor of a component needs no annotation.
        return hasAny(method.annotations(), injectionAnnotations(field, type))
                || (countConstructors(type) == 1 && hasAny(type.annotations(), COMPONENTS));
    }

    private static int countConstructors(ClassModel type) {
        int constructors = 0;
        for (MethodModel each : type.methods()) {
            constructors += each.name().equals("<init>") ? 1 : 0;
        }
        return constructors;
    }

    /**
     * Returns the annotations that count as injecting a bean into a field. The standard annotations count only in
     * Spring components and for service types, because other containers use them too, and by default inject a new
     * object, which is state.
     */
    private static Set<String> injectionAnnotations(FieldModel field, ClassModel type) {
        return hasAny(type.annotations(), COMPONENTS) || startsWithAny(field.descriptor(), SERVICES)
                ? INJECTION_ANNOTATIONS
                : Set.of(AUTOWIRED, PERSISTENCE_CONTEXT);
    }

    /** Returns whether a field, or the elements of its container, has a type other than the JDK's data types. */
    private static boolean mayBeBean(FieldModel field) {
        String type = field.descriptor();
        String signature = field.signature();
        for (String each : BEAN_CONTAINERS) {
            if (signature != null && signature.startsWith(each)) {
                type = signature.substring(each.length()).replace("+", ""); // "+" stands for "? extends".
            }
        }
        return startsWithAny(type, SERVICES)
                || type.startsWith("Ljava/util/function/")
                || (type.startsWith("L") && !type.startsWith("Ljava/"));
    }

    private static boolean hasAny(List<AnnotationModel> annotations, Iterable<String> prefixes) {
        for (AnnotationModel each : annotations) {
            if (startsWithAny(each.descriptor(), prefixes)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether an annotation asks a container to set a field. */
    public static boolean hasInjectionAnnotation(FieldModel field) {
        return hasAny(field.annotations(), INJECTION_ANNOTATIONS);
    }

    /** Returns whether a container calls a constructor of a class with injected arguments. */
    public static boolean hasInjectedConstructor(ClassModel type) {
        return type.methods().stream()
                .anyMatch(each -> each.name().equals("<init>") && hasAny(each.annotations(), INJECTION_ANNOTATIONS));
    }

    /** Returns whether Spring creates the objects of a class. */
    public static boolean isComponent(ClassModel type) {
        return hasAny(type.annotations(), COMPONENTS);
    }

    /** Returns whether a field was found to be injected, now or when its class was woven. */
    static boolean isMarked(FieldModel field) {
        return field.annotation(EPHEMERAL).orElse(null) == IMPLIED
                || field.annotation(ASSUMED_BEAN).isPresent();
    }

    /** Writes the implied {@code @Ephemeral} annotation to a field of the woven class, where the runtime reads it. */
    public static void annotate(ClassModel type, String name, @Nullable FieldVisitor into) {
        FieldModel field = type.field(name).orElse(null);
        if (into != null && field != null && field.annotation(EPHEMERAL).orElse(null) == IMPLIED) {
            into.visitAnnotation(EPHEMERAL, true).visitEnd();
            if (!startsWithAny(field.descriptor(), SERVICES) && !isValue(field)) {
                into.visitAnnotation(ASSUMED_BEAN, true).visitEnd();
            }
        }
    }

    /** Returns whether a name starts with any of the prefixes. */
    public static boolean startsWithAny(String text, Iterable<String> prefixes) {
        for (String each : prefixes) {
            if (text.startsWith(each)) {
                return true;
            }
        }
        return false;
    }
}
