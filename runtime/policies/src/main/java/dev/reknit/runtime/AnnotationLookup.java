package dev.reknit.runtime;

import dev.reknit.Key;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.config.SyntheticAnnotation;
import dev.reknit.runtime.internal.ResilientParts;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the annotations that apply to a method. For a woven class, the weaver has recorded them in {@link Guards}. For
 * a class woven by a release without that record, the annotations on the method and its class apply. For any other
 * class, the search follows the weaver's order:
 *
 * <ol>
 *   <li>the method;
 *   <li>unless the method is private or static, its class and then each superclass, where an abstract method that it
 *       implements comes before the class;
 *   <li>the interfaces of all these classes, nearest first, where the implemented method comes before the interface.
 * </ol>
 *
 * <p>In each place, an annotation may be {@linkplain MetaAnnotations carried} by another annotation.
 *
 * <p>If the weaver has {@linkplain WovenPolicies passed the values}, they stand for Reknit's annotations on the method
 * and its class. Supertypes are still searched, since they may have gained a modifier after the weaving. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class AnnotationLookup {
    // Terms:
    // - A "call policy" acts on calls, like @Retry. A "state policy" is one of STATE_POLICIES. A "modifier" adds no
    //   policy, but changes how policies act: @Configured and the QUALIFIERS.
    // - A "place" is a method or type from which the method may get an annotation.
    // - An attribute is "explicit" if it is written in the code or a weaving rule, even with its default value.
    // - @Resilient stands for several policies, its "parts".
    //
    // An annotation on the method or its woven body always applies. Where else to look depends on the weaving:
    //
    //                               Reknit's call policy   any other policy      modifier
    //   woven, guards != null       nowhere                the declaring class   all places
    //   woven for state only        the declaring class    the declaring class   all places
    //   not woven, body == null     all places             all places            all places

    /** The package of Reknit's annotations. */
    static final String OURS = Key.class.getPackageName();

    private static final String PRESETS = OURS.concat(".preset");

    /** The annotations that qualify the policies of a method. */
    static final List<String> QUALIFIERS = List.of("Classify", "Idempotent");

    private static final List<String> STATE_POLICIES = List.of("Checkpointed", "Journaled", "Atomic");

    /** Null until a method turns out not to be woven, so that the first call of a woven one loads no further class. */
    private static volatile @Nullable WovenNames wovenNames;

    private final Method method;

    /** The type where the search begins: the method's declaring type, or an interface that inherits the method. */
    private final Class<?> owner;

    /** The method that holds the original body; null if the method is not woven. */
    private final @Nullable Method body;

    /** The weaver's record of the policies; null unless the method has woven call policies. */
    private final @Nullable WovenPolicies guards;

    // The next three fields are computed on first use; a race only repeats the computation.

    /** The places in the class and its superclasses, nearest first. */
    private volatile @Nullable List<AnnotatedElement> classPlaces;

    /** The places in the interfaces, nearest first. */
    private volatile @Nullable List<AnnotatedElement> interfacePlaces;

    /** The result of {@link #findMentioned}. */
    private volatile @Nullable Set<String> mentioned;

    private AnnotationLookup(Method method, Class<?> owner, @Nullable Method body, @Nullable WovenPolicies guards) {
        this.method = method;
        this.owner = owner;
        this.body = body;
        this.guards = guards;
    }

    /** Returns the annotations of a method. */
    public static AnnotationLookup of(Method method) {
        return of(method, method.getDeclaringClass());
    }

    /** Returns the annotations of a method as a member of its declaring type, or of an interface that inherits it. */
    public static AnnotationLookup of(Method method, Class<?> owner) {
        // The record is on the method that holds the body, which may be this method itself.
        Method body = method.isAnnotationPresent(Guards.class) ? method : wovenBody(method);
        return new AnnotationLookup(method, owner, body, body == null ? null : WovenPolicies.on(body));
    }

    /** Like {@link #of(Method, Class)}, but prefers the values that the weaver has passed; null for none. */
    static AnnotationLookup of(Method method, Class<?> owner, @Nullable WovenPolicies passed) {
        Method body = passed == null ? null : wovenBody(method);
        return body == null ? of(method, owner) : new AnnotationLookup(method, owner, body, passed);
    }

    private @Nullable Map<String, Annotation> passedValues() {
        return guards == null ? null : guards.values();
    }

    /** Returns false only if the method has no annotations but Reknit's. */
    boolean mayHaveForeign() {
        return guards == null || guards.hasForeign();
    }

    private static @Nullable Method wovenBody(Method method) {
        WovenNames known = wovenNames;
        if (known != null && !known.get(method.getDeclaringClass()).contains(method.getName())) {
            return null;
        }
        try {
            return method.getDeclaringClass()
                    .getDeclaredMethod(GuardedMethod.BODY_PREFIX + method.getName(), method.getParameterTypes());
        } catch (NoSuchMethodException notWoven) {
            wovenNames = known != null ? known : new WovenNames();
            return null;
        }
    }

    /** The names of the woven methods of each class. They spare a container an exception for every other method. */
    private static final class WovenNames extends ClassValue<Set<String>> {
        @Override
        protected Set<String> computeValue(Class<?> type) {
            Set<String> names = new HashSet<>();
            for (Method each : type.getDeclaredMethods()) {
                if (each.getName().startsWith(GuardedMethod.BODY_PREFIX)) {
                    names.add(each.getName().substring(GuardedMethod.BODY_PREFIX.length()));
                }
            }
            return Set.copyOf(names);
        }
    }

    /** Returns whether Reknit's weaver has put policies around the method. */
    public boolean isWoven() {
        return body != null;
    }

    /** Returns the parameter types of a method as a member of a class, with the type arguments of that class. */
    public static List<Class<?>> parameters(Method method, Class<?> subclass) {
        return List.of(Supertypes.parameters(method, subclass));
    }

    /** Returns whether the method has a body and a call policy, whether or not it is woven. */
    public boolean isGuarded() {
        return !method.isSynthetic()
                && (method.getModifiers() & (Modifier.ABSTRACT | Modifier.NATIVE)) == 0
                && hasPolicies();
    }

    /** Returns whether a call policy applies to the method, which may be abstract. */
    public boolean hasPolicies() {
        // namesOn() searches from the declaring type, and so misses the policies of an interface that inherits the
        // method.
        boolean isInherited = owner != method.getDeclaringClass();
        return !PolicyFactories.namesOn(method).isEmpty()
                || (isInherited && PolicyFactories.annotations().stream().anyMatch(each -> annotation(each) != null));
    }

    /** Returns the names of the call policies that the weaver has recorded; empty if there is no record. */
    List<String> woven() {
        return guards == null ? List.of() : guards.names();
    }

    /**
     * Returns whether an alternate, a method that runs in place of this atomic one after a failure, must take this
     * method's locks. The weaver records the alternates that use no mutable state.
     */
    boolean needsLocks(Method alternate) {
        return guards == null || !guards.lockFree().contains(alternate.getName());
    }

    // ---- the annotations that apply

    /** Returns the annotation of a type that applies to the method; null if there is none. */
    public <A extends Annotation> @Nullable A annotation(Class<A> type) {
        Map<String, Annotation> passed = passedValues();
        if (passed != null && isOurs(type)) {
            Annotation found = passed.get(type.getSimpleName());
            if (found != null || !mentions(type.getSimpleName())) {
                return type.isInstance(found) ? type.cast(found) : null;
            }
        }
        if (isModifier(type)) {
            // A modifier is inherited from the class even by private and static methods.
            A found = body != null && body.isAnnotationPresent(type) ? body.getAnnotation(type) : search(type);
            return found != null ? found : MetaAnnotations.by(owner, type);
        }
        A own = method.getAnnotation(type);
        if (own == null && body != null) {
            own = body.getAnnotation(type);
        }
        // Along with its record, the weaver has copied each inherited call policy to the body.
        boolean isRecorded = guards != null && isOurs(type) && !isStatePolicy(type);
        if (own != null || isRecorded) {
            return own;
        }
        return isWoven() ? ofDeclaringClass(type) : search(type);
    }

    /**
     * Returns the annotation of the declaring class, for a woven method whose record does not cover that annotation. On
     * a class, {@code @Redundant} declares replicas and does not apply to methods.
     */
    private <A extends Annotation> @Nullable A ofDeclaringClass(Class<A> type) {
        return inheritsFromClass() && !reknitName(type).equals("Redundant")
                ? method.getDeclaringClass().getAnnotation(type)
                : null;
    }

    /** Returns whether an annotation applies to this method alone, rather than to a whole class or interface. */
    public boolean isOfMethod(Class<? extends Annotation> type) {
        if (isModifier(type)) {
            return (guards != null && guards.onMethod().contains(type.getSimpleName()))
                    || findPlace(type) instanceof Method;
        }
        // The weaver records the policies that come from a type. Without a record, only the method is examined.
        return guards == null
                ? MetaAnnotations.by(method, type) != null
                : !guards.ofClass().contains(type.getSimpleName());
    }

    /**
     * Returns whether any place has one of Reknit's annotations, given by its simple name. If not, the annotation
     * cannot apply, and the caller need not load its class.
     */
    public boolean mentions(String simpleName) {
        Set<String> names = mentioned;
        if (names == null) {
            names = findMentioned();
            mentioned = names;
        }
        return names.contains(simpleName);
    }

    /** Returns the simple names of Reknit's annotations in all places. */
    private Set<String> findMentioned() {
        List<AnnotatedElement> places = new ArrayList<>(List.of(method, owner, body == null ? method : body));
        if (inheritsFromClass()) {
            places.addAll(classPlaces());
            places.addAll(interfacePlaces());
        }
        Set<String> names = new HashSet<>();
        Map<String, Annotation> passed = passedValues();
        if (passed != null) {
            names.addAll(passed.keySet());
            places.removeAll(Arrays.asList(method, owner, body));
        }
        for (AnnotatedElement each : places) {
            names.addAll(MetaAnnotations.mentionedBy(each));
        }
        // Only the weaver's record shows @Resilient for a lambda, or behind a carrier that is absent at run time. The
        // record has an entry such as "Retry.@Resilient" for each part.
        if (guards != null) {
            for (String each : guards.explicit()) {
                if (each.endsWith(ResilientParts.MARKER)) {
                    names.add(MetaAnnotations.RESILIENT);
                }
            }
        }
        return names;
    }

    // ---- explicit attributes

    /**
     * Returns the names of the explicit attributes of a policy that applies to the method. For a part of
     * {@code @Resilient}, the set also contains {@link ResilientParts#MARKER}, which is no attribute.
     */
    public Set<String> explicit(Class<? extends Annotation> type) {
        Annotation annotation = annotation(type);
        if (annotation == null) {
            return Set.of();
        }
        // An attribute that is written with its default value shows only in the weaver's record or in the class file.
        Set<String> names = new HashSet<>();
        if (guards != null && woven().contains(type.getSimpleName())) {
            String prefix = type.getSimpleName() + ".";
            for (String each : guards.explicit()) {
                if (each.startsWith(prefix)) {
                    names.add(each.substring(prefix.length()));
                }
            }
        } else {
            names.addAll(explicit(body, type));
            names.addAll(explicit(findPlace(type), type));
        }
        // Any other value must have been written, except in a part, where it may be a preset value of @Resilient.
        boolean isPart = names.contains(ResilientParts.MARKER);
        if (!isPart) {
            names.addAll(SyntheticAnnotation.explicit(annotation));
        }
        return names;
    }

    /**
     * Like {@link #explicit(Class)}, for an annotation that is on a given class, method or field, either directly or as
     * a meta-annotation. Searches no other place, and does not use the record of the weaver.
     */
    public static Set<String> explicit(@Nullable AnnotatedElement element, Class<? extends Annotation> type) {
        Annotation annotation = element == null ? null : MetaAnnotations.by(element, type);
        if (element == null || annotation == null) {
            return Set.of();
        }
        if (MetaAnnotations.isPart(element, type)) {
            return ResilientPolicies.explicit(explicit(element, Resilient.class), type);
        }
        // Take the values that differ from their defaults, and then the attributes that the class file lists.
        Set<String> names = SyntheticAnnotation.explicit(annotation);
        names.addAll(WrittenAttributes.of(Objects.requireNonNull(MetaAnnotations.bearer(element, type)), type));
        return names;
    }

    // ---- searching the hierarchy

    private <A extends Annotation> @Nullable A search(Class<A> type) {
        AnnotatedElement place = findPlace(type);
        return place == null ? null : MetaAnnotations.by(place, type);
    }

    /** Finds the method or type whose annotation applies. */
    private @Nullable AnnotatedElement findPlace(Class<? extends Annotation> type) {
        if (MetaAnnotations.by(method, type) != null) {
            return method;
        }
        if (!inheritsFromClass()) {
            return null;
        }
        AnnotatedElement found = firstWith(type, classPlaces());
        // State belongs to objects, so interfaces cannot declare state policies.
        if (found != null || isStatePolicy(type) || isMethodOfObject()) {
            return found;
        }
        return firstWith(type, interfacePlaces());
    }

    /** Returns whether the method is one of {@link Object}'s, to which an interface's annotations do not apply. */
    private boolean isMethodOfObject() {
        return switch (method.getName()) {
            case "hashCode", "toString" -> method.getParameterCount() == 0;
            case "equals" -> method.getParameterCount() == 1 && method.getParameterTypes()[0] == Object.class;
            default -> false;
        };
    }

    private static @Nullable AnnotatedElement firstWith(
            Class<? extends Annotation> type, List<AnnotatedElement> places) {
        for (AnnotatedElement each : places) {
            // On a class, @Redundant declares replicas and does not apply to methods.
            if (reknitName(type).equals("Redundant") && !(each instanceof Method)) {
                continue;
            }
            if (MetaAnnotations.bearer(each, type) != null || MetaAnnotations.isPart(each, type)) {
                return each;
            }
        }
        return null;
    }

    private List<AnnotatedElement> classPlaces() {
        List<AnnotatedElement> places = classPlaces;
        if (places == null) {
            places = new ArrayList<>(List.of(owner));
            for (Class<?> each = owner.getSuperclass(); each != null; each = each.getSuperclass()) {
                addPlaces(each, places);
            }
            classPlaces = places;
        }
        return places;
    }

    private List<AnnotatedElement> interfacePlaces() {
        List<AnnotatedElement> places = interfacePlaces;
        if (places == null) {
            places = new ArrayList<>();
            for (Class<?> each : Supertypes.interfaces(owner)) {
                addPlaces(each, places);
            }
            interfacePlaces = places;
        }
        return places;
    }

    /**
     * Adds the supertype's method that this method implements, and then the supertype itself, to the places to search.
     */
    private void addPlaces(Class<?> supertype, List<AnnotatedElement> places) {
        if (!supertype.getName().startsWith("java.")) {
            Optional<Method> implemented = Supertypes.implemented(method, supertype);
            if (implemented.isPresent()) {
                places.add(implemented.get());
            }
            places.add(supertype);
        }
    }

    /** Returns whether an annotation on the class applies to this method. */
    private boolean inheritsFromClass() {
        int modifiers = method.getModifiers();
        return !Modifier.isStatic(modifiers) && !Modifier.isPrivate(modifiers) && !method.isSynthetic();
    }

    // ---- kinds of annotations

    private static boolean isModifier(Class<?> type) {
        return reknitName(type).equals("Configured") || QUALIFIERS.contains(reknitName(type));
    }

    /**
     * Returns whether an annotation is a state policy. The weaver records a state policy only if another annotation
     * carries it.
     */
    private static boolean isStatePolicy(Class<?> type) {
        return STATE_POLICIES.contains(reknitName(type));
    }

    /**
     * Returns the simple name of a type if it is one of Reknit's annotations, and otherwise "". Comparing names avoids
     * loading other annotation classes.
     */
    private static String reknitName(Class<?> type) {
        return isOurs(type) ? type.getSimpleName() : "";
    }

    static boolean isOurs(Class<?> annotation) {
        return annotation.getPackageName().equals(OURS)
                || annotation.getPackageName().equals(PRESETS);
    }
}
