package dev.reknit.jdbc.woven;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.jdbc.Wallet;
import dev.reknit.runtime.durable.Outbox;

/** Sends messages through an outbox. */
@Checkpointed
public class Mailbox implements Wallet.Sender {
    @Key
    private final String key;

    private final Outbox<String> outbox;

    public Mailbox(String key, Outbox.Handler<String> handler) {
        this.key = key;
        this.outbox = new Outbox<>(handler);
    }

    @Override
    @Journaled
    public void send(String message) {
        outbox.add(message);
    }

    @Override
    public int pending() {
        return outbox.size();
    }
}
