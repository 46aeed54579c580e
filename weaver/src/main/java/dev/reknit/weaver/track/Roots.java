package dev.reknit.weaver.track;

import dev.reknit.weaver.check.state.StateTypes;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.track.NestMembers.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The reasons for tracking a nest.
 *
 * @param owners its classes whose fields are state: they are checkpointed, or occur in checkpointed state
 * @param inherited whether one of its classes is a superclass of such a class
 * @param durable whether instances of the nest are durable, on their own or as parts of other objects
 */
record Roots(List<Owner> owners, boolean inherited, boolean durable) {
    private static final String CHECKPOINTED = "Ldev/reknit/Checkpointed;";
    private static final String JOURNALED = "Ldev/reknit/Journaled;";
    private static final String ATOMIC = "Ldev/reknit/Atomic;";

    /**
     * A class whose fields are state.
     *
     * @param methods its checkpointed methods; empty if the class only occurs in the state of another
     */
    record Owner(Member member, List<MethodModel> methods) {}

    /**
     * Finds the roots of a nest, and registers the jar or folder of each checkpointed class as the application's.
     *
     * @param checkpointedTypes the types in checkpointed state
     * @param durableTypes the types in durable state
     */
    static Roots of(
            NestMembers nest, TrackingDecisions.Plans plans, OwnedTypes checkpointedTypes, OwnedTypes durableTypes) {
        List<Owner> owners = new ArrayList<>();
        boolean inherited = false;
        boolean durable = false;
        for (Member each : nest.members().values()) {
            List<MethodModel> methods = plans.checkpointed(each.type(), each.classFile());
            boolean isDurableClass = plans.isDurable(each.type());
            if (isDurableClass || !methods.isEmpty()) {
                checkpointedTypes.libraries().addApplication(each.type().name());
            }
            boolean isInState = checkpointedTypes.isOwned(each.type())
                    && (!checkpointedTypes.libraries().isWovenOnlyToBeSaved(each.type())
                            || durableTypes.isOwned(each.type()));
            if (isDurableClass || !methods.isEmpty() || isInState) {
                owners.add(new Owner(each, methods));
            }
            inherited |= checkpointedTypes.isInherited(each.type().name())
                    || durableTypes.isInherited(each.type().name());
            durable |= isDurableClass
                    || durableTypes.isOwned(each.type())
                    || durableTypes.isInherited(each.type().name());
        }
        return new Roots(owners, inherited, durable);
    }

    boolean isEmpty() {
        return owners.isEmpty() && !inherited;
    }

    /** Returns the types in the state of the nest's owners. */
    List<StateTypes> ownedBy(ClassIndex index) {
        return owners.stream()
                .map(each -> StateTypes.of(each.member().type(), withArguments(each.methods()), index))
                .toList();
    }

    /** Returns the methods whose arguments are rolled back, written to a journal, or changed in a transaction. */
    static List<MethodModel> withArguments(List<MethodModel> checkpointed) {
        return checkpointed.stream()
                .filter(each -> isWithArguments(each.annotation(CHECKPOINTED))
                        || each.annotation(JOURNALED).isPresent()
                        || isAtomic(each))
                .toList();
    }

    static boolean isAtomic(MethodModel method) {
        return method.annotation(ATOMIC).isPresent();
    }

    /** Whether the redo records of a journaled method leave out its arguments. */
    static boolean isJournaledWithoutArguments(MethodModel method) {
        return method.annotation(JOURNALED).isPresent() && !isWithArguments(method.annotation(JOURNALED));
    }

    private static boolean isWithArguments(Optional<AnnotationModel> annotation) {
        return annotation
                .filter(each -> Boolean.TRUE.equals(each.values().get("arguments")))
                .isPresent();
    }
}
