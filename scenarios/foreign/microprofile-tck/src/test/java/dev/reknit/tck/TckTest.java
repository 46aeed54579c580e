package dev.reknit.tck;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.eclipse.microprofile.fault.tolerance.tck.RetryTest;
import org.jboss.arquillian.testng.Arquillian;
import org.junit.jupiter.api.Test;
import org.testng.TestListenerAdapter;
import org.testng.TestNG;

/** Runs every test of the TCK except those of MicroProfile Metrics and Telemetry. */
class TckTest {
    /** The count that docs/setup/microprofile.md states. */
    private static final int TESTS = 418;

    /** Scales the TCK's timeouts, for a busy machine. */
    private static final String MULTIPLIER = "org.eclipse.microprofile.fault.tolerance.tck.timeout.multiplier";

    @Test
    void tckOnWeld_passes() throws Exception {
        System.getProperties().putIfAbsent(MULTIPLIER, "2");
        TestListenerAdapter results = new TestListenerAdapter();
        TestNG tck = new TestNG(false);
        tck.setTestClasses(testClasses().toArray(Class<?>[]::new));
        tck.addListener(results);

        tck.run();

        assertThat(Stream.concat(results.getConfigurationFailures().stream(), results.getFailedTests().stream()))
                .map(each -> each.getInstanceName() + "." + each.getName() + ": " + each.getThrowable() + "\n")
                .isEmpty();
        assertThat(results.getSkippedTests()).isEmpty();
        assertThat(results.getPassedTests().size()).isEqualTo(TESTS);
    }

    private static List<Class<?>> testClasses() throws Exception {
        File jar = new File(RetryTest.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        List<Class<?>> tests = new ArrayList<>();
        try (ZipFile zip = new ZipFile(jar)) {
            for (String each : zip.stream().map(ZipEntry::getName).sorted().toList()) {
                if (each.endsWith(".class") && !each.matches(".*/(metrics|telemetryMetrics)/.*")) {
                    String name = each.replace(".class", "").replace('/', '.');
                    Class<?> type = Class.forName(name, false, TckTest.class.getClassLoader());
                    if (Arquillian.class.isAssignableFrom(type)) {
                        tests.add(type);
                    }
                }
            }
        }
        return tests;
    }
}
