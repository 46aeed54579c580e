package dev.reknit.launcher;

import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.launcher.PostDiscoveryFilter;

/** Under {@code .ci/slow}, removes the test methods that are not due. {@link SlowCases} divides the sweeps. */
public final class ShareFilter implements PostDiscoveryFilter {
    @Override
    public FilterResult apply(TestDescriptor test) {
        Share share = Share.OF_THIS_JVM;
        if (share == null
                || share.runningPlans().get() > 0
                || !test.getChildren().isEmpty()) {
            return FilterResult.included(null);
        }
        return FilterResult.includedIf(
                Share.isSweep(test.getUniqueId(), test.getSource())
                        ? !share.results().has(test.getUniqueId())
                        : share.isDue(test.getUniqueId()));
    }
}
