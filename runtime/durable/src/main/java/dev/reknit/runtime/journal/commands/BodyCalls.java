package dev.reknit.runtime.journal.commands;

import java.util.HashMap;
import java.util.Map;

/**
 * The rule for each method of {@code Workflows}, {@code WorkflowRun} and {@code RunSelection} in the body of a
 * workflow. The engine and the weaver both refuse a method that this table does not allow.
 *
 * @hidden Internal; not part of the API.
 */
public final class BodyCalls {
    /** What a call does in a body. */
    public enum Rule {
        /** Its outcome is recorded, so a replay repeats no effect and gets the same answer. */
        RECORDED,
        /** It neither reads nor changes the store. */
        HARMLESS,
        /** Each replay would repeat it, or could get another answer. */
        REFUSED
    }

    private static final Map<String, Rule> RULES = new HashMap<>();

    static {
        add(
                Rule.RECORDED,
                "Workflows",
                "map forEach startChild awaitFirst sleep receive reply publish patched continueWith");
        add(Rule.HARMLESS, "Workflows", "isReplaying isCancelled");
        add(Rule.HARMLESS, "WorkflowRun", "name key");
        add(Rule.HARMLESS, "RunSelection", "named inState keyContaining changedSince ofTenant");
        add(Rule.REFUSED, "Workflows", "serve start send sendOrStart find runs stepKey");
        add(Rule.REFUSED, "WorkflowRun", "state reason progress published await ask");
        add(Rule.REFUSED, "WorkflowRun", "cancel retry forceRetry complete forceComplete abandon delete");
        add(Rule.REFUSED, "RunSelection", "list retry cancel abandon delete");
    }

    private BodyCalls() {}

    private static void add(Rule rule, String type, String methods) {
        for (String each : methods.split(" ", -1)) {
            RULES.put(type + "." + each, rule);
        }
    }

    /** Returns the rules by the simple name of a type, a dot, and the name of a method. */
    public static Map<String, Rule> all() {
        return Map.copyOf(RULES);
    }

    /** Returns whether a body must not call a method, which is named as in {@link #all}. */
    public static boolean isRefused(String method) {
        return RULES.getOrDefault(method, Rule.REFUSED) == Rule.REFUSED;
    }

    /** Returns the remedy for a refused call, in lower case. */
    public static String remedy(String method) {
        return method.equals("Workflows.start")
                ? "call it in a step, or use Workflows.startChild"
                : "call it in a step";
    }
}
