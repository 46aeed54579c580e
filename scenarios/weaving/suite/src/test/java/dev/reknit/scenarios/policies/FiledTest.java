package dev.reknit.scenarios.policies;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.scenarios.BeforeLoading;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@BeforeLoading(BeforeLoading.EXCLUSIVE)
@Tag("smoke")
class FiledTest {
    private final Path file = Path.of(Filed.FILE);

    @Test
    void file_isRestoredWhenTheMethodOrItsStageFails() throws Exception {
        IOException failure = new IOException("halfway");
        new Filed().now(() -> Files.writeString(file, "good"));
        assertThatThrownBy(() -> new Filed().now(() -> {
                    Files.writeString(file, "half");
                    throw failure;
                }))
                .isSameAs(failure);
        assertThat(file).hasContent("good");
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<String> call = Filed.later(work).toCompletableFuture();
        Files.delete(file);
        work.completeExceptionally(failure);
        assertThatThrownBy(call::get).hasCause(failure);
        assertThat(file).hasContent("good");
    }
}
