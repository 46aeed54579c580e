package dev.reknit.weaver.check.state;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.model.ValueFlow;
import dev.reknit.weaver.model.ValueFlow.Value;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;

/** Finds the constants that code compares by {@code ==}, although a recovered state would have a copy of them. */
final class ComparedConstants {
    /** The methods of the JDK that only return their last argument, or another value. */
    private static final Set<String> DEFAULTING = Set.of("getOrDefault", "orElse", "requireNonNullElse");

    private final ClassIndex index;
    private final Predicate<Use> isCopied;
    private final Set<Use> reported = new HashSet<>();

    /** Creates a check for the static fields that may be recovered as copies. */
    ComparedConstants(ClassIndex index, Predicate<Use> isCopied) {
        this.index = index;
        this.isCopied = isCopied;
    }

    /** Passes on each such constant that a class compares, with a method that does. */
    void find(String type, BiConsumer<Use, Use> to) {
        if (!readsCopied(type)) {
            return;
        }
        new TreeMap<>(ValueFlow.of(type, index))
                .values().stream()
                        .flatMap(each -> each.compared().stream())
                        .filter(each -> each.opcode == Opcodes.GETSTATIC && isCopied.test(each.use))
                        .filter(each -> reported.add(each.use) && !isMarker(each.use))
                        .forEach(each -> to.accept(each.use, each.method));
    }

    /** A cheap test that spares most classes the analysis of their flow. */
    private boolean readsCopied(String type) {
        boolean[] reads = {false};
        MethodVisitor fields = new MethodVisitor(OpenedClassReader.ASM_API) {
            @Override
            public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
                reads[0] |= opcode == Opcodes.GETSTATIC
                        && isCopied.test(new Use(/* isField= */ true, owner, name, descriptor));
            }
        };
        CodeUses.read(index, type, _ -> fields);
        return reads[0];
    }

    /** Returns whether a constant is private, and is known to be stored nowhere. */
    private boolean isMarker(Use constant) {
        ClassModel owner = index.find(constant.owner()).orElse(null);
        if (owner == null
                || owner.field(constant.name())
                        .filter(each -> (each.access() & Opcodes.ACC_PRIVATE) != 0)
                        .isEmpty()) {
            return false;
        }
        String host = Objects.requireNonNullElse(owner.nest().host(), owner.name());
        List<Value> nest = Stream.concat(
                        Stream.of(host), index.find(host).stream().flatMap(each -> each.nest().members().stream()))
                .flatMap(each -> ValueFlow.of(each, index).values().stream())
                .flatMap(each -> each.values().stream())
                .toList();
        Set<Value> seen = new HashSet<>();
        return nest.stream()
                .filter(each -> each.opcode == Opcodes.GETSTATIC && each.use.equals(constant))
                .allMatch(each -> isNeverStored(each, nest, seen));
    }

    private boolean isNeverStored(Value value, List<Value> nest, Set<Value> seen) {
        return !seen.add(value) || value.users().stream().allMatch(user -> keepsNothing(user, value, nest, seen));
    }

    private boolean keepsNothing(Value user, Value value, List<Value> nest, Set<Value> seen) {
        if (user.opcode == Opcodes.ARETURN) {
            return isPrivate(user.method)
                    && nest.stream()
                            .filter(each -> each.isCall() && each.use.equals(user.method))
                            .allMatch(each -> each.opcode != Opcodes.INVOKEDYNAMIC && isNeverStored(each, nest, seen));
        }
        if (user.isCall() && RawClassFile.isPlatform(user.use.owner()) && DEFAULTING.contains(user.use.name())) {
            return isNeverStored(user, nest, seen);
        }
        boolean isOnlyReceiver = user.number == 1
                && IntStream.range(1, user.slots())
                        .noneMatch(slot -> user.sources(slot).contains(value));
        return user.opcode != Opcodes.INVOKEDYNAMIC && isOnlyReceiver;
    }

    private boolean isPrivate(Use method) {
        return index.find(method.owner())
                .flatMap(each -> each.method(method.name(), method.descriptor()))
                .filter(each -> (each.access() & Opcodes.ACC_PRIVATE) != 0)
                .isPresent();
    }
}
