package dev.reknit.weaver.check.policy;

import dev.reknit.runtime.input.ReadOnce;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Lambdas;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Signatures;
import dev.reknit.weaver.check.TypeUse;
import dev.reknit.weaver.check.Types;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.MethodModel;
import java.util.ArrayList;
import java.util.List;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Detects types that can be used only once, such as streams, in the arguments of retried calls and in cached results.
 */
public final class ReadOnceTypes {
    private static final List<String> READ_ONCE_TYPES =
            ReadOnce.names().stream().map(each -> each.replace('.', '/')).toList();
    private static final List<String> REPEATABLE_TYPES = ReadOnce.repeatableNames().stream()
            .map(each -> each.replace('.', '/'))
            .toList();
    private static final List<String> REWINDABLE_TYPES = ReadOnce.rewindableNames().stream()
            .map(each -> each.replace('.', '/'))
            .toList();

    /** The parameter types whose arguments can be rewound whatever their class is. */
    private static final List<String> SEEKABLE_TYPES =
            List.of("java/nio/Buffer", "java/nio/channels/SeekableByteChannel", "java/io/RandomAccessFile");

    private ReadOnceTypes() {}

    /** Whether a method has a parameter whose position must be recorded before the first attempt. */
    public static boolean hasRewindableParameter(MethodModel method, ClassIndex index) {
        Types types = new Types(index);
        for (Type each : method.parameters()) {
            if (each.getSort() == Type.OBJECT && types.isAny(each.getInternalName(), REWINDABLE_TYPES)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the name of the type, or of an element or type argument, that can be used only once; otherwise null. */
    static @Nullable String in(TypeUse use, Types types) {
        if (use instanceof TypeUse.Array array) {
            return in(array.element(), types);
        }
        if (!(use instanceof TypeUse.Named named)) {
            return null;
        }
        if (types.isAny(named.name(), READ_ONCE_TYPES) && !types.isAny(named.name(), REPEATABLE_TYPES)) {
            return named.display();
        }
        if (Lambdas.isTask(named.name())) {
            return null; // the type supplies a new instance each time
        }
        for (TypeUse each : named.arguments()) {
            String found = in(each, types);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /**
     * Warns of arguments that may rule out a second attempt.
     *
     * @param rewinds whether the policy rewinds arguments, which one with concurrent attempts cannot do
     * @param consequence a clause that says how the policy reacts
     */
    static void warn(AnnotationUse at, Problems problems, boolean rewinds, String consequence) {
        Types types = at.types();
        List<String> found = new ArrayList<>();
        List<TypeUse> parameters = Signatures.parameters(at.guarded());
        for (int i = 0; i < parameters.size(); i++) {
            boolean isRewound = rewinds
                    && parameters.get(i) instanceof TypeUse.Named named
                    && types.isAny(named.name(), SEEKABLE_TYPES);
            String part = isRewound ? null : in(parameters.get(i), types);
            if (part != null) {
                found.add("argument " + (i + 1) + " is or holds a " + part);
            }
        }
        if (!found.isEmpty()) {
            problems.warning(
                    at,
                    String.join(", ", found) + ", which can be used once only, so that " + consequence
                            + "; take a file, an array of bytes or a collection, or a Supplier that opens it");
        }
    }
}
