package dev.reknit.runtime.durable.registry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.launcher.SlowExcept;
import dev.reknit.runtime.durable.Checkpoints;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Objects that grow or hand out arrays stay within the cache, with the default settings and a small heap. */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Tag("integration")
class CacheBoundsTest {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");
    private static final int OBJECTS = SLOW ? 2_000 : 160;
    private static final int BYTES = 400_000;

    @TempDir
    Path folder;

    @Checkpointed
    static final class Document {
        @Key
        private final int number;

        private byte[] bytes = {};

        Document(int number) {
            this.number = number;
        }

        static Document of(int number) {
            return Checkpoints.get(Document.class, number);
        }

        @Journaled
        void write(byte[] content) {
            bytes = content;
        }

        @Checkpointed
        void draft(byte[] content) {
            bytes = content;
        }

        byte[] bytes() {
            return bytes;
        }
    }

    enum Writes {
        JOURNALED,
        ATOMIC,
        NOT_JOURNALED
    }

    static List<Writes> writes() {
        return SLOW ? List.of(Writes.values()) : List.of(Writes.ATOMIC, Writes.NOT_JOURNALED);
    }

    @ParameterizedTest
    @MethodSource("writes")
    @SlowExcept(1)
    void objectsLargerThanTheHeapInAll_areWrittenAndRead(Writes writes) throws IOException, InterruptedException {
        Process process = ChildJvm.java()
                .options("-Xmx64m", "-XX:+ExitOnOutOfMemoryError", "-Dreknit.store.default.folder=" + folder)
                .main(Application.class, writes.name(), String.valueOf(OBJECTS))
                .redirectErrorStream(true)
                .start();
        try {
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

            assertThat(process.waitFor()).as(output).isZero();
            assertThat(output).contains(OBJECTS + " intact").doesNotContain("_FAILED");
        } finally {
            process.destroyForcibly();
        }
    }

    static final class Application {
        private Application() {}

        public static void main(String[] arguments) {
            int objects = Integer.parseInt(arguments[1]);
            for (int i = 0; i < objects; i++) {
                switch (Writes.valueOf(arguments[0])) {
                    case JOURNALED -> Document.of(i).write(content(i));
                    case ATOMIC -> writeAtomically(i);
                    case NOT_JOURNALED -> Document.of(i).draft(content(i));
                }
            }
            for (int i = 0; i < objects; i++) {
                Document.of(i).bytes()[0]++; // Only the pin keeps the object until this write is found.
            }
            int intact = 0;
            for (int i = 0; i < objects; i++) {
                byte[] expected = content(i);
                expected[0]++;
                intact += Arrays.equals(Document.of(i).bytes(), expected) ? 1 : 0;
            }
            System.out.println(intact + " intact");
        }

        @Atomic
        static void writeAtomically(int number) {
            Document.of(number).write(content(number));
        }

        private static byte[] content(int number) {
            byte[] content = new byte[BYTES];
            new Random(number).nextBytes(content);
            return content;
        }
    }
}
