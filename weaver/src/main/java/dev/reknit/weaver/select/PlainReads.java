package dev.reknit.weaver.select;

import dev.reknit.weaver.model.MethodModel;
import java.util.HashSet;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;

/**
 * Finds the methods of a durable class that open no rollback scope because they are {@linkplain MutationAnalysis
 * read-only}, but that must still consult the other cluster members if the store is a cluster.
 */
public final class PlainReads {
    /** The methods that always run on the local object, without consulting the cluster. */
    private static final Set<String> LOCAL =
            Set.of("toString()Ljava/lang/String;", "hashCode()I", "equals(Ljava/lang/Object;)Z", "finalize()V");

    private PlainReads() {}

    /**
     * Returns the names and descriptors of these read-only methods. The result is empty for a class with replicas,
     * which is never in a cluster.
     */
    public static Set<String> of(ClassPlan plan) {
        if (plan.durable() == null || plan.replicas() != null || plan.type().isInterface()) {
            return Set.of();
        }
        Set<String> all = new HashSet<>();
        for (MethodModel each : plan.type().methods()) {
            if (PolicyLookup.isCoveredByClass(each) && isWritten(plan, each) && !isGuarded(plan, each)) {
                all.add(each.name() + each.descriptor());
            }
        }
        all.removeAll(LOCAL);
        return all;
    }

    private static boolean isWritten(ClassPlan plan, MethodModel method) {
        return !method.isInitializer()
                && !method.has(Opcodes.ACC_SYNTHETIC)
                && !Forwarders.contain(plan.type(), method);
    }

    private static boolean isGuarded(ClassPlan plan, MethodModel method) {
        MethodPlan woven = plan.method(method.name(), method.descriptor()).orElse(null);
        return (woven != null && (woven.hasState() || woven.isWorkflow()))
                || plan.refusal(method.name(), method.descriptor()) != null;
    }
}
