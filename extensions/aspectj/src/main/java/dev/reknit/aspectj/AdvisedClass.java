package dev.reknit.aspectj;

import java.lang.invoke.MethodHandles;
import java.util.Arrays;
import org.aspectj.lang.JoinPoint;
import org.jspecify.annotations.Nullable;

/** The advised methods of one class, indexed by AspectJ's join point ID. */
final class AdvisedClass {
    private static final ClassValue<AdvisedClass> CLASSES = new ClassValue<>() {
        @Override
        protected AdvisedClass computeValue(Class<?> type) {
            return new AdvisedClass(type);
        }
    };

    private final MethodHandles.Lookup lookup;

    private boolean reported;

    /**
     * The advised methods by join point ID. An element is null until its method is first called. The field need not be
     * volatile, because a stale read only causes a call of {@code link}.
     */
    private @Nullable AdvisedMethod[] methods = {};

    private AdvisedClass(Class<?> type) {
        lookup = lookup(type);
    }

    /** Returns a private lookup, or a public one if the class's module is not open to this module. */
    static MethodHandles.Lookup lookup(Class<?> type) {
        try {
            return MethodHandles.privateLookupIn(type, MethodHandles.lookup());
        } catch (IllegalAccessException closed) {
            return MethodHandles.publicLookup().in(type);
        }
    }

    /** Returns the advised method for an execution join point, linking it on first use. */
    static AdvisedMethod method(JoinPoint.StaticPart place) {
        AdvisedClass type = CLASSES.get(place.getSignature().getDeclaringType());
        @Nullable AdvisedMethod[] known = type.methods;
        int number = place.getId();
        AdvisedMethod method = number < known.length ? known[number] : null;
        return method != null ? method : type.link(place);
    }

    /** Reports, once per class, the annotations that AspectJ cannot support. */
    static void report(JoinPoint.StaticPart place) {
        CLASSES.get(place.getSignature().getDeclaringType()).report();
    }

    private synchronized void report() {
        if (!reported) {
            reported = true;
            Refusals.report(lookup.lookupClass());
        }
    }

    private synchronized AdvisedMethod link(JoinPoint.StaticPart place) {
        int number = place.getId();
        AdvisedMethod known = number < methods.length ? methods[number] : null;
        if (known != null) {
            return known;
        }
        report();
        AdvisedMethod linked = AdvisedMethod.link(lookup, place);
        @Nullable AdvisedMethod[] more = Arrays.copyOf(methods, Math.max(methods.length, number + 1));
        more[number] = linked;
        methods = more;
        return linked;
    }
}
