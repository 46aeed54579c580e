package dev.reknit.weaver.select;

import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.MethodModel.Call;
import dev.reknit.weaver.model.MethodModel.Effect;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Follows the calls among the methods of one class. */
final class OwnCalls {
    private OwnCalls() {}

    /**
     * Returns the nearest of some methods on each call path from a method.
     *
     * @param wanted the methods, by their {@link #key}
     */
    static List<MethodPlan> nearest(ClassModel type, MethodModel from, Map<String, MethodPlan> wanted) {
        List<MethodPlan> found = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        Deque<MethodModel> ahead = new ArrayDeque<>(List.of(from));
        for (MethodModel next = ahead.poll(); next != null; next = ahead.poll()) {
            for (Effect each : next.effects()) {
                Call call = each.own();
                if (call != null && seen.add(call.name() + call.descriptor())) {
                    MethodPlan guarded = wanted.get(call.name() + call.descriptor());
                    if (guarded != null) {
                        found.add(guarded);
                    } else {
                        type.method(call.name(), call.descriptor()).ifPresent(ahead::add);
                    }
                }
            }
        }
        return found;
    }

    /** Returns the name and the descriptor of a method. */
    static String key(MethodModel method) {
        return method.name() + method.descriptor();
    }
}
