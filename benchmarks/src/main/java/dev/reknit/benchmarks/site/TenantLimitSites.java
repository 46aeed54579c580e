package dev.reknit.benchmarks.site;

import dev.reknit.BreakerScope;
import dev.reknit.RateLimit;
import dev.reknit.Tenant;
import io.github.resilience4j.ratelimiter.RateLimiterConfig;
import io.github.resilience4j.ratelimiter.RateLimiterRegistry;
import java.time.Duration;

/** A rate limit for each tenant, which is never reached. */
public final class TenantLimitSites {
    /** The tenant of a call. */
    @Tenant
    public static final ScopedValue<String> TENANT = ScopedValue.newInstance();

    private TenantLimitSites() {}

    public static final class Reknit extends Site {
        public Reknit(Work work) {
            super(work);
        }

        @Override
        @RateLimit(value = 2_000_000_000, scope = BreakerScope.TENANT)
        public String get(String key) {
            return work.get(key);
        }
    }

    public static final class Resilience4j extends Site {
        private static final RateLimiterRegistry LIMITERS = RateLimiterRegistry.of(RateLimiterConfig.custom()
                .limitForPeriod(2_000_000_000)
                .limitRefreshPeriod(Duration.ofSeconds(1))
                .build());

        public Resilience4j(Work work) {
            super(work);
        }

        @Override
        public String get(String key) {
            return LIMITERS.rateLimiter(TENANT.get()).executeSupplier(() -> work.get(key));
        }
    }
}
