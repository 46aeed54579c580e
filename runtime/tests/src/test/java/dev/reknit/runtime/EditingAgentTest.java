package dev.reknit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Retry;
import java.io.IOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An agent may edit the annotations of a woven class while it loads, which the class file does not show. */
@Tag("integration")
public class EditingAgentTest {
    static final class Unavailable {
        private int attempts;

        @Retry(maxRetries = 1, jitter = 0, retryOn = LinkageError.class)
        void call() throws IOException {
            attempts++;
            throw new IOException("unavailable");
        }
    }

    /** Replaces the class in {@code retryOn}; the text of a constant follows its length. */
    public static void premain(String options, Instrumentation jvm) {
        jvm.addTransformer(new ClassFileTransformer() {
            @Override
            public byte[] transform(
                    ClassLoader loader, String name, Class<?> loaded, ProtectionDomain domain, byte[] classFile) {
                return name != null && name.endsWith("Test$Unavailable")
                        ? new String(classFile, StandardCharsets.ISO_8859_1)
                                .replace("\0\30Ljava/lang/LinkageError;", "\0\25Ljava/io/IOException;")
                                .getBytes(StandardCharsets.ISO_8859_1)
                        : classFile;
            }
        });
    }

    public static void main(String[] arguments) {
        Unavailable service = new Unavailable();
        try {
            service.call();
        } catch (IOException expected) {
            System.out.println("attempts: " + service.attempts);
        }
    }

    @Test
    void annotationEditedByAnAgent_takesEffect(@TempDir Path directory) throws Exception {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", EditingAgentTest.class.getName());
        Path agent = directory.resolve("agent.jar");
        new JarOutputStream(Files.newOutputStream(agent), manifest).close();

        assertThat(NewJvm.run(directory, Map.of(), List.of(), EditingAgentTest.class, ""))
                .contains("attempts: 1");
        assertThat(NewJvm.run(directory, Map.of(), List.of("-javaagent:" + agent), EditingAgentTest.class, ""))
                .contains("attempts: 2");
    }
}
