package dev.reknit.weaver.select;

import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.MethodModel.Call;
import dev.reknit.weaver.model.MethodModel.Effect;
import java.util.HashSet;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;

/**
 * Distinguishes methods that may mutate state from read-only ones. A method is read-only if it stores nothing in a
 * field or array, and calls only known pure methods and non-overridable read-only methods of its own class. So a
 * getter, a sum, or a {@code toString} of numbers is read-only. A method that queries a collection is not, because that
 * runs code which is not analysed.
 */
final class MutationAnalysis {
    private static final int NOT_OVERRIDDEN = Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC | Opcodes.ACC_FINAL;

    private final ClassModel type;
    private final Set<String> underway = new HashSet<>();

    private MutationAnalysis(ClassModel type) {
        this.type = type;
    }

    /** Whether a method may change something. */
    static boolean maybeMadeBy(ClassModel type, MethodModel method) {
        return new MutationAnalysis(type).maybeMadeBy(method);
    }

    /**
     * Analyses a method unless it was already visited, as in a recursion; in that case the first visit decides the
     * result.
     */
    private boolean maybeMadeBy(MethodModel method) {
        if (underway.add(method.name() + method.descriptor())) {
            for (Effect each : method.effects()) {
                if (each.own() == null || !onlyReads(each.own())) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean onlyReads(Call call) {
        return type.method(call.name(), call.descriptor())
                .filter(each -> (each.access() & NOT_OVERRIDDEN) != 0 || (type.access() & Opcodes.ACC_FINAL) != 0)
                .filter(each -> (each.access() & Opcodes.ACC_NATIVE) == 0 && !maybeMadeBy(each))
                .isPresent();
    }
}
