package dev.reknit.workflow.internal.history;

import dev.reknit.workflow.internal.store.RunReason;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Notes which calls of {@code Workflows.patched} the recent owners of a run had in their code. A <em>mark</em> is a
 * text in {@code StoredRun.reason} that lists the patches that one owner's code always takes. It is unrelated to the
 * marks of durable state.
 *
 * <p>Writing a record replaces the reason by the writer's mark. Claiming the run adds a mark, in the write that counts
 * the claim. Code without patches and earlier releases add none, so fewer marks than owners mean that an owner is
 * unknown.
 */
public final class PatchMarks {
    private PatchMarks() {}

    /** Returns the mark for the patches that the weaver has listed for a workflow. */
    public static String of(Method workflow) {
        String member = workflow.getName()
                + MethodType.methodType(workflow.getReturnType(), workflow.getParameterTypes())
                        .toMethodDescriptorString();
        try {
            Field listed = workflow.getDeclaringClass().getDeclaredField("reknit$patches");
            listed.setAccessible(true);
            return of(String.valueOf(listed.get(null))
                    .lines()
                    .filter(each -> each.startsWith(member + "\t"))
                    .flatMap(each -> Stream.of(each.split("\t")).skip(1))
                    .collect(Collectors.toSet()));
        } catch (ReflectiveOperationException none) {
            return "";
        }
    }

    /** Returns the mark for some patches; empty for none. */
    public static String of(Set<String> patches) {
        return patches.isEmpty()
                ? ""
                : patches.stream()
                        .map(each -> URLEncoder.encode(each, StandardCharsets.UTF_8))
                        .sorted()
                        .collect(Collectors.joining(",", RunReason.MARK_DELIMITER, RunReason.MARK_DELIMITER));
    }

    /** Returns the patches of each mark in a reason. */
    public static List<Set<String>> in(RunReason reason) {
        return reason.marks().stream()
                .map(mark -> Stream.of(mark.split(","))
                        .map(each -> URLDecoder.decode(each, StandardCharsets.UTF_8))
                        .collect(Collectors.toSet()))
                .toList();
    }
}
