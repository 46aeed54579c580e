package dev.reknit.spring;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Shows what to add to the build or to the VM options. */
final class NotWovenFailureAnalyzer extends AbstractFailureAnalyzer<NotWovenException> {
    @Override
    protected FailureAnalysis analyze(Throwable root, NotWovenException cause) {
        return new FailureAnalysis(cause.problem(), cause.remedy(), cause);
    }
}
