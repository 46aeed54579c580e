package dev.reknit.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;

/** Each MBean gets a short name that is distinct from the others, so that none hides another. */
class BeanSubjectsTest {
    private static Set<String> subjects(String... properties) {
        return BeanSubjects.of(Stream.of(properties).map(BeanSubjectsTest::bean).collect(Collectors.toSet()))
                .keySet();
    }

    private static ObjectName bean(String properties) {
        try {
            return new ObjectName("dev.reknit:type=Any," + properties);
        } catch (MalformedObjectNameException wrong) {
            throw new AssertionError(wrong);
        }
    }

    @Test
    void methods_areNamedBriefly() {
        assertThat(subjects(
                        "class=\"com.acme.Mirror\",method=\"fetch(String,int)\"",
                        "class=\"com.acme.Shop\",method=\"fetch(String,int)\""))
                .containsExactly("Mirror.fetch(String,int)", "Shop.fetch(String,int)");
    }

    @Test
    void sameNamedSubjects_areDistinguished() {
        assertThat(subjects(
                        "class=\"com.acme.a.Mirror\",method=\"fetch()\"",
                        "class=\"com.acme.b.Mirror\",method=\"fetch()\"",
                        "class=\"com.acme.b.Mirror\",method=\"fetch()\",loader=\"shop@1f\"",
                        "class=\"com.acme.b.Mirror\",method=\"list()\""))
                .containsExactly(
                        "Mirror.list()",
                        "com.acme.a.Mirror.fetch()",
                        "com.acme.b.Mirror.fetch()",
                        "com.acme.b.Mirror.fetch() in shop@1f");
        assertThat(subjects("name=\"default\"", "name=\"default\",loader=\"shop@1f\"", "name=other"))
                .containsExactly("default", "default in shop@1f", "other");
    }
}
