package dev.reknit.weaver.rewrite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Classifier;
import dev.reknit.Configured;
import dev.reknit.FallbackHandler;
import dev.reknit.FormerNames;
import dev.reknit.Key;
import dev.reknit.Probe;
import dev.reknit.runtime.Declared;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.AnnotationModel.EnumValue;
import dev.reknit.weaver.select.PolicyAnnotation;
import dev.reknit.weaver.select.Rules;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.lang.annotation.Annotation;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Gives each attribute of each annotation random values in each place, and compares the plan from the constants of the
 * class file with the plan from reflection. The values may be invalid; both must then be rejected alike.
 */
@Tag("integration")
class ConstantsAndReflectionTest {
    private static final String OBJECT = "java/lang/Object";

    private static final List<Class<? extends Annotation>> ANNOTATIONS = Stream.concat(
                    Stream.of(PolicyAnnotation.values()).map(PolicyAnnotation::annotation),
                    Stream.of(Configured.class, Probe.class, FormerNames.class))
            .toList();

    private enum Place {
        METHOD,
        CLASS,
        SUPERCLASS,
        INTERFACE,
        COMPOSED,
        RULE
    }

    private final long seed =
            Long.getLong("reknit.seed", Boolean.getBoolean("reknit.slow") ? new Random().nextLong() : 1);
    private final Random random = new Random(seed);

    /** The places in which an annotation from a class file has led to a plan. */
    private final Set<Place> planned = EnumSet.noneOf(Place.class);

    private final Set<Class<?>> readFromFile = new HashSet<>();
    private int overridden;
    private int classes;

    @Test
    void randomValues_yieldTheSamePlan(@TempDir Path directory) throws Exception {
        System.out.println("seed " + seed);
        try (WovenFolder folder = new WovenFolder(directory)) {
            for (Class<? extends Annotation> type : ANNOTATIONS) {
                for (Method attribute : attributes(type)) {
                    for (Place place : places(type)) {
                        compare(folder, type, attribute, place);
                    }
                }
            }
        }
        assertThat(readFromFile)
                .containsAll(ANNOTATIONS.stream()
                        .filter(each -> !attributes(each).isEmpty())
                        .toList());
        assertThat(planned).containsExactly(Place.values());
        assertThat(overridden).isPositive();
    }

    /** Returns the copy that serialization makes. */
    private static Object serialized(Annotation annotation) throws IOException, ClassNotFoundException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new ObjectOutputStream(bytes).writeObject(annotation);
        return new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray())).readObject();
    }

    private static List<Method> attributes(Class<?> type) {
        return Stream.of(type.getDeclaredMethods())
                .sorted(Comparator.comparing(Method::getName))
                .toList();
    }

    private static Set<Place> places(Class<? extends Annotation> type) {
        Set<Place> places = EnumSet.of(Place.METHOD);
        if (List.of(type.getAnnotation(Target.class).value()).contains(ElementType.TYPE)) {
            places.addAll(List.of(Place.CLASS, Place.SUPERCLASS, Place.INTERFACE, Place.COMPOSED));
        }
        if (Stream.of(PolicyAnnotation.values()).anyMatch(each -> each.annotation() == type && each.isConfigurable())) {
            places.add(Place.RULE);
        }
        return places;
    }

    private void compare(WovenFolder folder, Class<? extends Annotation> type, Method attribute, Place place)
            throws Exception {
        Map<String, Object> values = new TreeMap<>();
        Map<String, String> settings = new TreeMap<>();
        for (Method each : attributes(type)) {
            if (each.equals(attribute) || each.getDefaultValue() == null || random.nextInt(10) == 0) {
                values.put(each.getName(), modelled(value(each)));
            }
            if (random.nextInt(each.equals(attribute) ? 2 : 20) == 0) {
                String prefix = random.nextBoolean() ? "" : "reknit/defaults/";
                settings.put(prefix + type.getSimpleName() + "/" + each.getName(), text(value(each)));
            }
        }
        String name = generate(folder, new AnnotationModel(type.descriptorString(), values), place);
        String description = "seed " + seed + ": " + type.getSimpleName() + values + " at " + place + " " + settings;
        Method fromFile = WovenFolder.started(folder.byFile, name);
        Method reflected = WovenFolder.started(folder.byReflection, name);

        Annotation constant = Declared.of(fromFile).annotation(type);
        Annotation expected = Declared.of(reflected).annotation(type);
        assertThat(constant).as(description).isEqualTo(expected);
        if (constant != null) {
            assertThat(serialized(constant)).as(description).isEqualTo(serialized(expected));
            assertThat(constant.getClass().getMethod(attribute.getName()).invoke(constant))
                    .isEqualTo(attribute.invoke(expected));
        }
        assertThat(expected).as(description).isEqualTo(constant);
        if (constant != null && expected != null) {
            assertThat(expected).as(description).isInstanceOf(Proxy.class);
            assertThat(constant).as(description).hasSameHashCodeAs(expected).hasToString(expected.toString());
            assertThat(constant.annotationType()).isEqualTo(type);
            if (!(constant instanceof Proxy)) {
                readFromFile.add(type);
            }
        }
        assertThat(plan(fromFile, type, settings, place))
                .as(description)
                .isEqualTo(plan(reflected, type, settings, place));
    }

    /** Returns all that a plan takes from the annotations of a method, without and with the settings. */
    private List<Object> plan(
            Method method, Class<? extends Annotation> type, Map<String, String> settings, Place place)
            throws ReflectiveOperationException {
        Class<?> owner = method.getDeclaringClass();
        GuardedMethod guarded = GuardedMethod.find(
                MethodHandles.privateLookupIn(owner, MethodHandles.lookup()), "call", WovenFolder.CALL);
        List<Object> plan = new ArrayList<>(List.of(guarded.woven(), guarded.keyParameter()));
        plan.add(Declared.of(method).explicit(type));
        for (Class<? extends Annotation> each : ANNOTATIONS) {
            plan.add(Arrays.asList(
                    guarded.annotation(each), guarded.isOfMethod(each), guarded.mentions(each.getSimpleName())));
        }
        // A lock or a shared limit would open its store.
        if (!guarded.isWoven() || Set.of("Locked", "LeaderOnly", "BackedUp").contains(type.getSimpleName())) {
            return plan;
        }
        for (Map<String, String> each : List.of(Map.<String, String>of(), settings)) {
            Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
            try {
                environment.configuration().set(each);
                Annotation inForce = guarded.configured(type, owner, environment);
                List<?> replaced = guarded.overridden(owner, environment);
                plan.addAll(Arrays.asList(inForce, replaced, String.valueOf(guarded.refusal(owner, environment))));
                overridden += replaced.size();
                if (inForce != null && !(guarded.annotation(type) instanceof Proxy)) {
                    planned.add(place);
                }
            } catch (IllegalArgumentException | IllegalStateException rejected) {
                plan.add(rejected.toString());
            }
        }
        return plan;
    }

    /** Writes a woven class whose method {@code call} gets an annotation from a place, and returns its name. */
    private String generate(WovenFolder folder, AnnotationModel annotation, Place place) throws IOException {
        String name = "Service" + classes++;
        String other = name + "Origin";
        List<AnnotationModel> one = List.of(annotation);
        List<AnnotationModel> none = List.of();
        List<AnnotationModel> onCall = new ArrayList<>(place == Place.METHOD ? one : none);
        if (place == Place.SUPERCLASS) {
            folder.write(other, WovenFolder.service(other, OBJECT, List.of(), one, none, none));
        } else if (place == Place.INTERFACE || place == Place.COMPOSED) {
            folder.write(other, abstractType(other, annotation, place == Place.COMPOSED));
        }
        if (place == Place.COMPOSED) {
            onCall.add(new AnnotationModel("L" + other + ";", Map.of()));
        }
        if (!annotation.descriptor().endsWith("/Retry;") && random.nextBoolean()) {
            onCall.add(new AnnotationModel("Ldev/reknit/Retry;", Map.of())); // A qualifier needs a policy.
        }
        byte[] classFile = WovenFolder.service(
                name,
                place == Place.SUPERCLASS ? other : OBJECT,
                place == Place.INTERFACE ? List.of(other) : List.of(),
                place == Place.CLASS ? one : none,
                onCall,
                random.nextInt(4) == 0 ? List.of(new AnnotationModel(Key.class.descriptorString(), Map.of())) : none);
        Rules rules =
                (type, file) -> method -> place == Place.RULE && method.name().equals("call")
                        ? List.of(new Rules.Added(annotation, "a rule"))
                        : List.of();
        folder.write(name, folder.weave(Weaver.standard().with(rules), classFile));
        return name;
    }

    /** Generates an annotation type that carries an annotation, or an interface that has it on itself or its method. */
    private byte[] abstractType(String name, AnnotationModel annotation, boolean isCarrier) {
        ClassWriter type = new ClassWriter(0);
        int access = Opcodes.ACC_PUBLIC | Opcodes.ACC_ABSTRACT;
        String[] above = isCarrier ? new String[] {Type.getInternalName(Annotation.class)} : null;
        int kind = Opcodes.ACC_INTERFACE | (isCarrier ? Opcodes.ACC_ANNOTATION : 0);
        type.visit(Opcodes.V17, access | kind, name, null, OBJECT, above);
        if (isCarrier) {
            new AnnotationModel("", Map.of("value", modelled(RetentionPolicy.RUNTIME)))
                    .accept(type.visitAnnotation(Retention.class.descriptorString(), true));
        }
        if (isCarrier || random.nextBoolean()) {
            annotation.accept(type.visitAnnotation(annotation.descriptor(), true));
        } else {
            MethodVisitor call = type.visitMethod(access, "call", WovenFolder.CALL, null, null);
            annotation.accept(call.visitAnnotation(annotation.descriptor(), true));
        }
        return type.toByteArray();
    }

    /** Returns a random value, which is often the default. */
    private Object value(Method attribute) {
        Object standard = attribute.getDefaultValue();
        if (standard != null && random.nextInt(4) == 0) {
            return standard;
        }
        Class<?> type = attribute.getReturnType();
        return type.isArray()
                ? Stream.generate(() -> single(attribute, type.getComponentType()))
                        .limit(random.nextInt(3))
                        .toArray()
                : single(attribute, type);
    }

    private Object single(Method attribute, Class<?> type) {
        if (type == int.class) {
            return random.nextInt(60) - 1;
        } else if (type == long.class) {
            return random.nextInt(8) == 0 ? random.nextLong() : random.nextLong(100);
        } else if (type == double.class) {
            return random.nextDouble(1.5);
        } else if (type == boolean.class) {
            return random.nextBoolean();
        } else if (type == String.class) {
            return anyOf("spare", "accepts", "n" + random.nextInt(100), "\0ü\uD83D\uDE00");
        } else if (type.isEnum()) {
            return anyOf((Object[]) type.getEnumConstants());
        }
        String bound = attribute.getGenericReturnType().getTypeName();
        return bound.matches(".*(Throwable|Exception)>.*")
                ? anyOf(IOException.class, IllegalStateException.class, Error.class)
                : anyOf(Classifier.class, FallbackHandler.class, ForkJoinPool.class);
    }

    private Object anyOf(Object... values) {
        return values[random.nextInt(values.length)];
    }

    private static Object modelled(Object value) {
        if (value instanceof Object[] elements) {
            return Stream.of(elements).map(ConstantsAndReflectionTest::modelled).toList();
        } else if (value instanceof Enum<?> constant) {
            return new EnumValue(constant.getDeclaringClass().descriptorString(), constant.name());
        }
        return value instanceof Class<?> type ? Type.getType(type) : value;
    }

    private static String text(Object value) {
        if (value instanceof Object[] elements) {
            return Stream.of(elements).map(ConstantsAndReflectionTest::text).collect(Collectors.joining(","));
        } else if (value instanceof Enum<?> constant) {
            return constant.name();
        }
        return value instanceof Class<?> type ? type.getName() : value.toString();
    }
}
