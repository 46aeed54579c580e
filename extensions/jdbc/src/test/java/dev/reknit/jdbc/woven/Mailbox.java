package dev.reknit.jdbc.woven;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.jdbc.Wallet;
import dev.reknit.runtime.durable.Outbox;
import java.util.List;

/** Sends messages through an outbox, with two attempts if its key begins with "limited". */
@Checkpointed
public class Mailbox implements Wallet.Sender {
    @Key
    private final String key;

    private final Outbox<String> outbox;

    public Mailbox(String key, Outbox.Handler<String> handler) {
        this.key = key;
        this.outbox = key.startsWith("limited") ? new Outbox<>(handler, 2) : new Outbox<>(handler);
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

    @Override
    public List<String> deadLetters() {
        return outbox.deadLetters().stream().map(Outbox.DeadLetter::message).toList();
    }
}
