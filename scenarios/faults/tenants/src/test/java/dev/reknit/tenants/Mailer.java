package dev.reknit.tenants;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.Outbox;
import java.io.IOException;
import java.util.Queue;

/** A durable object with an outbox, whose handler fails while it is down. */
@Checkpointed
final class Mailer {
    final Outbox<String> mails;

    Mailer(Queue<String> sent, boolean isDown) {
        mails = new Outbox<>(
                mail -> {
                    if (isDown) {
                        throw new IOException("down");
                    }
                    sent.add(mail + " for " + Request.tenant());
                },
                1);
    }

    @Journaled
    boolean send(String mail) {
        mails.add(mail);
        return true;
    }

    @Checkpointed(journal = JournalMode.CALLS)
    static final class LoggingCalls {
        private final Outbox<String> mails;

        LoggingCalls(Queue<String> sent) {
            mails = new Outbox<>(mail -> sent.add(mail + " for " + Request.tenant()));
        }

        @Journaled
        boolean send(String mail) {
            mails.add(mail);
            return true;
        }

        @Atomic
        boolean sendAtomically(String mail) {
            mails.add(mail);
            return true;
        }
    }
}
