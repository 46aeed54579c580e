package dev.reknit.weaver.select;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.Idempotent;
import dev.reknit.Retry;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import java.util.NoSuchElementException;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The warning about an exception in {@code skipOn} that is retried. */
class RetryWithoutRollbackTest {
    static class Cursor {
        int next;

        @Retry
        @Checkpointed(skipOn = NoSuchElementException.class)
        void retried() {
            next++;
        }

        @Resilient
        @Checkpointed(skipOn = NoSuchElementException.class)
        @Idempotent
        void preset() {
            next++;
        }

        @Retry(delay = 300_000, callTimeout = 3_600_000)
        @Checkpointed(skipOn = NoSuchElementException.class)
        void slow() {
            next++;
        }

        @Retry(abortOn = RuntimeException.class)
        @Checkpointed(skipOn = NoSuchElementException.class)
        void aborted() {
            next++;
        }

        @Resilient(answers = NoSuchElementException.class)
        @Checkpointed(skipOn = NoSuchElementException.class)
        @Idempotent
        void answered() {
            next++;
        }

        @Retry(retryOn = IllegalStateException.class)
        @Checkpointed(skipOn = NoSuchElementException.class)
        void unlisted() {
            next++;
        }

        @Retry
        @Idempotent(false)
        @Checkpointed(skipOn = NoSuchElementException.class)
        void once() {
            next++;
        }

        @Retry(maxRetries = 0)
        @Checkpointed(skipOn = NoSuchElementException.class)
        void withoutRetries() {
            next++;
        }
    }

    @Test
    void skippedException_isReportedOnlyIfItIsRetried() {
        ClassIndex index = ClassIndex.of(Cursor.class.getClassLoader());
        byte[] classFile =
                Objects.requireNonNull(index.read(Cursor.class.getName().replace('.', '/')));
        assertThat(Weaver.standard().weave(classFile, index).report().problems())
                .noneMatch(each -> each.severity() == Problem.Severity.ERROR)
                .filteredOn(each -> each.code() == WeaveCode.RETRY_WITHOUT_ROLLBACK)
                .map(Problem::member)
                .containsExactlyInAnyOrder("retried()", "preset()", "slow()");
    }
}
