package dev.reknit.sites.woven;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.Outbox;

@Checkpointed(name = "Mailer")
public class Mailer {
    private final Outbox<String> letters;

    public Mailer(Outbox.Handler<String> post) {
        letters = new Outbox<>(post);
    }

    @Journaled
    public void send(String letter) {
        letters.add(letter);
    }
}
