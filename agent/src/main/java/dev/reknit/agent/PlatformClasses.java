package dev.reknit.agent;

import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.rules.RuleBook;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The classes of the JDK. They are woven only if a rule names their package in {@code within}, and the runtime itself
 * does not depend on them. Thread-safe.
 */
final class PlatformClasses {
    /** The modules that the runtime and the weaver use, where a guard would recurse. */
    private static final Set<String> USED_BY_REKNIT =
            Set.of("java.base", "java.management", "java.instrument", "java.logging", "jdk.jfr", "jdk.internal.vm.ci");

    private final boolean anyNamed;
    private final boolean seesRuntime;
    private final ClassIndex index = ClassIndex.of(null);
    private final Weaver weaver;

    /**
     * Selects the rules that name JDK packages.
     *
     * @param seesRuntime whether JDK classes can link to the runtime
     */
    PlatformClasses(RuleBook all, boolean seesRuntime) {
        RuleBook book = all.ofPlatform();
        this.anyNamed = !book.isEmpty();
        this.seesRuntime = seesRuntime;
        this.weaver = Weaver.standard().with(book.in(index));
    }

    /** Whether a rule names a class. */
    boolean mayConcern(byte[] classFile) {
        return anyNamed && weaver.mayConcern(classFile, superclass -> false);
    }

    /** Returns why the classes of a module cannot be woven; null if they can. */
    @Nullable
    String refusal(@Nullable Module module) {
        if (!seesRuntime) {
            return "JDK classes cannot see the runtime, which the application's class loader has, from a named module, an"
                    + " AOT cache or before attaching; guard the code that calls them";
        }
        if (module != null && module.isNamed() && USED_BY_REKNIT.contains(module.getName())) {
            return "module ".concat(module.getName()).concat(" is used by Reknit itself; guard the code that calls it");
        }
        return null;
    }

    Weaver weaver() {
        return weaver;
    }

    ClassIndex index() {
        return index;
    }
}
