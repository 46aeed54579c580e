package dev.reknit.weaver;

import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.RawClassFile;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A test on the raw bytes of a class file for whether it may concern the weaver. It takes about a microsecond, and has
 * no false negatives.
 *
 * @param mentionsReknit whether the constant pool has a name that begins like the descriptors of Reknit's annotations
 * @param kin the internal names of the types from which the class may inherit annotations: superclass, interfaces, and
 *     composed annotations; empty if {@code mentionsReknit} already decides
 */
public record Prefilter(boolean mentionsReknit, Set<String> kin) {
    /** Scans a class file. Bytes that are not a class file do not concern the weaver. */
    public static Prefilter of(byte[] classFile) {
        return of(new RawClassFile(classFile));
    }

    static Prefilter of(RawClassFile raw) {
        boolean mentionsReknit = raw.scan(Marks.PACKAGE);
        return new Prefilter(mentionsReknit, mentionsReknit ? Set.of() : raw.annotationSources());
    }

    /** Whether the class may have Reknit annotations, declared or inherited. */
    boolean mayHaveAnnotations(Predicate<String> passesOn) {
        if (mentionsReknit) {
            return true;
        }
        for (String each : kin) {
            if (passesOn.test(each)) {
                return true;
            }
        }
        return false;
    }
}
