package dev.reknit.weaver.select;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.state.DurableCheck;
import dev.reknit.weaver.check.state.MisusedMembers;
import dev.reknit.weaver.check.state.State;
import dev.reknit.weaver.check.state.StateWrites;
import dev.reknit.weaver.check.state.TransientFields;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.Marks;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import net.bytebuddy.jar.asm.Opcodes;

/** The findings about a class with state annotations that need the subtypes of its fields' types. */
public final class StateAdvisories {
    private StateAdvisories() {}

    /**
     * Returns the findings for a class.
     *
     * @param subtypes returns the known direct subtypes of a type
     * @param isCopiedLibrary tests whether a class belongs to a library that is known to stay unwoven
     */
    public static List<Problem> of(
            ClassPlan plan,
            ClassIndex index,
            Function<String, Set<String>> subtypes,
            Predicate<String> isCopiedLibrary) {
        Problems problems = new Problems();
        StateWrites writes = new StateWrites(index);
        Applied first = plan.firstStatePolicy();
        if (first != null) {
            AnnotationUse type = new AnnotationUse(plan.type(), null, null, first.values(), index);
            new SharedServices(plan, type, writes, subtypes).check(isCopiedLibrary, problems);
            MisusedMembers members = new MisusedMembers(type, writes, problems);
            members.checkPools(plan.type());
            if (plan.durable() != null) {
                members.checkSaved(DurableCheck.checkImplementations(type, subtypes, plan.problems(), problems));
                checkHasState(plan, type, subtypes, problems);
            }
        }
        return problems.all();
    }

    private static void checkHasState(
            ClassPlan plan, AnnotationUse at, Function<String, Set<String>> subtypes, Problems problems) {
        List<ClassModel> classes = at.index().withSuperclasses(at.type());
        List<FieldModel> fields = classes.stream()
                .flatMap(each -> each.fields().stream())
                .filter(each -> each.annotation(Marks.KEY).isEmpty() && !(each.isStatic() && each.isFinal()))
                .toList();
        boolean isRebuilt = classes.stream()
                .flatMap(each -> each.methods().stream())
                .anyMatch(
                        each -> each.annotation(TransientFields.AFTER_RECOVERY).isPresent());
        boolean losesAll = !fields.isEmpty() && fields.stream().noneMatch(State::has) && !isRebuilt;
        boolean isExtended = (at.type().access() & Opcodes.ACC_ABSTRACT) != 0
                || !subtypes.apply(at.type().name()).isEmpty();
        if (losesAll
                && !isExtended
                && plan.methods().stream().anyMatch(each -> each.applied(PolicyAnnotation.JOURNALED) != null)) {
            problems.warning(
                    WeaveCode.STATE_EMPTY,
                    at,
                    "has journaled methods, but no field that is saved, so a restart finds nothing; remove @Ephemeral, transient or static from the fields that hold data");
        }
    }
}
