package dev.reknit.launcher;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.MethodSource;

/**
 * The cases that {@code .ci/slow I/N} has yet to run in this JVM.
 *
 * <p>A case is a test method, or one invocation of a sweep, which is a parameterized test with {@link SlowExcept}. A
 * checksum of its name assigns it to a share, so the shares need no list of tests and no knowledge of each other. The
 * invocations of a sweep go to consecutive shares.
 */
final class Share {
    /** Null unless {@code .ci/slow} has started this JVM. */
    static final @Nullable Share OF_THIS_JVM = fromProperties();

    private static final String INVOCATION = "test-template-invocation";

    private final int index;
    private final int count;
    private final String execution;
    private final Results results;
    private final AtomicInteger runningPlans = new AtomicInteger();

    private Share(int index, int count, String execution, Results results) {
        this.index = index;
        this.count = count;
        this.execution = execution;
        this.results = results;
    }

    private static @Nullable Share fromProperties() {
        String share = System.getProperty("slow.share");
        // Maven's own JVM, which also discovers tests, has no execution. Clearing it hides the share from the copy of
        // this class in another class loader, in which a test may run JUnit itself.
        String execution = System.clearProperty("slow.execution");
        if (share == null || execution == null) {
            return null;
        }
        String[] numbers = share.split("/", 2);
        Results results = new Results(Path.of(System.getProperty("slow.results")), execution);
        return new Share(Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1]), execution, results);
    }

    /** Returns whether this is a sweep. JUnit creates its cases only while it runs, so every share must start it. */
    static boolean isSweep(UniqueId test, Optional<TestSource> source) {
        return test.getLastSegment().getType().equals("test-template")
                && source.orElse(null) instanceof MethodSource method
                && method.getJavaMethod().isAnnotationPresent(SlowExcept.class);
    }

    /** Returns whether a case belongs to this share, and has no result yet. */
    boolean isDue(UniqueId test) {
        UniqueId.Segment last = test.getLastSegment();
        long position = last.getType().equals(INVOCATION)
                ? checksum(test.removeLastSegment())
                        + Integer.parseInt(last.getValue().substring(1))
                : checksum(test);
        return position % count == index - 1 && !results.has(test) && !isInFinishedTemplate(test);
    }

    /** JUnit reports a parameterized class as a whole, so its methods have no results of their own. */
    private boolean isInFinishedTemplate(UniqueId test) {
        for (UniqueId each = test; each.getSegments().size() > 1; each = each.removeLastSegment()) {
            if (each.getLastSegment().getType().endsWith("class-template") && results.has(each)) {
                return true;
            }
        }
        return false;
    }

    private long checksum(UniqueId test) {
        CRC32 checksum = new CRC32();
        checksum.update((execution + test).getBytes(StandardCharsets.UTF_8));
        return checksum.getValue();
    }

    Results results() {
        return results;
    }

    /** The number of test plans in progress. A test may run JUnit itself; such tests are not divided or recorded. */
    AtomicInteger runningPlans() {
        return runningPlans;
    }
}
