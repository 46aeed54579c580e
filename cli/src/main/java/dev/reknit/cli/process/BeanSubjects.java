package dev.reknit.cli.process;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import javax.management.ObjectName;

/**
 * Gives JMX beans readable labels, called subjects: the simple class name and the method, or the configured name. Beans
 * with equal labels are distinguished by package and class loader.
 */
final class BeanSubjects {
    private BeanSubjects() {}

    /** Returns the beans by subject, sorted. */
    static Map<String, ObjectName> of(Collection<ObjectName> beans) {
        Map<String, Long> taken =
                beans.stream().collect(Collectors.groupingBy(BeanSubjects::brief, HashMap::new, Collectors.counting()));
        Function<ObjectName, String> subject =
                bean -> taken.getOrDefault(brief(bean), 0L) == 1 ? brief(bean) : full(bean);
        Map<String, ObjectName> subjects = new TreeMap<>();
        beans.forEach(each -> subjects.put(subject.apply(each), each));
        return subjects;
    }

    private static String brief(ObjectName bean) {
        String type = value(bean, "class");
        return type.isEmpty()
                ? value(bean, "name")
                : type.substring(type.lastIndexOf('.') + 1) + "." + value(bean, "method");
    }

    private static String full(ObjectName bean) {
        String type = value(bean, "class");
        String loader = value(bean, "loader");
        return (type.isEmpty() ? value(bean, "name") : type + "." + value(bean, "method"))
                + (loader.isEmpty() ? "" : " in " + loader);
    }

    private static String value(ObjectName bean, String key) {
        String value = bean.getKeyProperty(key);
        if (value == null) {
            return "";
        }
        return value.startsWith("\"") ? ObjectName.unquote(value) : value;
    }
}
