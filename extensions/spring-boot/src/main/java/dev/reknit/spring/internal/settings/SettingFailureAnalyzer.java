package dev.reknit.spring.internal.settings;

import dev.reknit.runtime.config.SettingException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Reports invalid settings with their key, value and line, and the nearest valid name. */
final class SettingFailureAnalyzer extends AbstractFailureAnalyzer<SettingException> {
    @Override
    protected FailureAnalysis analyze(Throwable root, SettingException cause) {
        return new FailureAnalysis(
                String.valueOf(cause.getMessage()).replace("; reknit.", ";\n\nreknit."),
                "Correct the setting. docs/setup/spring-boot.md has all keys, and an IDE completes them. The key com.acme.Foo/bar/Retry/maxRetries is reknit.methods[com.acme.Foo/bar].retry.max-retries there.",
                cause);
    }
}
