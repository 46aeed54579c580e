package dev.reknit.weaver.check.cases;

import dev.reknit.BackedUp;
import dev.reknit.Hedge;
import java.time.temporal.ChronoUnit;

/** Right and wrong uses of {@link BackedUp}. */
final class BackedUpCases {
    private BackedUpCases() {}

    static class Right {
        @BackedUp(
                value = {"reports", "index.json"},
                to = "backups",
                maxWait = 0)
        static void plain() {}
    }

    static class Wrong {
        @BackedUp({})
        @Expect("error: @BackedUp.value = {}: is out of range; allowed: one path or more")
        void none() {}

        @BackedUp(value = "reports", maxWait = -1)
        @Expect("error: @BackedUp.maxWait = -1: is out of range; allowed: 0 or more")
        void negative() {}

        @BackedUp(value = "report", maxWaitUnit = ChronoUnit.MILLIS)
        @Expect("error: @BackedUp.maxWaitUnit = MILLIS: is the unit of the default maxWait = 60; write maxWait as well")
        void unit() {}

        @BackedUp("*.txt")
        @Expect(
                "error: @BackedUp.value = \"*.txt\": is out of range; allowed: the path of a folder or file, without patterns and variables")
        void pattern() {}

        @BackedUp(value = "reports", to = "s3://id:secret@bucket/shop")
        @Expect(
                "error: @BackedUp.to = \"s3://id:***@bucket/shop\": is out of range; allowed: a local path, without variables")
        void remoteTarget() {}

        @BackedUp("classpath:reports")
        @Expect(
                "error: @BackedUp.value = \"classpath:reports\": is out of range; allowed: a local path, without variables")
        void resource() {}

        @Hedge
        @BackedUp("reports")
        @Expect("error: @BackedUp: cannot be combined with @Hedge: two attempts would write the same"
                + " files; remove one of the two")
        void hedged() {}
    }
}
