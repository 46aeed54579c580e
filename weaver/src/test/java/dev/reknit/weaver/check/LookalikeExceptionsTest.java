package dev.reknit.weaver.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.report.WeaveReport;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** Importing another exception with the same simple name as Reknit's causes a warning. */
class LookalikeExceptionsTest {
    static class Client {
        @Timeout(30)
        @Retry(retryOn = TimeoutException.class)
        public void mistaken() throws Exception {}

        @Timeout(30)
        @Retry(retryOn = {TimeoutException.class, dev.reknit.TimeoutException.class})
        public void both() throws Exception {}

        @Retry(retryOn = TimeoutException.class)
        public void withoutTimeout() throws Exception {}
    }

    @Test
    void sameNamedExceptionOnAPolicyThatThrowsReknits_causesAWarningWithItsFullName() {
        ClassIndex index = ClassIndex.of(getClass().getClassLoader());
        byte[] classFile = index.read(Client.class.getName().replace('.', '/'));
        assertThat(classFile).isNotNull();
        WeaveReport report = new WeaveReport();
        report.add(Weaver.standard().weave(classFile, index).report());
        assertThat(report.problems(Problem.Severity.WARNING))
                .extracting(Problem::line)
                .containsExactly(Client.class.getName()
                        + ".mistaken(): @Retry.retryOn = java.util.concurrent.TimeoutException: is not what @Timeout"
                        + " throws; write dev.reknit.TimeoutException, or both if both are meant");
        assertThat(report.text()).contains("retryOn=java.util.concurrent.TimeoutException");
    }
}
