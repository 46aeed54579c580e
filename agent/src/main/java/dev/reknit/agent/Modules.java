package dev.reknit.agent;

import dev.reknit.runtime.Gate;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.durable.DurableGate;
import dev.reknit.runtime.shipping.Site;
import dev.reknit.runtime.state.CheckpointGate;
import dev.reknit.runtime.store.Store;
import java.lang.instrument.Instrumentation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lets woven classes in named modules read the runtime, and opens their packages to it, so that it can create handlers
 * and restore state.
 */
final class Modules {
    private final Instrumentation jvm;
    private final Set<Module> runtime;

    Modules(Instrumentation jvm) {
        this.jvm = jvm;
        this.runtime = runtime();
    }

    /** Returns the runtime's modules: one unnamed module, unless Reknit is on the module path. */
    private static Set<Module> runtime() {
        Module policies = Gate.class.getModule();
        if (!policies.isNamed()) {
            return Set.of(policies);
        }
        Set<Module> parts = new HashSet<>();
        parts.add(policies);
        parts.add(CheckpointGate.class.getModule());
        parts.add(Store.class.getModule());
        parts.add(Backup.class.getModule());
        parts.add(Site.class.getModule());
        parts.add(DurableGate.class.getModule());
        return parts;
    }

    /** Exports all packages of Reknit's named modules to the agent. */
    static void letIn(Instrumentation jvm) {
        Module agent = Modules.class.getModule();
        for (Module each : runtime()) {
            if (each.isNamed()) {
                Map<String, Set<Module>> exported = new HashMap<>();
                for (String name : each.getPackages()) {
                    exported.put(name, Set.of(agent));
                }
                jvm.redefineModule(each, Set.of(), exported, Map.of(), Set.of(), Map.of());
            }
        }
    }

    /** Connects a module with the runtime. Has no effect if it is unnamed or already connected. */
    void connect(@Nullable Module module) {
        if (module == null || !module.isNamed() || runtime.contains(module) || !jvm.isModifiableModule(module)) {
            return;
        }
        Set<Module> unread = new HashSet<>();
        Map<String, Set<Module>> opened = new HashMap<>();
        for (Module part : runtime) {
            if (!module.canRead(part)) {
                unread.add(part);
            }
            for (String each : module.getPackages()) {
                if (!module.isOpen(each, part)) {
                    opened.put(each, runtime);
                }
            }
        }
        if (!unread.isEmpty() || !opened.isEmpty()) {
            jvm.redefineModule(module, unread, Map.of(), opened, Set.of(), Map.of());
        }
    }
}
