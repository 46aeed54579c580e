package dev.reknit.weaver.check.cases;

import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Journaled;
import dev.reknit.Replicated;
import dev.reknit.runtime.durable.Outbox;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Right and wrong uses of {@link Replicated}. */
final class ReplicatedCases {
    private ReplicatedCases() {}

    @Replicated
    @Checkpointed
    static class Right {
        @Ephemeral
        private final Logger log = LoggerFactory.getLogger(Right.class);

        private final List<URI> all = new ArrayList<>();
        private int count;

        @Journaled
        void add(String text) {
            log.info("added");
            count++;
            all.add(URI.create(text));
        }

        int count() {
            return count;
        }

        @Override
        public String toString() {
            return all + " " + count();
        }
    }

    @Replicated
    @Expect("error: @Replicated: is on a class that is not @Checkpointed at class level, so its"
            + " objects are in no store; annotate it with that, too")
    static class NotDurable {}

    @Replicated
    @Checkpointed
    static class Drawing {
        private static final Random DICE = new Random();
        private static final SecureRandom SECURE = new SecureRandom();
        private long token;

        @Journaled
        void issue() {
            token = SECURE.nextLong() + new SecureRandom().nextLong();
        }

        @Journaled
        @Expect(
                "error: @Journaled: draws from the static field Drawing.DICE, which gives each member of the cluster other"
                        + " numbers; use new Random(), or a SecureRandom that is declared as one")
        void roll() {
            token = DICE.nextLong();
        }
    }

    @Replicated
    @Checkpointed
    @Expect(
            "warning: @Replicated: has the Outbox mails, so its objects are rejected on more than one machine; let the caller send the messages")
    static class Mailing {
        private final Outbox<String> mails = new Outbox<>(System.out::println);
    }

    @Replicated
    @Checkpointed
    @Expect({
        "error: @Replicated: is synchronized, and would wait for other machines with the monitor"
                + " that the call needs here; remove synchronized, since journaled calls exclude each other"
                + " anyway",
        "error: @Replicated: reaches files when it runs, which it does on every machine, and again"
                + " after a crash; let the caller do that, and pass the result",
        "error: @Replicated: reaches the network when it runs, which it does on every machine, and"
                + " again after a crash; let the caller do that, and pass the result",
        "error: @Replicated: uses names, which is not part of the state, so that every machine"
                + " would use its own; let the caller use it, before or after the call",
        "error: @Replicated: writes count, and is not @Journaled, so that the change cannot be"
                + " replicated and each call is rolled back; annotate it with that",
        "error: @Replicated: calls count(), which is @Journaled, while it holds the object's lock;"
                + " annotate it with that, too, so that both are one call"
    })
    static class Wrong {
        @Ephemeral
        private final Supplier<String> names;

        private int count;

        Wrong(Supplier<String> names) {
            this.names = names;
        }

        @Journaled
        synchronized void count() {
            count++;
        }

        @Journaled
        void load(String name) throws IOException {
            count += Files.readString(Path.of(name)).length();
        }

        @Journaled
        void look(String name) throws IOException {
            count += InetAddress.getByName(name).getAddress().length;
        }

        @Journaled
        void ask() {
            count += names.get().length();
        }

        @Expect("warning: @Checkpointed: writes count, and is not @Journaled as others are: its changes"
                + " become durable only with the next journaled call or checkpoint; annotate it, too")
        void reset() {
            count = 0;
        }

        void twice() {
            count();
            count();
        }
    }
}
