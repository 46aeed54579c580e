package dev.reknit.weaver.select;

import dev.reknit.runtime.WeavingFormat;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MethodModel;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Records in a woven class which annotations and values came from rules, since the annotations themselves do not show
 * their origin. Each mark has the form {@code place member policy} or {@code place member policy.attribute}. If a rule
 * selected a method but contributed nothing, its mark consists of the place alone.
 */
public final class RuleMarks {
    private static final String SEPARATOR = " ";

    private final Set<String> places = new LinkedHashSet<>();
    private final Map<String, String> byMember = new HashMap<>();

    private RuleMarks() {}

    /** The marks of a class; none if it is not woven. */
    static RuleMarks of(ClassModel type) {
        RuleMarks marks = new RuleMarks();
        Object written = type.annotation(Marks.WOVEN)
                .map(each -> each.values().get("rules"))
                .orElse(null);
        if (written instanceof List<?> several) {
            for (Object each : several) {
                String mark = each.toString();
                int end = mark.indexOf(SEPARATOR);
                marks.places.add(end < 0 ? mark : mark.substring(0, end));
                if (end >= 0) {
                    marks.byMember.put(mark.substring(end + 1), mark.substring(0, end));
                }
            }
        }
        return marks;
    }

    /** Returns the {@code @Woven} annotation with the weaving format and the marks of a plan. */
    public static AnnotationModel annotation(ClassPlan plan) {
        List<Object> marks = new ArrayList<>(plan.rules());
        for (MethodPlan method : plan.methods()) {
            for (Applied each : method.applied()) {
                String member = member(method.method(), each.values().name());
                if (each.rule() != null) {
                    marks.add(each.rule() + SEPARATOR + member);
                }
                each.fromRules().forEach((attribute, place) -> marks.add(place + SEPARATOR + member + "." + attribute));
            }
        }
        Map<String, Object> values = new TreeMap<>(Map.of("format", WeavingFormat.NUMBER));
        if (!marks.isEmpty()) {
            values.put("rules", marks);
        }
        return new AnnotationModel(Marks.WOVEN, values);
    }

    private static String member(MethodModel method, String policy) {
        return method.name() + method.descriptor() + SEPARATOR + policy;
    }

    /** Returns the locations of the rules that selected a method. */
    Collection<String> places() {
        return places;
    }

    /** Restores the rule origins of an annotation that was read from a woven method. */
    Applied read(MethodModel method, Applied own) {
        String member = member(method, own.values().name());
        Map<String, String> fromRules = new HashMap<>();
        for (String each : own.values().written().values().keySet()) {
            String place = byMember.get(member + "." + each);
            if (place != null) {
                fromRules.put(each, place);
            }
        }
        @Nullable String rule = byMember.get(member);
        AnnotationValues values = own.values();
        return rule == null
                ? new Applied(own.guard(), values, own.source(), own.inheritedFrom(), null, fromRules)
                : new Applied(own.guard(), values, Applied.Source.RULE, null, rule, fromRules);
    }
}
