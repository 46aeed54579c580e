package dev.reknit.benchmarks;

import dev.reknit.benchmarks.site.TenantLimitSites;
import dev.reknit.benchmarks.site.Work;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.infra.Blackhole;

/** A call through a rate limit for each of 1,024 tenants. Many calls share a binding, whose cost is the caller's. */
public class TenantLimitBenchmark extends SiteBenchmark {
    private static final int CALLS = 1_000;

    @Param({"Plain", "Reknit", "Resilience4j"})
    public String by = "";

    private final String[] tenants =
            IntStream.range(0, 1024).mapToObj(each -> "tenant" + each).toArray(String[]::new);
    private int next;

    @Setup
    public void lay() {
        lay(TenantLimitSites.class, by, Work.steady());
    }

    @Benchmark
    @OperationsPerInvocation(CALLS)
    public void succeeds(Blackhole results) {
        ScopedValue.where(TenantLimitSites.TENANT, tenants[next++ & 1023]).run(() -> {
            for (int i = 0; i < CALLS; i++) {
                results.consume(site.get("key"));
            }
        });
    }
}
