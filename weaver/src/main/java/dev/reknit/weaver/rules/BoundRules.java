package dev.reknit.weaver.rules;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.select.Rules;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Rules bound to a class index. Most classes are ruled out by their names alone; the rest go to a {@link Matcher}.
 * Matchers are pooled, one per concurrent thread, instead of locked. A lock would be held while reading from a class
 * loader, and could deadlock with that loader's lock.
 */
final class BoundRules implements Rules {
    private final List<PointcutRule> rules;
    private final List<NameTest> tests;
    private final ClassIndex index;
    private final Supertypes supertypes;
    private final Queue<Matcher> idle = new ConcurrentLinkedQueue<>();

    BoundRules(List<PointcutRule> rules, List<NameTest> tests, ClassIndex index, Supertypes supertypes) {
        this.rules = rules;
        this.tests = tests;
        this.index = index;
        this.supertypes = supertypes;
    }

    @Override
    public boolean mayConcern(byte[] classFile, ClassIndex.ClassFiles near) {
        return candidates(classFile, near) != null;
    }

    /** Returns, for each rule, whether it may select a method of the class; null if no rule may. */
    private boolean @Nullable [] candidates(byte[] classFile, ClassIndex.ClassFiles near) {
        RawClassFile pool = RawClassFile.of(classFile).orElse(null);
        String name = pool == null ? null : pool.name();
        if (pool == null || name == null) {
            return null;
        }
        ClassNames names = new ClassNames(pool, name, supertypes, near);
        boolean[] candidates = null;
        for (int i = 0; i < tests.size(); i++) {
            if (tests.get(i).passes(names)) {
                candidates = candidates == null ? new boolean[tests.size()] : candidates;
                candidates[i] = true;
            }
        }
        return candidates;
    }

    @Override
    public ForClass of(ClassModel type, byte[] classFile) {
        boolean[] candidates = candidates(classFile, index::read);
        if (candidates == null) {
            return ForClass.NOTHING;
        }
        Matcher free = idle.poll();
        try {
            Matcher matcher = free != null ? free : new Matcher(rules, index);
            Map<String, List<Added>> added = matcher.match(type, classFile, candidates);
            // Return the matcher to the pool only on success, because an exception may leave its state incomplete.
            idle.add(matcher);
            return method -> added.getOrDefault(method.name() + method.descriptor(), List.of());
        } catch (RuntimeException | Error failure) {
            Throwable cause = failure.getCause() == null ? failure : failure.getCause();
            return new Failed("rules are not applied, because AspectJ cannot read the class file: " + cause
                    + "; annotate the methods instead, or exclude the class");
        }
    }

    private record Failed(String failure) implements ForClass {
        @Override
        public List<Added> of(MethodModel method) {
            return List.of();
        }
    }
}
