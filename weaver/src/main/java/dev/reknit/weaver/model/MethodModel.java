package dev.reknit.weaver.model;

import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * A method of a class file.
 *
 * @param signature the generic signature; null if there is none
 * @param exceptions the internal names of the declared exceptions
 * @param keys the indexes of the parameters that are marked as keys
 * @param writes the method's assignments to fields of its own class; empty if the code was not read
 * @param passedOn the call that the method merely delegates to; empty if it does anything else, or if the code was not
 *     read
 * @param unrecorded the clocks and random sources that the method uses and that the journal cannot record, in source
 *     notation; empty if the code was not read
 * @param effects the operations of the method that may change an object; empty if it only reads, or if the code was not
 *     read
 * @param callerQuestions the methods that this method calls to identify its caller; empty if there are none, or if the
 *     code was not read
 */
public record MethodModel(
        int access,
        String name,
        String descriptor,
        @Nullable String signature,
        List<String> exceptions,
        List<AnnotationModel> annotations,
        List<Integer> keys,
        List<FieldWrite> writes,
        List<Call> passedOn,
        List<String> unrecorded,
        List<Effect> effects,
        List<String> callerQuestions) {

    /**
     * An assignment of a field of the class.
     *
     * @param field the field's name
     * @param isStatic whether the field is static
     * @param isGiven whether the assigned value is an unmodified parameter of the method
     */
    public record FieldWrite(String field, boolean isStatic, boolean isGiven) {}

    /**
     * A call of a method.
     *
     * @param field the field that holds the receiver; null if it is a parameter, or there is none
     */
    public record Call(
            String owner,
            String name,
            String descriptor,
            @Nullable String field) {}

    /**
     * An operation that may change an object.
     *
     * @param own the called method of the same class; null for a store into a field or an array, and for a call of
     *     other code
     */
    public record Effect(@Nullable Call own) {}

    /** Whether all of the given access flags are set. */
    public boolean has(int flags) {
        return (access & flags) == flags;
    }

    /** Returns whether at least one of the given access flags is set. */
    public boolean hasAny(int flags) {
        return (access & flags) != 0;
    }

    /** Returns a copy with a different descriptor. */
    public MethodModel with(String otherDescriptor) {
        return with(otherDescriptor, signature);
    }

    /** Returns a method whose only parameter has the result type of this method. */
    public MethodModel takingResult() {
        // Captures the result type, without the thrown types that follow a ^ in a generic signature.
        String result = "\\(.*\\)([^^]*).*";
        return with(
                descriptor.replaceFirst(result, "($1)V"),
                signature == null ? null : signature.replaceFirst(result, "($1)V"));
    }

    private MethodModel with(String otherDescriptor, @Nullable String otherSignature) {
        return new MethodModel(
                access,
                name,
                otherDescriptor,
                otherSignature,
                exceptions,
                annotations,
                keys,
                writes,
                passedOn,
                unrecorded,
                effects,
                callerQuestions);
    }

    /** Whether it is static. */
    public boolean isStatic() {
        return has(Opcodes.ACC_STATIC);
    }

    /** Whether it is a constructor or the initializer of the class. */
    public boolean isInitializer() {
        return name.charAt(0) == '<';
    }

    /** The types of its parameters. */
    public Type[] parameters() {
        return Type.getArgumentTypes(descriptor);
    }

    /** The type of its result. */
    public Type result() {
        return Type.getReturnType(descriptor);
    }

    /** Whether it returns a {@code CompletionStage}, {@code CompletableFuture} or {@code Future}. */
    public boolean isAsynchronous() {
        return descriptor.endsWith(")Ljava/util/concurrent/CompletionStage;")
                || descriptor.endsWith(")Ljava/util/concurrent/CompletableFuture;")
                || returnsFuture();
    }

    /** Returns whether it is a Kotlin suspend function, whose last parameter is the caller's continuation. */
    public boolean isSuspend() {
        return descriptor.endsWith("Lkotlin/coroutines/Continuation;)Ljava/lang/Object;")
                && !descriptor.endsWith("[Lkotlin/coroutines/Continuation;)Ljava/lang/Object;");
    }

    /** Whether it returns a plain {@code Future}, which has no completion callback. */
    public boolean returnsFuture() {
        return descriptor.endsWith(")Ljava/util/concurrent/Future;");
    }

    /** An annotation of the method by its descriptor. */
    public Optional<AnnotationModel> annotation(String annotation) {
        return AnnotationModel.find(annotations, annotation);
    }

    /** The method as messages show it: {@code fetch(String,int)}. */
    public String display() {
        StringJoiner display = new StringJoiner(",", name + "(", ")");
        for (Type each : parameters()) {
            display.add(each.getClassName().substring(each.getClassName().lastIndexOf('.') + 1));
        }
        return display.toString();
    }
}
