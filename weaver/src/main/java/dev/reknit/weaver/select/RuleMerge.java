package dev.reknit.weaver.select;

import dev.reknit.InUnit;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.select.Rules.Added;
import java.lang.reflect.Method;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Merges a method's own or class-level annotation with the rules that select the method. Each attribute comes from the
 * first source that sets it. A duration and its unit are taken from the same source.
 *
 * <p>If rules conflict, the first rule wins, and a warning is reported. An error would prevent a general rule and its
 * exception from sharing a file, and no report at all would hide a mistake.
 */
final class RuleMerge {
    private static final String ANNOTATION = "the annotation";

    private final PolicyAnnotation guard;
    private final ClassModel type;
    private final MethodModel method;
    private final ClassIndex index;
    private final Problems problems;
    private final Map<String, Object> values = new LinkedHashMap<>();
    /** The location of the rule that has set each attribute; no entry if the annotation has set it. */
    private final Map<String, String> origins = new LinkedHashMap<>();

    RuleMerge(PolicyAnnotation guard, ClassModel type, MethodModel method, ClassIndex index, Problems problems) {
        this.guard = guard;
        this.type = type;
        this.method = method;
        this.index = index;
        this.problems = problems;
    }

    /**
     * Merges the annotation and the rules.
     *
     * @param own the method's annotation without rules; null if it has none
     * @param added the annotations from rules, in rule order; those of other types are ignored
     * @return the merged annotation, or null if there is neither an annotation nor a rule
     */
    @Nullable
    Applied merge(@Nullable Applied own, List<Added> added) {
        if (own != null) {
            values.putAll(own.values().written().chosen());
        }
        String firstRule = null;
        boolean changed = false;
        for (Added each : added) {
            if (each.annotation().descriptor().equals(guard.descriptor())) {
                if (firstRule == null) {
                    firstRule = each.place();
                }
                changed |= add(each);
            }
        }
        if (firstRule == null) {
            return own;
        }
        if (own == null) {
            AnnotationValues merged =
                    new AnnotationValues(guard.annotation(), new AnnotationModel(guard.descriptor(), values));
            return new Applied(guard, merged, Applied.Source.RULE, null, firstRule, origins);
        }
        if (!changed) {
            return own;
        }
        AnnotationValues merged =
                new AnnotationValues(guard.annotation(), own.values().written().with(values));
        return new Applied(guard, merged, own.source(), own.inheritedFrom(), null, origins);
    }

    /** Adds the attributes of a rule that are not set yet. Returns true if it added any, or the rule has none. */
    private boolean add(Added rule) {
        boolean changed = false;
        AnnotationValues ruleValues = new AnnotationValues(guard.annotation(), rule.annotation());
        Map<String, Object> before = Map.copyOf(values);
        for (Map.Entry<String, Object> each : rule.annotation().values().entrySet()) {
            String attribute = each.getKey();
            if (values.containsKey(attribute)) {
                warnOfContradiction(attribute, each.getValue(), rule);
            } else if (isUnitTaken(attribute, ruleValues, before)) {
                problems.warning(
                        annotationUse(ruleValues),
                        attribute,
                        each.getValue(),
                        rule.place() + ": not applied, because " + sourceOfUnit(attribute)
                                + " sets the related value in another unit; set both in one place");
            } else if (checkClassesExist(each.getValue(), attribute, ruleValues, rule)) {
                values.put(attribute, each.getValue());
                origins.put(attribute, rule.place());
                changed = true;
            }
        }
        return changed || rule.annotation().values().isEmpty();
    }

    /** Warns if two rules disagree, which is probably a mistake. An annotation that overrides a rule is intentional. */
    private void warnOfContradiction(String attribute, Object value, Added rule) {
        String winner = origins.get(attribute);
        if (winner != null && !value.equals(values.get(attribute))) {
            AnnotationValues ruleValues = new AnnotationValues(guard.annotation(), rule.annotation());
            problems.warning(
                    annotationUse(ruleValues),
                    attribute,
                    value,
                    rule.place() + ": contradicts " + winner
                            + ", which comes first and takes precedence; exclude the method from one of the two"
                            + " with && !");
        }
    }

    /** Whether an earlier source has already fixed this attribute's unit to a different value. */
    private boolean isUnitTaken(String attribute, AnnotationValues ruleValues, Map<String, Object> before) {
        String unit = unitOf(attribute);
        if (unit == null) {
            return false;
        }
        boolean taken = before.containsKey(unit);
        for (Method each : guard.annotation().getDeclaredMethods()) {
            taken |= unit.equals(unitOf(each.getName())) && before.containsKey(each.getName());
        }
        AnnotationValues earlier =
                new AnnotationValues(guard.annotation(), new AnnotationModel(guard.descriptor(), before));
        return taken && !earlier.value(unit).equals(ruleValues.value(unit));
    }

    /** Returns the unit attribute that belongs to an attribute, the attribute itself if it is a unit, or else null. */
    private @Nullable String unitOf(String attribute) {
        for (Method each : guard.annotation().getDeclaredMethods()) {
            InUnit unit = each.getAnnotation(InUnit.class);
            if (unit != null
                    && (each.getName().equals(attribute) || unit.value().equals(attribute))) {
                return unit.value();
            }
        }
        return null;
    }

    /** Names the source that has fixed an attribute's unit, for a message. */
    private String sourceOfUnit(String attribute) {
        String unit = unitOf(attribute);
        for (Map.Entry<String, String> each : origins.entrySet()) {
            if (unit != null && unit.equals(unitOf(each.getKey()))) {
                return each.getValue();
            }
        }
        return ANNOTATION;
    }

    /** Checks that the classes in a value exist. The compiler does that for annotations, but not for rules. */
    private boolean checkClassesExist(Object value, String attribute, AnnotationValues ruleValues, Added rule) {
        List<?> all = value instanceof List<?> several ? several : List.of(value);
        for (Object each : all) {
            if (each instanceof Type named
                    && index.find(named.getInternalName()).isEmpty()) {
                problems.error(
                        annotationUse(ruleValues),
                        attribute,
                        named,
                        "binary names of classes that " + type.binaryName() + " sees, such as com.acme.Foo$Inner",
                        rule.place() + ": there is no such class");
                return false;
            }
        }
        return true;
    }

    private AnnotationUse annotationUse(AnnotationValues ruleValues) {
        return new AnnotationUse(type, method, null, ruleValues, index);
    }
}
