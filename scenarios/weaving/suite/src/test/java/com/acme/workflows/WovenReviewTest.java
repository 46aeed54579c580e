package com.acme.workflows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.journal.WorkflowHooks;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.scenarios.Way;
import dev.reknit.workflow.internal.Engines;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each way of weaving that supports workflows passes the arguments of a step on, and keeps the order of the copies in records. */
class WovenReviewTest {
    @Test
    void stepGetsItsArguments_andRecordsKeepTheirOrder(@TempDir Path folder) {
        assumeFalse(Set.of(Way.ATTACH, Way.AJC, Way.ASPECTJ_AGENT).contains(Way.current()));
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        environment.configuration().set("reknit.store.default.folder", folder.toString());
        Environment.Binding binding = environment.bind();
        try (binding) {
            Review review = new Review();
            Engines.register(review);
            assertThat(review.screen("k")).isEqualTo("1k2.5");

            List<String> order = new ArrayList<>(Set.of("a", "b", "c", "d", "e", "f"));
            Collections.swap(order, 0, 3);
            assertThat(review.approvers("k", ofAnotherProcess(order))).isEqualTo(order);
        } finally {
            Stores.of(environment).close();
        }
    }

    @Test
    void record_worksInAClientWithoutReknit() throws Exception {
        URL[] classes = {Review.class.getProtectionDomain().getCodeSource().getLocation()};
        try (URLClassLoader client = new URLClassLoader(classes, ClassLoader.getPlatformClassLoader())) {
            Class<?> labels = client.loadClass(Labels.class.getName());
            Object made = labels.getConstructor(Set.class).newInstance(Set.of("a", "b"));
            assertThat(labels.getMethod("names").invoke(made)).isEqualTo(Set.of("a", "b"));
        }
    }

    private static Review.Request ofAnotherProcess(List<String> order) {
        boolean before = WorkflowHooks.keepOrder(true);
        try {
            return new Review.Request(new LinkedHashSet<>(order));
        } finally {
            WorkflowHooks.keepOrder(before);
        }
    }
}
