package com.acme.matrix;

import dev.reknit.scenarios.Way;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A place where Java allows an annotation. */
enum Place {
    METHOD(OnMethods.Own::new, Hedges.OnMethod::new, Alternates.OnMethod::new),
    PRIVATE_METHOD(OnMethods.Hidden::new, Hedges.Hidden::new, Alternates.Hidden::new),
    STATIC_METHOD(OnMethods.Shared::new, Hedges.Shared::new, Alternates.Shared::new),
    GENERIC_METHOD(OnMethods.Generic::new, Hedges.Generic::new, Alternates.Generic::new),
    METHOD_AND_OVERRIDDEN(OnMethods.Twice::new, Hedges.Twice::new, Alternates.Twice::new),
    ABSTRACT_METHOD(OnMethods.OfBodiless::new, Hedges.OfBodiless::new, Alternates.OfBodiless::new),
    METHOD_OF_INTERFACE(OnMethods.OfContract::new, Hedges.OfContract::new, Alternates.OfContract::new),
    METHOD_OF_GENERIC_INTERFACE(
            OnMethods.OfGenericContract::new, Hedges.OfGenericContract::new, Alternates.OfGenericContract::new),
    CLASS(OnClasses.Own::new, Hedges.OnClass::new),
    SUPERCLASS(OnClasses.Inherited::new, Hedges.Inherited::new),
    SUPERCLASS_OF_ANONYMOUS(OnClasses::anonymous, Hedges::anonymous),
    SUPERCLASS_AND_OVERRIDDEN(OnClasses.Deep::new, Hedges.Deep::new),
    INTERFACE(OnClasses.OfApi::new, Hedges.OfApi::new),
    INTERFACE_OF_RECORD(() -> new OnClasses.OfRecord("any"), () -> new Hedges.OfRecord("any")),
    RECORD(() -> new OnClasses.Record("any"), () -> new Hedges.Record("any")),
    ENUM(() -> OnClasses.Constant.ONE, () -> Hedges.Constant.ONE),
    INTERFACE_WITH_BODIES(OnClasses.OfWithBodies::new, Hedges.OfWithBodies::new),
    OWN_ANNOTATION_ON_METHOD(ByOwnAnnotation.OnMethod::new, Hedges.OfOwn::new),
    OWN_ANNOTATION_ON_CLASS(ByOwnAnnotation.OnClass::new, Hedges.OfOwnOnClass::new),
    OWN_ANNOTATION_CARRIED_BY_ANOTHER(ByOwnAnnotation.Deeper::new, Hedges.OfDeeper::new),
    OWN_ANNOTATION_ON_SUPERCLASS(ByOwnAnnotation.OfOnClass::new, Hedges.OfOwnOnSuperclass::new);

    /** AspectJ matches a method by its own annotations, and those of the types that declare it. */
    private static final Set<Place> NOT_SEEN_BY_ASPECTS = EnumSet.of(
            ABSTRACT_METHOD, METHOD_OF_INTERFACE, METHOD_OF_GENERIC_INTERFACE, INTERFACE, INTERFACE_OF_RECORD);

    private final Supplier<Cell> cell;
    private final Supplier<Cell> hedged;
    private final @Nullable Supplier<Cell> alternated;

    /** A place on types, where {@link dev.reknit.Redundant} is not allowed. */
    Place(Supplier<Cell> cell, Supplier<Cell> hedged) {
        this(cell, hedged, null);
    }

    Place(Supplier<Cell> cell, Supplier<Cell> hedged, @Nullable Supplier<Cell> alternated) {
        this.cell = cell;
        this.hedged = hedged;
        this.alternated = alternated;
    }

    /** Returns an object that is guarded by annotations in this place, with all policies except those below. */
    Cell make() {
        return cell.get();
    }

    /** Returns an object whose calls are hedged. */
    Cell makeHedged() {
        return hedged.get();
    }

    /** Returns an object with an alternate, or null if that annotation is not allowed in this place. */
    @Nullable
    Cell makeAlternated() {
        return alternated == null ? null : alternated.get();
    }

    /** Whether this JVM's weaving mode supports the place. AspectJ reports the places that it does not. */
    boolean isPossible() {
        return !NOT_SEEN_BY_ASPECTS.contains(this) || (Way.current() != Way.AJC && Way.current() != Way.ASPECTJ_AGENT);
    }
}
