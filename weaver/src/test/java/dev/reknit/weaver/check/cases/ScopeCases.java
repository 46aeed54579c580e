package dev.reknit.weaver.check.cases;

import dev.reknit.BreakerScope;
import dev.reknit.Bulkhead;
import dev.reknit.Key;
import dev.reknit.Locked;
import dev.reknit.RateLimit;
import dev.reknit.RateLimitType;
import dev.reknit.runtime.scope.Keys;
import java.time.temporal.ChronoUnit;

/** Right and wrong uses of scopes, names, waiting and sharing. */
final class ScopeCases {
    private ScopeCases() {}

    static class Limits {
        @RateLimit(scope = BreakerScope.KEY, name = "api", shared = true, maxWait = 5)
        @Bulkhead(scope = BreakerScope.KEY, name = "api")
        @Locked(value = "api", scope = BreakerScope.KEY)
        void keyed(@Key long id) {}

        @RateLimit(scope = BreakerScope.KEY)
        @Expect("error: @RateLimit.scope = KEY: needs a key, and no parameter of noKey() is marked; mark one with @Key")
        void noKey() {}

        @Bulkhead(scope = BreakerScope.KEY)
        @Expect("error: @Bulkhead.scope = KEY: gives each object its own limit, because byte[] has no equals method;"
                + " pass an id as the key")
        void identity(@Key byte[] key) {}

        @Locked(value = "a", scope = BreakerScope.KEY)
        @Expect("error: @Locked.scope = KEY: cannot identify a key of type"
                + " dev.reknit.weaver.check.cases.ScopeCases in other processes; pass an id as the key; allowed: "
                + Keys.ALLOWED)
        void entity(@Key ScopeCases key) {}

        @Bulkhead(name = "a ")
        @Expect("error: @Bulkhead.name = \"a \": begins or ends with whitespace, so it is easily mistaken"
                + " for another; allowed: a name without surrounding whitespace, or empty for none")
        void blank() {}

        @RateLimit(shared = true)
        @Expect("error: @RateLimit.name = \"\": is out of range; allowed: with shared = true, the name under which all"
                + " processes share the limit")
        void unnamed() {}

        @RateLimit(shared = true, name = "a", type = RateLimitType.ROLLING)
        @Expect("error: @RateLimit.type = ROLLING: is out of range; allowed: FIXED or SMOOTH with shared = true")
        void rolling() {}

        @RateLimit(maxWait = -1)
        @Expect("error: @RateLimit.maxWait = -1: is out of range; allowed: 0 (no waiting) or more")
        void maxWait() {}

        @RateLimit(maxWaitUnit = ChronoUnit.SECONDS)
        @Expect("warning: @RateLimit.maxWaitUnit = SECONDS: is the unit of the default maxWait = 0;"
                + " write maxWait as well")
        void maxWaitUnit() {}

        @RateLimit(maxKeys = 0)
        @Expect("error: @RateLimit.maxKeys = 0: is out of range; allowed: 1 or more")
        void maxKeys() {}
    }
}
