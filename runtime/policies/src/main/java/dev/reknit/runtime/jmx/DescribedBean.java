package dev.reknit.runtime.jmx;

import dev.reknit.runtime.Description;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanInfo;
import javax.management.MBeanOperationInfo;
import javax.management.StandardMBean;

/**
 * An MXBean with the {@link Description}s of its interface.
 *
 * @hidden Internal; not part of the API.
 */
public class DescribedBean extends StandardMBean {
    /** Wraps an implementation. */
    public <T> DescribedBean(T implementation, Class<T> beanInterface) {
        super(implementation, beanInterface, true);
    }

    @Override
    protected String getDescription(MBeanInfo info) {
        Description said = getMBeanInterface().getAnnotation(Description.class);
        return said == null ? info.getDescription() : said.value();
    }

    @Override
    protected String getDescription(MBeanAttributeInfo attribute) {
        return ofMethod(List.of("get" + attribute.getName(), "is" + attribute.getName()), attribute.getDescription());
    }

    @Override
    protected String getDescription(MBeanOperationInfo operation) {
        return ofMethod(List.of(operation.getName()), operation.getDescription());
    }

    private String ofMethod(List<String> names, String otherwise) {
        return Arrays.stream(getMBeanInterface().getMethods())
                .filter(each -> names.contains(each.getName()))
                .map(each -> each.getAnnotation(Description.class))
                .filter(Objects::nonNull)
                .map(Description::value)
                .findFirst()
                .orElse(otherwise);
    }
}
