package dev.reknit.runtime.store;

import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Tells {@link TestRuns} that JUnit runs tests. The agent's jar lacks this class, since it may be on the boot class path.
 *
 * @hidden Internal; not part of the API.
 */
@SuppressWarnings("exports")
public final class TestRunListener implements TestExecutionListener {
    /** Called by JUnit's service loader. */
    public TestRunListener() {}

    @Override
    public void testPlanExecutionStarted(TestPlan tests) {
        TestRuns.begin();
    }
}
